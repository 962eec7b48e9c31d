package bundle

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"
)

// Severity distinguishes errors from warnings.
type Severity string

// The severities of findings.
const (
	// Error means that the platform would reject the package, or that the package wouldn't work
	// as its author intends.
	Error Severity = "error"
	// Warning means that the package works, but that something in it has no effect or should be
	// changed.
	Warning Severity = "warning"
)

// Finding is an error or a warning about a file of a bundle.
type Finding struct {
	Severity Severity
	// File is the slash-separated path in the bundle. Line counts from 1. It is 0 if the
	// finding concerns the whole file.
	File string
	Line int
	// Key is the path in the document: "requirements.modules.mandatory[0].name".
	Key string
	// Text describes the mistake, with the expected and the actual value.
	Text string
}

// printable replaces control characters, because keys of a file could otherwise control the
// terminal.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return unicode.ReplacementChar
		}
		return r
	}, text)
}

// String returns one line: "package.yaml:7: error: requirements.kubernetes: …".
func (f Finding) String() string {
	var b strings.Builder
	b.WriteString(f.File)
	if f.Line > 0 {
		fmt.Fprintf(&b, ":%d", f.Line)
	}
	fmt.Fprintf(&b, ": %s: ", f.Severity)
	if f.Key != "" {
		b.WriteString(f.Key + ": ")
	}
	b.WriteString(f.Text)
	return b.String()
}

// FindingsError is an error with findings.
type FindingsError struct {
	// Findings has at least one element. All have the severity Error.
	Findings []Finding
}

// Error returns one line for each finding.
func (e *FindingsError) Error() string {
	lines := make([]string, len(e.Findings))
	for i, f := range e.Findings {
		lines[i] = f.String()
	}
	return strings.Join(lines, "\n")
}

// AsError returns a *FindingsError with all findings of severity Error, or nil if no finding is an
// error.
func AsError(findings []Finding) error {
	if wrong := ofSeverity(findings, Error); len(wrong) > 0 {
		return &FindingsError{Findings: wrong}
	}
	return nil
}

// Warnings returns the findings of severity Warning.
func Warnings(findings []Finding) []Finding { return ofSeverity(findings, Warning) }

func ofSeverity(findings []Finding, s Severity) []Finding {
	var selected []Finding
	for _, f := range findings {
		if f.Severity == s {
			selected = append(selected, f)
		}
	}
	return selected
}

// sortFindings sorts findings by file and line. Findings of the same line keep their order.
func sortFindings(findings []Finding) {
	slices.SortStableFunc(findings, func(a, b Finding) int {
		return cmp.Or(strings.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line))
	})
}
