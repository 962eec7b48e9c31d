package review

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// Review prints a plan for a reviewer: the changed fields of each object, changes of many objects
// once, and a closing sentence. Drift, deletions and refusals come last, next to the question.
func Review(r *report.Plan, o printers.Options) error {
	// The entries already name the objects that the server didn't verify.
	notes := slices.DeleteFunc(printers.NoteLines(r, o.ShowIgnored), func(line string) bool { return line == printers.UnverifiedLine(r) })
	return printReview(r, share(layout{o}.entries(r)), notes, o)
}

// ReviewSummary is Review with one line for each object.
func ReviewSummary(r *report.Plan, o printers.Options) error {
	entries := layout{o}.entries(r)
	for i := range entries {
		entries[i].items = nil
	}
	return printReview(r, entries, append(printers.RefusalLines(r), printers.NoteLines(r, o.ShowIgnored)...), o)
}

// entries describes the objects that change, have failed, are waited for or take another's place.
func (o layout) entries(r *report.Plan) []entry {
	var out []entry
	successors := r.Successors()
	for _, object := range r.Objects {
		if object.Op == plan.OpNone && object.State == "" && object.Predecessor == nil && (!o.ShowIgnored || len(object.Hidden) == 0) {
			continue
		}
		e := o.describeObject(object)
		e.foldConsequences(successors)
		if next := successors.Find(object.Kind, object.Namespace, object.Name); next != nil && object.Op == plan.OpDelete {
			e.facts = as(styleOld, "succeeded by "+printers.CleanCell(next.Name))
		}
		out = append(out, e)
	}
	return out
}

func printReview(r *report.Plan, entries []entry, notes []string, o printers.Options) error {
	slices.SortStableFunc(entries, func(a, b entry) int { return cmp.Compare(a.attention, b.attention) })
	p := printers.NewPrinter(o)
	printEntries(p, entries)
	if len(r.Added) > 0 {
		p.Part()
		PrintAdded(p, r.Added, printers.RemoveAddedInPlan)
	}
	p.Part()
	for _, note := range notes {
		for line := range strings.SplitSeq(note, "\n") {
			printLines(p, as(styleNote, line).wrap(o.TerminalColumns(), gap))
		}
	}
	if len(notes) > 0 && len(r.Effects) > 0 {
		p.Line()
	}
	printEffects(p, r.Effects)
	printClosing(p, closing(r), r.Context)
	return p.Flush()
}

func printEntries(p *printers.Printer, entries []entry) {
	o, column := layout{p.Options}, 0
	for _, e := range entries {
		if end := e.title.width() + gap; end <= o.TerminalColumns()/2 {
			column = max(column, end)
		}
	}
	for i, e := range entries {
		if i > 0 && (e.attention != entries[i-1].attention || e.attention == attentionShared) {
			p.Part()
		}
		printLines(p, o.headLines(e, column))
		printLines(p, o.itemLines(e))
	}
}

func printClosing(p *printers.Printer, sentence styled, context string) {
	if context != "" {
		sentence = append(sentence, piece{Text: " Context: "}, piece{printers.CleanCell(context), styleName})
	}
	printLines(p, sentence.wrap(p.Options.TerminalColumns(), 0))
}

// closing sums up a plan in one sentence. It contains no text of the user.
func closing(r *report.Plan) styled {
	var out styled
	add := func(n int, words string, s style) {
		if n > 0 {
			out = append(out, piece{Text: ", "}, piece{fmt.Sprintf("%d %s", n, words), s})
		}
	}
	among := func(op plan.Op, v plan.Verdict, words string, s style) {
		others := func(o report.Object) bool { return o.Op != op || o.CountVerdict(v) == 0 && !o.Missing }
		if n := len(slices.DeleteFunc(slices.Clone(r.Objects), others)); n > 0 {
			out = append(out, piece{fmt.Sprintf(" (%d %s)", n, words), s})
		}
	}
	s, create, update, remove := r.Summary, "to create", "to update", "to delete"
	if r.IsPast {
		create, update, remove = "created", "updated", "deleted"
	}
	add(s.Create, create, styleNew)
	among(plan.OpCreate, plan.VerdictDrift, "drifted", styleDrift)
	add(s.Update, update, styleUpdate)
	among(plan.OpUpdate, plan.VerdictDrift, "drifted", styleDrift)
	among(plan.OpUpdate, plan.VerdictConflict, "by force", styleBad)
	add(s.Adopt, "to adopt", "")
	add(s.Replace, "to replace", styleReplace)
	add(s.Delete, remove, styleOld)
	add(s.Exists, "to wait for", "")
	add(s.Skip, "skipped", "")
	add(s.Refused+s.Blocked, "refused", styleBad)
	add(s.Failed, "failed", styleBad)
	if out == nil {
		out = styled{{}, {Text: "No object changes"}}
	}
	add(s.Leftover, "left over", "")
	if n := len(r.Added); n > 0 {
		out = append(out, piece{Text: ", "}, piece{wording.Count(n, "field") + " added by hand", styleDrift})
	}
	if n := r.CountWarnings(); n > 0 {
		out = append(out, piece{Text: ", "}, piece{wording.Count(n, "warning"), styleBad})
	}
	return append(out[1:], piece{Text: "."})
}

// urgentFirst sorts the entries of a document, which is read from the top.
func urgentFirst(entries []entry) []entry {
	slices.SortStableFunc(entries, func(a, b entry) int { return cmp.Compare(b.attention, a.attention) })
	return entries
}

// documentNotes returns all notes of a plan, also those that a terminal gets on stderr.
func documentNotes(r *report.Plan, o printers.Options) []string {
	var out []string
	for _, w := range r.Warnings {
		out = append(out, "warning: "+printers.CleanParagraph(w, "    "))
	}
	for _, n := range r.Notes {
		out = append(out, "note: "+printers.CleanParagraph(n, "    "))
	}
	return append(out, printers.NoteLines(r, o.ShowIgnored)...)
}
