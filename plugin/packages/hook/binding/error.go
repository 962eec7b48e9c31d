package binding

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/document"
)

// Finding is one error or warning about a configuration.
type Finding struct {
	// Hook is the metadata name of a hook in a batch binary, or "" for a shell hook.
	Hook string
	// Binding is the name of the schedule or kubernetes binding, or "" elsewhere.
	Binding string
	// At is the path in the configuration: "kubernetes[0].jqFilter".
	At   string
	Text string
}

// String returns one line with the hook, the binding, the path and the text.
func (f Finding) String() string {
	var b strings.Builder
	if f.Hook != "" {
		fmt.Fprintf(&b, "hook %q: ", f.Hook)
	}
	if f.Binding != "" {
		fmt.Fprintf(&b, "binding %q: ", f.Binding)
	}
	if f.At != "" {
		b.WriteString(f.At + ": ")
	}
	return b.String() + f.Text
}

// Error lists all mistakes in one configuration.
type Error struct {
	Findings []Finding // at least one
}

// Error returns one line for each finding.
func (e *Error) Error() string {
	lines := make([]string, len(e.Findings))
	for i, f := range e.Findings {
		lines[i] = f.String()
	}
	return strings.Join(lines, "\n")
}

// single returns an error with one mistake that concerns the whole configuration.
func single(format string, args ...any) error {
	return &Error{Findings: []Finding{{Text: fmt.Sprintf(format, args...)}}}
}

// syntaxError explains output that can't be parsed as a configuration.
func syntaxError(err error) error {
	if errors.Is(err, document.ErrEmpty) {
		return single("wanted a configuration on standard output, found no output")
	}
	return single("the output isn't a valid configuration: %v", err)
}

func sortedSet(names []string) []string {
	slices.Sort(names)
	return slices.Compact(names)
}
