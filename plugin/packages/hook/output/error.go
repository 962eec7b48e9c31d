package output

import (
	"errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// faults collects the mistakes in one file of a hook.
type faults struct {
	yamlio.Reader
	// syntax is the number of findings about the text itself.
	syntax int
}

// newFaults takes the environment variable with the path of the file, such as KUBERNETES_PATCH_PATH.
func newFaults(file string, d yamlio.Dialect) *faults {
	return &faults{Reader: yamlio.Reader{File: file, Dialect: d}}
}

// documents parses the file. It returns nothing if any document is invalid.
func (f *faults) documents(data []byte) []yamlio.Document {
	documents := f.Documents(data)
	f.syntax = f.Findings()
	if f.syntax > 0 {
		return nil
	}
	return documents
}

// fail records a mistake at a path.
func (f *faults) fail(at, format string, args ...any) { f.FoundAt(0, at, format, args...) }

// err returns a *yamlio.Error with all mistakes, or nil. Only syntax errors keep their line. The
// others name their document, because hooks often write all documents in one line.
func (f *faults) err() error {
	for i := f.syntax; i < len(f.Faults); i++ {
		f.Faults[i].Line = 0
	}
	return f.Err()
}

// Errors for an object that unexpectedly exists or doesn't exist.
var (
	// ErrMissing means that the object to patch doesn't exist.
	ErrMissing = errors.New("the object doesn't exist")
	// ErrExists means that the object to create already exists.
	ErrExists = errors.New("the object already exists")
)
