package printers

import (
	"cmp"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// NoteLines returns the escaped notes about hidden differences, records and left-over objects.
// It spells objects as kapp does.
func NoteLines(r *report.Plan, o Options) []string {
	return listNotes(r, o, func(l plan.Leftover) string {
		return Title(l.Kind, l.Name, l.APIVersion, l.Namespace) + addPrefix(" manifest: ", l.Manifest)
	})
}

// NoteLines is the function NoteLines with the spelling of the changes view.
func (n Names) NoteLines(r *report.Plan, o Options) []string {
	return listNotes(r, o, func(l plan.Leftover) string {
		return n.Object(NewRef(l.APIVersion, l.Kind, l.Namespace, l.Name)) + addPrefix(" of manifest ", l.Manifest)
	})
}

func addPrefix(prefix, text string) string {
	if text == "" {
		return ""
	}
	return prefix + CleanCell(text)
}

func listNotes(r *report.Plan, o Options, name func(plan.Leftover) string) []string {
	var lines []string
	byRules := hiddenByRules(r.Objects)
	for _, hidden := range []struct {
		n   int
		who string
	}{{r.Summary.Hidden - byRules, "the server undoes"}, {byRules, "rules leave to the cluster"}} {
		if hidden.n > 0 && o.Explain && !o.ShowIgnored {
			lines = append(lines, fmt.Sprintf("%s that %s %s hidden (--show-ignored)",
				wording.Count(hidden.n, "difference"), hidden.who, verbFor(hidden.n)))
		}
	}
	if countUnverified(r.Objects) > 0 {
		lines = append(lines, UnverifiedLine(r))
	}
	n := r.Summary.Omitted
	if n > 0 {
		lines = append(lines, "not selected: "+wording.Count(n, "changed object"))
	}
	for _, only := range r.RecordOnly {
		if only.HasOnlyMoves || (only.IsDetail && !o.Explain) { // a remark names each moved object
			continue
		}
		lines = append(lines, describeRecordOnly(only))
	}
	for _, l := range r.Leftover {
		lines = append(lines, "left over: "+name(l)+" ("+explainLeftover(l)+")")
	}
	return lines
}

// UnverifiedLine is the note about objects without a dry-run.
func UnverifiedLine(r *report.Plan) string {
	return "not verified by the server: " + wording.Count(countUnverified(r.Objects), "object")
}

func verbFor(n int) string {
	if n == 1 {
		return "is"
	}
	return "are"
}

// hiddenByRules counts the differences that are hidden because of a rule.
func hiddenByRules(objects []report.Object) int {
	n := 0
	for _, o := range objects {
		for _, d := range o.Hidden {
			if d.Verdict == plan.VerdictLeft {
				n++
			}
		}
	}
	return n
}

func countUnverified(objects []report.Object) int {
	n := 0
	for _, o := range objects {
		if o.Unverified != "" {
			n++
		}
	}
	return n
}

func explainLeftover(l plan.Leftover) string {
	why := "removed from the files; "
	if l.Revision > 0 {
		why = fmt.Sprintf("not in revision %d; ", l.Revision)
	}
	advice := "--prune deletes"
	if l.ForgetCommand != "" {
		advice = "it is protected: to keep it, run `" + l.ForgetCommand + "`"
	}
	why += CleanParagraph(cmp.Or(l.Reason, advice), "    ")
	if l.Destroy {
		why = CleanParagraph(l.Reason, "    ")
	}
	return why
}

func describeRecordOnly(only report.RecordOnly) string {
	manifest := CleanCell(only.Manifest)
	if only.Unrecorded > 0 {
		return fmt.Sprintf("manifest %s is new: apply will start tracking %s whose values already match the files",
			manifest, wording.Count(only.Unrecorded, "existing object"))
	}
	reason := CleanParagraph(only.Reason, "    ")
	if only.Outdated > 0 {
		reason = "it lacks the current version of " + wording.Count(only.Outdated, "unchanged object")
	}
	return fmt.Sprintf("the record of manifest %s needs an update: %s", manifest, reason)
}
