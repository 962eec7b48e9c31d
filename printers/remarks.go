package printers

import (
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// RemarkLines returns the lines for remarks, with likely mistakes first. It doesn't escape them. Unless listsAll is
// set, it prints one line for many objects with the same remark, and shortens the standing remarks.
func RemarkLines(remarks plan.Findings, listsAll bool) (lines []string) {
	if !listsAll {
		remarks = shortenStanding(remarks)
	}
	remarks = slices.Concat(remarks.Mistakes(), remarks.Notes())
	sharers := map[string][]object.Ref{}
	for _, f := range remarks {
		predicate := cutSubject(f)
		if predicate != "" && !listsAll {
			sharers[predicate] = append(sharers[predicate], object.Ref(f.Object))
		}
	}
	for _, f := range remarks {
		predicate := cutSubject(f)
		objects := sharers[predicate]
		switch {
		case len(objects) <= maxFoldedNames+1:
			lines = append(lines, labelRemark(f, f.Message))
		case objects[0] == object.Ref(f.Object):
			names := wording.List(objects, maxFoldedNames)
			lines = append(lines, labelRemark(f, "each of "+names+" "+predicate+" (--explain lists them)"))
		}
	}
	return lines
}

// shortenStanding leaves out a standing remark if no part of it concerns the run.
func shortenStanding(remarks plan.Findings) (shortened plan.Findings) {
	for _, f := range remarks {
		if f.IsStanding {
			f.Message = f.ShortMessage
		}
		if f.Message != "" {
			shortened.Add(f)
		}
	}
	return shortened
}

// cutSubject returns the rest of a message that begins with its object, or else "".
func cutSubject(f plan.Finding) string {
	predicate, isCut := strings.CutPrefix(f.Message, object.Ref(f.Object).String()+" ")
	if !isCut {
		return ""
	}
	return predicate
}

func labelRemark(f plan.Finding, text string) string {
	switch {
	case f.Severity == plan.SeverityWarning:
		return "Warning: " + text
	case f.Accepted:
		return "note: " + text + " (accepted)"
	}
	return "note: " + text
}
