package review

import (
	"cmp"
	"math"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/linediff"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// Items are indented below their entry, and the lines of a value below their item.
const (
	itemIndent  = printers.DetailIndent
	valueIndent = itemIndent + gap
	gap         = printers.Gap
)

// textView shows every line of a plan.
const textView = "--view text"

// lowerVersion marks a change that is easy to mistake for an upgrade.
const lowerVersion = "lower version"

// layout lays out the entries of a review.
type layout struct {
	printers.Options
	// keepsLines is set for a comment, where the second row of a changed line would look like context.
	keepsLines bool
	// restarts has the effects that the line of their object shows, and effects the others.
	restarts map[object.Ref]plan.Finding
	effects  []plan.Finding
	// hasRestartEffect has the workloads whose restart only an effect describes.
	hasRestartEffect map[object.Ref]bool
	// fullView is the flag or key that shows all that the view only counts. It is empty if the reader has none.
	fullView string
	// isFullView is set for a screen that has no fuller view, and so counts nothing.
	isFullView bool
}

func newLayout(r *report.Plan, o printers.Options) layout {
	o.Names = o.Names.With(printers.ListRefs(r)...)
	l := layout{Options: o, restarts: map[object.Ref]plan.Finding{}, hasRestartEffect: map[object.Ref]bool{}, fullView: textView}
	hasLine := map[object.Ref]bool{}
	for _, shown := range r.Objects {
		if shown.Op == plan.OpUpdate && len(r.Effects) > 0 {
			hasLine[printers.NewRef(shown.APIVersion, shown.Kind, shown.Namespace, shown.Name)] = true
		}
	}
	for _, e := range r.Effects {
		if e.IsPlainRestart && hasLine[object.Ref(e.Object)] {
			l.restarts[object.Ref(e.Object)] = e
		} else {
			l.effects = append(l.effects, e)
		}
	}
	for _, e := range l.effects {
		_, isPlain := l.restarts[object.Ref(e.Object)]
		if e.Type == failon.RestartEffect && e.Severity != plan.SeverityNotChecked && !isPlain {
			l.hasRestartEffect[object.Ref(e.Object)] = true
		}
	}
	return l
}

// hint returns a remark such as " (--view text shows them)". It is empty if the reader has no fuller view.
func (o layout) hint(verb string) piece {
	if o.fullView == "" {
		return piece{}
	}
	return piece{" (" + o.fullView + " " + verb + " them)", styleNote}
}

// beside puts a text after the last of some rows. If it only fits on a row of its own, it gets one.
func beside(rows []styled, text styled, columns int) []styled {
	if text.width() == 0 {
		return rows
	}
	last := len(rows) - 1
	joined := slices.Concat(rows[last], blanks(gap), text)
	if joined.width() > columns && valueIndent+text.width() <= columns {
		return append(rows, append(blanks(valueIndent), text...))
	}
	return append(rows[:last], joined.fill(columns, valueIndent)...)
}

func (o layout) entryLines(e *entry) []styled { return append(o.headLines(e), o.itemLines(e.items)...) }

// headLines shows the name and the facts of an entry.
func (o layout) headLines(e *entry) []styled {
	return beside(e.title.fill(o.TerminalColumns(), valueIndent), e.facts, o.TerminalColumns())
}

// itemLines shows items with their places. One row of places is a heading or a remark, and several follow the items.
func (o layout) itemLines(items []item) []styled {
	var out []styled
	var previous item
	for i, it := range items {
		switch {
		case it.hasHeading && previous.hasHeading && slices.Equal(it.where, previous.where):
		case it.hasHeading && len(it.where) == 1 && i > 0 && it.hasExceptions: // it must not seem to limit the row above it
			out = append(out, o.placeLines(gap, "also, "+it.where[0]+":")...)
		case it.hasHeading && len(it.where) == 1:
			out = append(out, o.placeLines(gap, it.where[0]+":")...)
		case it.hasHeading:
			out = append(out, o.placeLines(gap, "in the places below:")...)
		case len(it.where) == 1:
			it.addRemark("(" + it.where[0] + ")")
		}
		if it.document != "" && it.document != previous.document {
			out = append(out, append(blanks(itemIndent), piece{Text: it.document}).fill(o.TerminalColumns(), valueIndent)...)
		}
		out = append(out, o.ownLines(it, previous)...)
		out = append(out, o.placeLines(valueIndent, it.details...)...)
		endsSection := !it.hasHeading || i == len(items)-1 || !slices.Equal(it.where, items[i+1].where)
		if len(it.where) > 1 && endsSection {
			out = append(out, o.placeLines(valueIndent, it.where...)...)
		}
		previous = it
	}
	return out
}

func (o layout) placeLines(indent int, rows ...string) []styled {
	var out []styled
	for _, row := range rows {
		out = append(out, append(blanks(indent), piece{row, styleNote}).fill(o.TerminalColumns(), valueIndent+gap)...)
	}
	return out
}

func (o layout) ownLines(it, previous item) []styled {
	switch {
	case it.isField():
		return o.fieldLines(it, it.continues(previous))
	case it.brief != nil:
		return append(blanks(itemIndent), it.brief...).fill(o.TerminalColumns(), valueIndent)
	}
	remark := piece{o.Names.Shorten(it.remark.Text), it.remark.Style}
	return append(blanks(itemIndent), remark).wrap(o.TerminalColumns(), valueIndent)
}

// continues reports whether two items are plain parts of the same text. The second one then needs no label.
func (it item) continues(previous item) bool {
	isPlain := func(it item) bool { return it.hunk != nil && len(it.hunk.lines) > 0 && it.remark.Text == "" }
	return isPlain(it) && isPlain(previous) && slices.Equal(it.where, previous.where) && it.label.String() == previous.label.String()
}

// marker is the indentation of a field. Drift and conflicts have a symbol in it.
func (it item) marker() styled {
	switch it.remark.Style {
	case styleDrift:
		return as(styleDrift, "  "+string(printers.MarkDrift)+" ")
	case styleBad:
		return as(styleBad, "  "+string(printers.MarkProblem)+" ")
	}
	return blanks(itemIndent)
}

// fieldLines shows a change after its label, or as removed and added lines below it.
func (o layout) fieldLines(it item, isContinued bool) []styled {
	columns := o.TerminalColumns()
	head := append(it.marker(), it.label.styled()...)
	if it.isRisky && it.change.LowersVersion() {
		it.remark.Style = cmp.Or(it.remark.Style, styleUpdate)
		it.addRemark(lowerVersion)
	}
	value := it.brief
	if value == nil && it.hunk == nil && !it.asLines {
		value = formatInline(it.change, columns-valueIndent)
	}
	if value != nil {
		rows := beside(head.fill(columns, valueIndent), value, columns)
		if o.keepsLines && valueIndent+value.width() > columns {
			rows = []styled{slices.Concat(head, blanks(gap), value)}
		}
		return beside(rows, styled{it.remark}, columns)
	}
	switch {
	case it.hunk == nil || len(it.hunk.lines) == 0 || !o.LineNumbers:
	case isContinued:
		head = append(blanks(itemIndent), piece{Text: "… " + describeLines(it.hunk.lines)})
	default:
		head = append(head, piece{Text: ", " + describeLines(it.hunk.lines)})
	}
	return append(beside(head.fill(columns, valueIndent), styled{it.remark}, columns), o.hunkLines(it)...)
}

// hunkLines shows the part of a text that an item has, or else its whole values.
func (o layout) hunkLines(it item) []styled {
	h := it.hunk
	if h == nil {
		a, b := splitLines(it.change)
		h = &hunk{rows: printers.NewRows(a, b, linediff.Compare(a, b), -1)}
	}
	limit := o.TerminalColumns()
	if o.keepsLines {
		limit = math.MaxInt
	}
	var out []styled
	for _, line := range h.format(o.TerminalColumns() - valueIndent - gap) {
		out = append(out, append(blanks(valueIndent), line...).fill(limit, valueIndent+2*gap)...)
	}
	return out
}
