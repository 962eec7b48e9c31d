package review

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// Items are indented below their entry, and the lines of a value below their item.
const (
	itemIndent  = 4
	valueIndent = 6
	gap         = 2
)

// layout lays out the entries of a review.
type layout struct{ printers.Options }

// beside puts two texts on one line. The second one starts at a column if it fits there.
func (o layout) beside(left, right styled, column int) (line styled, fits bool) {
	if right.width() == 0 {
		return left, left.width() <= o.TerminalColumns()
	}
	room := o.TerminalColumns() - left.width() - right.width()
	if pad := max(column-left.width(), gap); pad <= room {
		return slices.Concat(left, blanks(pad), right), true
	}
	return slices.Concat(left, blanks(gap), right), room >= gap
}

// stacked works like beside, but puts the second text below the first one if they don't fit.
func (o layout) stacked(left, right styled, column, indent int) []styled {
	if line, fits := o.beside(left, right, column); fits {
		return []styled{line}
	}
	out := left.wrap(o.TerminalColumns(), indent)
	if right.width() > 0 {
		out = append(out, append(blanks(indent), right...).wrap(o.TerminalColumns(), indent)...)
	}
	return out
}

// headLines shows the name and the facts of an entry. A new object takes one line, but the subjects
// of a binding aren't cut.
func (o layout) headLines(e entry, column int) []styled {
	if room := o.TerminalColumns() - e.title.width() - gap; e.showsMainFacts() && e.object.After["subjects"] == nil && room > wordContext {
		e.facts = unstyled(printers.MiddleCut(e.facts.String(), room))
	}
	return o.stacked(e.title, e.facts, column, gap)
}

// itemLines shows the items of an entry.
func (o layout) itemLines(e entry) []styled {
	labels, column := shortLabels(e.items), 0
	for _, label := range labels {
		if end := itemIndent + unstyled(label).width() + gap; end <= o.TerminalColumns()/2+itemIndent {
			column = max(column, end)
		}
	}
	var out []styled
	for i, it := range e.items {
		if it.label == "" {
			out = append(out, append(blanks(itemIndent), it.remark).wrap(o.TerminalColumns(), valueIndent)...)
			continue
		}
		out = append(out, o.fieldLines(it, append(it.marker(), piece{Text: labels[i]}), column)...)
	}
	return out
}

// shortLabels replaces the container of a path by "…" if the path before has the same one.
func shortLabels(items []item) []string {
	labels, last := make([]string, len(items)), ""
	for i, it := range items {
		container, rest, found := strings.Cut(it.label, "].")
		if labels[i] = it.label; found && container == last && strings.Contains(strings.ToLower(container), "containers[") {
			labels[i] = "…" + rest
		}
		last = container
	}
	return labels
}

// marker is the indentation of a field. Drift and conflicts have a symbol in it.
func (it item) marker() styled {
	switch it.remark.Style {
	case styleDrift:
		return as(styleDrift, "  * ")
	case styleBad:
		return as(styleBad, "  ! ")
	}
	return blanks(itemIndent)
}

// fieldLines shows a change beside its path, below it, or as removed and added lines.
func (o layout) fieldLines(it item, label styled, column int) []styled {
	value, remark := it.brief, styled{it.remark}
	if value == nil && !it.asLines {
		value = formatInline(it.change, o.TerminalColumns()-valueIndent)
	}
	if value != nil {
		out := o.stacked(label, value, column, valueIndent)
		last := len(out) - 1
		return append(out[:last], o.stacked(out[last], remark, 0, valueIndent)...)
	}
	var out []styled
	for _, h := range formatHunks(it.change, o.TerminalColumns()-valueIndent-gap, o.Context) {
		head := label
		if o.LineNumbers && isMultiline(it.change.Before) && it.change.After.OK {
			head = slices.Concat(label, unstyled(fmt.Sprintf(", line %d", h.line)))
		}
		out = append(out, o.stacked(head, remark, 0, valueIndent)...)
		for _, line := range h.lines {
			out = append(out, append(blanks(valueIndent), line...).wrap(o.TerminalColumns(), valueIndent+2*gap)...)
		}
	}
	return out
}
