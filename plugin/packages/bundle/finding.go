package bundle

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// The severities of findings.
const (
	// Error means that the platform would reject the package, or that the package wouldn't work
	// as its author intends.
	Error yamlio.Severity = "error"
	// Warning means that the package works, but that something in it has no effect or should be
	// changed.
	Warning yamlio.Severity = "warning"
)

// WithSeverity returns the findings of a yamlio.Reader as findings about a bundle.
func WithSeverity(findings []yamlio.Finding, s yamlio.Severity) []yamlio.Finding {
	all := make([]yamlio.Finding, len(findings))
	for i, f := range findings {
		f.Severity = s
		f.Key = printable(f.Key)
		f.Text = printable(f.Text)
		all[i] = f
	}
	return all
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

// AsError returns a *yamlio.Error with all findings of severity Error, or nil if no finding is an
// error.
func AsError(findings []yamlio.Finding) error {
	wrong := ofSeverity(findings, Error)
	if len(wrong) > 0 {
		return &yamlio.Error{Findings: wrong}
	}
	return nil
}

// Warnings returns the findings of severity Warning.
func Warnings(findings []yamlio.Finding) []yamlio.Finding { return ofSeverity(findings, Warning) }

func ofSeverity(findings []yamlio.Finding, s yamlio.Severity) []yamlio.Finding {
	var selected []yamlio.Finding
	for _, f := range findings {
		if f.Severity == s {
			selected = append(selected, f)
		}
	}
	return selected
}

// sortFindings sorts findings by file and line. Findings of the same line keep their order.
func sortFindings(findings []yamlio.Finding) {
	slices.SortStableFunc(findings, func(a, b yamlio.Finding) int {
		return cmp.Or(strings.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line))
	})
}
