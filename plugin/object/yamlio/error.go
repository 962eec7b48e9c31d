package yamlio

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Finding is one mistake in an input, or a warning about it.
type Finding struct {
	// File names the input, and Line counts from 1. Line 0 stands for the whole input.
	File string
	Line int
	// Document counts from 1. It is only set for generated text, whose lines aren't lines of File.
	Document int
	// Key is the path in the document, such as "spec.manifests[2].path". It is empty for the
	// document itself.
	Key string
	// Text describes the mistake, with the expected and the actual value.
	Text string
	// Severity is only set in lists that mix errors and warnings.
	Severity Severity
	// Lenient marks a mistake that is only a warning if the Reader is lenient.
	Lenient bool
	// IsMistake marks a warning as in object.Warning.
	IsMistake bool
	// TooLarge marks a document that exceeds a limit.
	TooLarge bool

	isTypo, isForm bool
}

// Severity is "error" or "warning".
type Severity string

// IsTypo reports whether the mistake is a field that is probably misspelt or misplaced.
func (f Finding) IsTypo() bool { return f.isTypo }

// String returns the finding in one line: "file:line: key: text".
func (f Finding) String() string {
	place := f.File
	switch {
	case f.Document > 0:
		place = f.origin().String()
	case f.Line > 0 && f.File == "":
		place = "line " + strconv.Itoa(f.Line)
	case f.Line > 0:
		place += ":" + strconv.Itoa(f.Line)
	}
	return joinParts(place, string(f.Severity), f.Key, f.Text)
}

// Warning returns the finding as a warning about the input.
func (f Finding) Warning() object.Warning {
	return object.Warning{Origin: f.origin(), Text: joinParts(f.Key, f.Text), IsMistake: f.IsMistake, IsForm: f.isForm}
}

func (f Finding) origin() object.Origin {
	return object.Origin{File: f.File, Document: f.Document, Line: f.Line}
}

func joinParts(parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ": ")
}

// Error lists all mistakes in an input.
type Error struct {
	// Findings has at least one element, in the order of the input.
	Findings []Finding
}

// maxShown limits the findings in an error text, because a generator may repeat one mistake in
// every document.
const maxShown = 20

// Error returns a line for each finding, up to maxShown.
func (e *Error) Error() string {
	var lines []string
	for _, f := range e.Findings[:min(len(e.Findings), maxShown)] {
		lines = append(lines, f.String())
	}
	more := len(e.Findings) - maxShown
	if more > 0 {
		lines = append(lines, fmt.Sprintf("and %d more", more))
	}
	return strings.Join(lines, "\n")
}

// Lenient reports whether a lenient Reader would accept the file.
func (e *Error) Lenient() bool {
	return !slices.ContainsFunc(e.Findings, func(f Finding) bool { return !f.Lenient })
}

// NewError returns an *Error with the sorted findings, or nil for an empty list.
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
