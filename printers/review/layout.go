package review

import (
	"fmt"
	"math"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// Items are indented below their entry, and the lines of a value below their item.
const (
	itemIndent  = printers.DetailIndent
	valueIndent = itemIndent + gap
	gap         = printers.Gap
	// maxColumn keeps values near their labels on a wide terminal.
	maxColumn = 64
	// minWrappedFacts is the narrowest column in which wrapped facts are easy to read.
	minWrappedFacts = 40
)

// layout lays out the entries of a review.
type layout struct {
	printers.Options
	// column is where facts and values start. See alignedFor.
	column int
	// restarts has the effects that the line of their object shows, and effects the others.
	restarts map[object.Ref]plan.Finding
	effects  []plan.Finding
	// fullView is the flag or key that lists the objects of a shared change.
	fullView string
}

func newLayout(r *report.Plan, o printers.Options) layout {
	o.Names = o.Names.With(printers.ListRefs(r)...)
	l := layout{Options: o, restarts: map[object.Ref]plan.Finding{}, fullView: "--view text"}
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
	return l
}

// row has the widths of the parts of a line.
type row struct{ label, value, remark int }

// measureRows counts the rows of each size.
func (o layout) measureRows(entries []entry) map[row]int {
	rows := map[row]int{}
	for _, e := range entries {
		facts := e.facts.width()
		if e.hasCuttableFacts() {
			facts = min(facts, wordContext)
		}
		rows[row{label: e.title.width(), value: facts}]++
		for _, it := range e.items {
			if it.label == "" {
				continue
			}
			r := row{itemIndent + unstyled(it.label).width(), o.inlineValue(it).width(), styled{it.remark}.width()}
			if r.value == 0 { // the remark takes the place of the value
				r.value = r.remark
				r.remark = 0
			}
			rows[r]++
		}
	}
	return rows
}

// alignedFor returns a layout with one column for the facts and values of all entries. It takes the
// column that needs the fewest additional lines.
func (o layout) alignedFor(entries ...entry) layout {
	rows := o.measureRows(entries)
	columns := o.TerminalColumns()
	fewest := math.MaxInt
	for column := valueIndent; column <= min(columns*2/3, maxColumn); column++ {
		lines := 0
		for r, n := range rows {
			if r.value > 0 && (r.label+gap > column || column+r.value > columns) {
				lines += 2 * n // a value outside the column is worse than a remark on its own line
			}
			if r.value > 0 && r.remark > 0 && column+r.value+gap+r.remark > columns {
				lines += n
			}
		}
		if lines < fewest {
			o.column = column
			fewest = lines
		}
	}
	return o
}

// beside puts two texts on one line, the second one at a column or after a gap. If they don't fit,
// the second text gets its own line.
func (o layout) beside(left, right styled, column int) []styled {
	columns := o.TerminalColumns()
	start := max(column, left.width()+gap)
	if right.width() > 0 && start+right.width() <= columns {
		return []styled{slices.Concat(left, blanks(start-left.width()), right)}
	}
	return append(left.split(columns, valueIndent), o.below(right)...)
}

// below shows a text on its own line, in the column if it fits there.
func (o layout) below(text styled) []styled {
	if text.width() == 0 {
		return nil
	}
	indent := valueIndent
	if o.column+text.width() <= o.TerminalColumns() {
		indent = o.column
	}
	return append(blanks(indent), text...).wrap(o.TerminalColumns(), valueIndent)
}

// hasCuttableFacts reports whether the entry is a new object, which takes one line. The subjects of
// a binding aren't cut.
func (e *entry) hasCuttableFacts() bool {
	return e.showsMainFacts() && e.object.After["subjects"] == nil
}

// headLines shows the name and the facts of an entry.
func (o layout) headLines(e entry) []styled {
	roomBeside := o.TerminalColumns() - max(e.title.width()+gap, o.column)
	if e.hasCuttableFacts() && roomBeside >= wordContext {
		e.facts = unstyled(printers.MiddleCut(e.facts.String(), roomBeside))
	}
	room := o.TerminalColumns() - o.column
	if e.facts.width() <= room || e.title.width()+gap > o.column || room < minWrappedFacts {
		return o.beside(e.title, e.facts, o.column)
	}
	return slices.Concat(e.title, blanks(o.column-e.title.width()), e.facts).wrap(o.TerminalColumns(), o.column)
}

// itemLines shows the items of an entry.
func (o layout) itemLines(e entry) []styled {
	var out []styled
	for _, it := range e.items {
		if it.label == "" {
			it.remark.Text = o.Names.Shorten(it.remark.Text)
			out = append(out, append(blanks(itemIndent), it.remark).wrap(o.TerminalColumns(), valueIndent)...)
			continue
		}
		out = append(out, o.fieldLines(it, append(it.marker(), piece{Text: it.label}))...)
	}
	return out
}

// ownItemLines shows the items of an entry that stands alone.
func (o layout) ownItemLines(e entry) []styled {
	return o.alignedFor(entry{items: e.items}).itemLines(e)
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

// inlineValue returns the change of an item on one line, or nil.
func (o layout) inlineValue(it item) styled {
	if it.brief != nil || it.asLines {
		return it.brief
	}
	return formatInline(it.change, o.TerminalColumns()-valueIndent)
}

// fieldLines shows a change beside its path, below it, or as removed and added lines.
func (o layout) fieldLines(it item, label styled) []styled {
	remark := styled{it.remark}
	value := o.inlineValue(it)
	if value != nil {
		out := o.beside(label, value, o.column)
		if label.width()+gap > o.column {
			out = append(label.split(o.TerminalColumns(), valueIndent), o.below(value)...)
		}
		if remark.width() == 0 {
			return out
		}
		last := len(out) - 1
		return append(out[:last], o.beside(out[last], remark, 0)...)
	}
	var out []styled
	for _, h := range formatHunks(it.change, o.TerminalColumns()-valueIndent-gap, o.Context) {
		head := label
		if o.LineNumbers && isMultiline(it.change.Before) && it.change.After.OK {
			head = slices.Concat(label, unstyled(fmt.Sprintf(", line %d", h.line)))
		}
		out = append(out, o.beside(head, remark, o.column)...)
		for _, line := range h.lines {
			out = append(out, append(blanks(valueIndent), line...).split(o.TerminalColumns(), valueIndent+2*gap)...)
		}
	}
	return out
}
