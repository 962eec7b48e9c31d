package yamlio

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/wording"
)

// Finding is one mistake in a file.
type Finding struct {
	// File is the path of the file, and Line the line in it. The first line is 1. Line 0 stands for
	// the whole file.
	File string
	Line int
	// Field is the path in the document, such as "spec.manifests[2].path". It is empty for the
	// document itself.
	Field string
	// Text describes the mistake, with the expected and the actual value.
	Text string
	// Lenient marks a mistake that is only a warning if the Reader is lenient.
	Lenient bool
}

// IsTypo reports whether the finding suggests a similar known word or another place.
func (f Finding) IsTypo() bool {
	return strings.Contains(f.Text, wording.Suggestion) || strings.Contains(f.Text, misplacement)
}

// String returns the finding in one line, which starts with file:line.
func (f Finding) String() string {
	var b strings.Builder
	b.WriteString(f.File)
	if f.Line > 0 {
		fmt.Fprintf(&b, ":%d", f.Line)
	}
	b.WriteString(": ")
	if f.Field != "" {
		b.WriteString(f.Field + ": ")
	}
	b.WriteString(f.Text)
	return b.String()
}

// Error lists all mistakes in a file.
type Error struct {
	// Findings has at least one element, in the order of the file.
	Findings []Finding
}

// Error returns a line for each finding.
func (e *Error) Error() string {
	lines := make([]string, len(e.Findings))
	for i, f := range e.Findings {
		lines[i] = f.String()
	}
	return strings.Join(lines, "\n")
}

// Lenient reports whether a lenient Reader would accept the file.
func (e *Error) Lenient() bool {
	return !slices.ContainsFunc(e.Findings, func(f Finding) bool { return !f.Lenient })
}

// NewError returns an error with the sorted findings, or nil for an empty list.
func NewError(findings []Finding) error {
	if len(findings) == 0 {
		return nil
	}
	SortFindings(findings)
	return &Error{Findings: findings}
}

// SortFindings sorts by file and line. The files keep the order of their first finding.
func SortFindings(findings []Finding) {
	met := map[string]int{}
	for _, f := range findings {
		if _, ok := met[f.File]; !ok {
			met[f.File] = len(met)
		}
	}
	slices.SortStableFunc(findings, func(a, b Finding) int {
		return cmp.Or(met[a.File]-met[b.File], a.Line-b.Line)
	})
}
