package printers

import (
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
)

// ExplanationList is the result of config explain.
type ExplanationList struct {
	APIVersion string               `json:"apiVersion"`
	Kind       string               `json:"kind"`
	Items      []report.Explanation `json:"items"`
}

// NewExplanationList creates a result from explanations.
func NewExplanationList(items []report.Explanation) *ExplanationList {
	return &ExplanationList{APIVersion: plan.APIVersion, Kind: "ExplanationList", Items: items}
}

// appliedLast returns the last applied value as text, or "" if it is unknown.
func appliedLast(e report.Explanation, d plan.ExplainedPath) string {
	if e.Basis == "" || e.Basis == plan.BasisFields {
		return ""
	}
	return ", applied last " + oneLine(d.HasApplied, d.Applied)
}

// Print prints a line for each path of an object, followed by the reason.
func (l *ExplanationList) Print(o Options) error {
	p := newPrinter(o)
	for _, e := range l.Items {
		p.part()
		p.heading(headingWord(e.Object), e.Object)
		if e.Basis != "" {
			p.note("last applied values come from " + string(e.Basis))
		}
		p.reason(e.Reason)
		for _, d := range e.Paths {
			p.line(painted(p.verdict(d.Verdict), fmt.Sprintf("  %-11s %s: live %s, files %s%s",
				d.Verdict, clean(d.Path), oneLine(d.HasLive, d.Live), oneLine(d.HasDesired, d.Desired), appliedLast(e, d))))
			p.note("  " + cleanParagraph(d.Because, "      "))
			if len(d.Owners) > 0 {
				p.note("  owned by " + owners(d.Owners))
			}
		}
		for _, note := range e.Notes {
			p.note(cleanParagraph(note, "    "))
		}
	}
	return p.flush()
}
