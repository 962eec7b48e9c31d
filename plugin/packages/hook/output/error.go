package output

import (
	"errors"
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/document"
)

// Error lists all mistakes in one file of a hook.
type Error struct {
	// File is the environment variable with the path of the file, such as
	// KUBERNETES_PATCH_PATH.
	File     string
	Findings []document.Finding // at least one
}

// Error returns one line for each finding.
func (e *Error) Error() string {
	lines := make([]string, len(e.Findings))
	for i, f := range e.Findings {
		lines[i] = f.String()
	}
	if len(lines) == 1 {
		return e.File + ": " + lines[0]
	}
	return fmt.Sprintf("%s: %d errors:\n  %s", e.File, len(lines), strings.Join(lines, "\n  "))
}

// faults collects the findings of one file.
type faults struct {
	document.Reader
	file string
}

func (f *faults) err() error {
	if len(f.Findings) == 0 {
		return nil
	}
	return &Error{File: f.file, Findings: f.Findings}
}

// unreadable returns an *Error for a text that isn't valid JSON or YAML.
func unreadable(file string, err error) error {
	return &Error{File: file, Findings: []document.Finding{{Text: err.Error()}}}
}

// Errors for an object that unexpectedly exists or doesn't exist.
var (
	// ErrMissing means that the object to patch doesn't exist.
	ErrMissing = errors.New("the object doesn't exist")
	// ErrExists means that the object to create already exists.
	ErrExists = errors.New("the object already exists")
)
