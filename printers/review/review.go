package review

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// Review prints a plan for a reviewer: each change once, with its objects, and a closing
// sentence. Drift, deletions and refusals come last in their manifest.
func Review(r *report.Plan, options printers.Options) error {
	o := newLayout(r, options)
	groups := groupByManifest(r, o.group(o.entries(r)))
	// The entries already name the objects that the server didn't verify.
	notes := slices.DeleteFunc(o.Names.NoteLines(r, o.Options), func(line string) bool {
		return line == printers.UnverifiedLine(r)
	})
	return o.printReview(r, groups, notes)
}

// ReviewSummary is Review with one line for each object.
func ReviewSummary(r *report.Plan, options printers.Options) error {
	o := newLayout(r, options)
	entries := o.entries(r)
	for i := range entries {
		entries[i] = entries[i].withCount()
	}
	return o.printReview(r, groupByManifest(r, entries), append(printers.RefusalLines(r), o.Names.NoteLines(r, o.Options)...))
}

// group has the entries of one manifest. Without a name, it has no heading.
type group struct {
	manifest string
	entries  []*entry
	notes    []string
}

// groupByManifest keeps the order of the manifests, and omits those without entries. The only manifest of a plan
// gets no heading. The blocks of several manifests come first.
func groupByManifest(r *report.Plan, entries []*entry) []group {
	if !slices.ContainsFunc(r.Objects, func(o report.Object) bool { return o.Manifest != r.Objects[0].Manifest }) {
		return []group{{entries: entries}}
	}
	var byManifest orderedGroups[string, *entry]
	for _, e := range entries {
		var names []string
		for _, member := range e.listObjects() {
			names = append(names, member.object.Manifest)
		}
		byManifest.add(wording.List(removeRepeats(names), sampleNames), e)
	}
	positions := map[string]int{}
	for i, o := range slices.Backward(r.WithHooks()) {
		positions[o.Manifest] = i + 1
	}
	var groups []group
	for i, name := range byManifest.keys {
		groups = append(groups, group{manifest: name, entries: byManifest.groups[i]})
	}
	slices.SortStableFunc(groups, func(a, b group) int { return positions[a.manifest] - positions[b.manifest] })
	return groups
}

// entries describes the objects that change, have failed, are waited for or take another's place.
func (o layout) entries(r *report.Plan) []*entry {
	var out []*entry
	successors := r.Successors()
	for _, object := range r.WithHooks() {
		isUnchanged := object.Op == plan.OpNone && object.State == "" && object.Predecessor == nil
		if isUnchanged && (!o.ShowIgnored || len(object.Hidden) == 0) {
			continue
		}
		e := o.describeObject(object)
		next := successors.Find(object.Kind, object.Namespace, object.Name)
		if next != nil && object.Op == plan.OpDelete {
			e.facts = as(styleOld, "succeeded by "+printers.CleanCell(next.Name))
		}
		out = append(out, e)
	}
	return out
}

func (o layout) printReview(r *report.Plan, groups []group, notes []string) error {
	p := printers.NewPrinter(o.Options)
	o.printGroups(p, groups, printers.GroupAdded(r.Added, cmp.Or(r.AddedRemedy, printers.RemoveAddedInPlan), o.Names))
	p.Part()
	o.printNotes(p, notes)
	if len(notes) > 0 && len(o.effects) > 0 {
		p.Line()
	}
	o.printEffects(p, o.effects)
	o.printEnd(p, r)
	return p.Flush()
}

// printEnd prints the closing sentence. A list of risks comes last, so that it stays on the screen.
func (o layout) printEnd(p *printers.Printer, r *report.Plan) {
	risks := o.riskLines(r)
	switch {
	case risks == nil:
		printClosing(p, closing(r), r.Context)
	case r.Context != "":
		printLines(p, describeContext(r.Context).wrap(o.TerminalColumns(), 0))
	}
	if r.Disclaimer != "" {
		p.Line(printers.Paint(p.Paint.Comment, o.Fit(printers.CleanCell(r.Disclaimer), 0)))
	}
	if risks != nil {
		printLines(p, append(countChanges(r), piece{Text: ":"}).wrap(o.TerminalColumns(), 0))
		printLines(p, risks)
	}
}

func describeContext(context string) styled {
	return styled{{Text: "Context: "}, {printers.CleanCell(context), styleName}}
}

// printGroups prints the entries and the fields added by hand.
func (o layout) printGroups(p *printers.Printer, groups []group, added []printers.AddedSection) {
	for _, g := range groups {
		if g.manifest != "" {
			p.Manifest(g.manifest)
		}
		o.printEntries(p, g.entries)
		o.printNotes(p, g.notes)
	}
	for _, s := range added {
		p.Part()
		o.printAdded(p, s)
	}
}

// printEntries puts the most urgent entries last, since a terminal shows the end.
func (o layout) printEntries(p *printers.Printer, entries []*entry) {
	slices.SortStableFunc(entries, func(a, b *entry) int { return cmp.Compare(a.attention, b.attention) })
	for i, e := range entries {
		if i > 0 && e.isApartFrom(entries[i-1]) {
			p.Part()
		}
		printLines(p, o.entryLines(e))
	}
}

// isApartFrom reports whether an empty line separates two entries. Ordinary updates form one part.
func (e *entry) isApartFrom(previous *entry) bool {
	areUpdates := previous.attention == attentionChange && e.attention == attentionMajor
	return e.isBlock() || previous.isBlock() || (e.attention != previous.attention && !areUpdates)
}

func (o layout) printNotes(p *printers.Printer, notes []string) {
	for _, note := range notes {
		for line := range strings.SplitSeq(o.Names.Shorten(note), "\n") {
			printLines(p, as(styleNote, line).wrap(o.TerminalColumns(), gap))
		}
	}
}

func printClosing(p *printers.Printer, sentence styled, context string) {
	columns := p.Options.TerminalColumns()
	lines := sentence.wrap(columns, 0)
	if context != "" {
		last := len(lines) - 1
		suffix := describeContext(context)
		joined := slices.Concat(lines[last], blanks(1), suffix)
		if joined.width() <= columns {
			lines[last] = joined
		} else {
			lines = append(lines, suffix.wrap(columns, 0)...)
		}
	}
	printLines(p, lines)
}

// closing sums up a plan in one sentence. It contains no text of the user.
func closing(r *report.Plan) styled { return append(countChanges(r), piece{Text: "."}) }

func countChanges(r *report.Plan) styled {
	var out styled
	add := func(n int, words string, s style) {
		if n > 0 {
			out = append(out, piece{Text: ", "}, piece{fmt.Sprintf("%d %s", n, words), s})
		}
	}
	among := func(op plan.Op, v plan.FieldVerdict, words string, s style) {
		others := func(o report.Object) bool { return o.Op != op || (o.CountVerdict(v) == 0 && !o.Missing) }
		n := len(slice.Reject(r.Objects, others))
		if n > 0 {
			out = append(out, piece{fmt.Sprintf(" (%d %s)", n, words), s})
		}
	}
	s := r.Summary
	create := "to create"
	update := "to update"
	remove := "to delete"
	adopt := "to adopt"
	replace := "to replace"
	if r.IsPast {
		adopt = "adopted"
		replace = "replaced"
		create = "created"
		update = "updated"
		remove = "deleted"
	}
	add(s.Create, create, styleNew)
	among(plan.OpCreate, plan.VerdictDrift, "drifted", styleDrift)
	add(s.Update, update, styleUpdate)
	among(plan.OpUpdate, plan.VerdictDrift, "drifted", styleDrift)
	among(plan.OpUpdate, plan.VerdictConflict, "by force", styleBad)
	add(s.Adopt, adopt, "")
	add(s.Replace, replace, styleReplace)
	add(s.Delete, remove, styleOld)
	add(s.Exists, "to wait for", "")
	add(s.Skip, "skipped", "")
	add(s.Refused+s.Blocked, "refused", styleBad)
	add(s.Failed, "failed", styleBad)
	if out == nil {
		out = styled{{}, {Text: "No object changes"}}
		if n := r.CountHooks(); n > 0 {
			out = append(out, piece{Text: ", "}, piece{wording.Count(n, "changed hook"), styleUpdate})
		}
	}
	add(s.Leftover, "left over", "")
	if n := r.Remarks.Count(plan.TypeRemovedManifest); n > 0 {
		out = append(out, piece{Text: ", " + wording.Count(n, "removed manifest") + " left over"})
	}
	if n := len(r.Added); n > 0 {
		out = append(out, piece{Text: ", "}, piece{wording.Count(n, "field") + " added by hand", styleDrift})
	}
	if n := r.CountWarnings(); n > 0 {
		out = append(out, piece{Text: ", "}, piece{wording.Count(n, "warning"), styleBad})
	}
	add(len(groupRisks(r).keys), "to check", styleUpdate)
	return out[1:]
}

// urgentFirst sorts the entries of a document, which is read from the top.
func urgentFirst(entries []*entry) []*entry {
	slices.SortStableFunc(entries, func(a, b *entry) int { return cmp.Compare(b.attention, a.attention) })
	return entries
}

// documentNotes returns all notes of a plan, also those that a terminal gets on stderr.
func (o layout) documentNotes(r *report.Plan) []string {
	var out []string
	for _, line := range printers.RemarkLines(slice.Reject(r.Remarks, plan.Finding.IsRisk), o.Explain) {
		out = append(out, printers.CleanParagraph(o.Names.Shorten(line), "    "))
	}
	return append(out, o.Names.NoteLines(r, o.Options)...)
}
