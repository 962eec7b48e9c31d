package yamlio

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// LoadFinding is one fault of an input.
type LoadFinding struct {
	Origin object.Origin
	Key    string // path of the key, "spec.containers[0].env"; may be empty
	Text   string // the fault and what is expected; never contains a value of the input
	// Repeated is set if the fault is a duplicate key. Less strict readers use the last
	// value.
	Repeated bool
}

// String returns position, text and key on one line.
func (f LoadFinding) String() string {
	text := f.Text
	if f.Key != "" && !slices.Contains(strings.Fields(strings.ReplaceAll(text, `"`, " ")), f.Key) {
		text += " (" + f.Key + ")"
	}
	if place := f.Origin.String(); place != "" {
		text = place + ": " + text
	}
	return text
}

// LoadError contains all faults of one input, so that the user can correct them
// together. No objects of the input may be used.
type LoadError struct {
	Findings []LoadFinding // at least one, sorted by position
}

// maxShown limits the findings in an error text, because a generator may repeat one
// fault in every document.
const maxShown = 20

// Error returns one line for each finding, up to maxShown.
func (e *LoadError) Error() string {
	var lines []string
	for _, finding := range e.Findings[:min(len(e.Findings), maxShown)] {
		lines = append(lines, finding.String())
	}
	if len(e.Findings) == 1 {
		return lines[0]
	}
	if more := len(e.Findings) - len(lines); more > 0 {
		lines = append(lines, fmt.Sprintf("and %d more", more))
	}
	return fmt.Sprintf("%d problems:\n  %s", len(e.Findings), strings.Join(lines, "\n  "))
}

func sortFindings(findings []LoadFinding) {
	slices.SortStableFunc(findings, func(a, b LoadFinding) int {
		return cmp.Or(
			cmp.Compare(a.Origin.Document, b.Origin.Document),
			cmp.Compare(a.Origin.Line, b.Origin.Line),
		)
	})
}
