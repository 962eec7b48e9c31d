package formats

import (
	"io"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// Named is a result that supports -o name.
type Named interface {
	// Names returns one line for each object, in kubectl's form kind.group/name.
	Names() []string
}

// printNames must only get a Named.
func printNames(result any, o printers.Options) error {
	var b strings.Builder
	named, _ := result.(Named)
	for _, name := range named.Names() {
		b.WriteString(printers.CleanCell(name) + "\n")
	}
	_, err := io.WriteString(o.Out, b.String())
	return err
}
