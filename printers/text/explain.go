package text

import (
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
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
	return ", applied last " + printers.OneLine(d.HasApplied, d.Applied)
}

// Print prints a line for each path of an object, followed by the reason.
func (l *ExplanationList) Print(o printers.Options) error {
	p := newPrinter(o)
	for _, e := range l.Items {
		p.Part()
		word := printers.HeadingWord(e.Object)
		if o.Terminal {
			name := o.Names.Object(printers.NewRef(e.APIVersion, e.Kind, e.Namespace, e.Name))
			p.Objects([]printers.ObjectRow{{Mark: printers.MarkForOp(e.Op), Name: name, Facts: printers.CleanCell(word)}})
		} else {
			p.heading(word, e.Object)
		}
		if e.Basis != "" {
			p.Note("last applied values come from " + string(e.Basis))
		}
		p.reason(e.Reason)
		for _, d := range e.Paths {
			p.Text(printers.Paint(p.verdict(d.Verdict), fmt.Sprintf("  %-11s %s: live %s, files %s%s",
				d.Verdict, printers.Clean(d.Path), printers.OneLine(d.HasLive, d.Live), printers.OneLine(d.HasDesired, d.Desired), appliedLast(e, d))))
			p.Note("  " + printers.CleanParagraph(d.Because, "      "))
			if len(d.Owners) > 0 {
				p.Note("  owned by " + printers.FormatOwners(d.Owners))
			}
		}
		for _, note := range e.Notes {
			p.Note(printers.CleanParagraph(note, "    "))
		}
	}
	return p.Flush()
}
