package review

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/linediff"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

const (
	// minBareRepeats is how often an edit must occur to lose its context.
	minBareRepeats = 5
	// minDocumentLines is the number of changed lines from which a text is also compared as YAML.
	minDocumentLines = 20
)

// splitDocument returns the changed fields of a text in YAML or JSON, if they take less than half of the rows of its
// changed lines. That happens if blocks move. Otherwise it returns nil.
func splitDocument(it item) []report.Change {
	if !it.isText() || !it.change.IsRoutine() {
		return nil
	}
	a, b := splitLines(it.change)
	lines := 0
	for _, e := range linediff.Compare(a, b) {
		lines += e.A1 - e.A0 + e.B1 - e.B0
	}
	if lines < minDocumentLines {
		return nil
	}
	changes, isComplete := it.change.SplitDocument()
	rows := 0
	for _, c := range changes {
		rows += len(valueLines(c.Before)) + len(valueLines(c.After))
	}
	if !isComplete || 2*rows >= lines {
		return nil
	}
	return changes
}

// editedText is a text with its edits. A line that replaces one other line is an edit of its own.
type editedText struct {
	before, after []string
	edits         []linediff.Edit
	// keys has the key of each edit, without its context.
	keys []changeKey
}

func newEditedText(e *entry, it item) editedText {
	var t editedText
	t.before, t.after = splitLines(it.change)
	key := newFieldKey(e, it)
	for _, edit := range linediff.Compare(t.before, t.after) {
		if edit.A1-edit.A0 != edit.B1-edit.B0 {
			key.words = joinRows(t.listRows(edit))
			t.edits = append(t.edits, edit)
			t.keys = append(t.keys, key)
			continue
		}
		for i := range edit.A1 - edit.A0 {
			key.words = identifyLineChange(t.before[edit.A0+i], t.after[edit.B0+i])
			t.edits = append(t.edits, linediff.Edit{A0: edit.A0 + i, A1: edit.A0 + i + 1, B0: edit.B0 + i, B1: edit.B0 + i + 1})
			t.keys = append(t.keys, key)
		}
	}
	return t
}

func (t editedText) listRows(e linediff.Edit) []printers.Row {
	whole := []linediff.Edit{{A1: e.A1 - e.A0, B1: e.B1 - e.B0}}
	return printers.NewRows(t.before[e.A0:e.A1], t.after[e.B0:e.B1], whole, 0)
}

// splitTexts replaces the item of each changed text with one item for each hunk.
func (o layout) splitTexts(entries []*entry) {
	texts := map[*item]editedText{}
	repeats := map[changeKey]int{}
	for _, e := range entries {
		for i, it := range e.items {
			if it.isText() {
				t := newEditedText(e, it)
				texts[&e.items[i]] = t
				for _, key := range t.keys {
					repeats[key]++
				}
			}
		}
	}
	for _, e := range entries {
		var items []item
		for i, it := range e.items {
			t := texts[&e.items[i]]
			if len(t.edits) == 0 {
				items = append(items, it)
				continue
			}
			for _, h := range t.split(repeats, o.Context) {
				it.hunk = &h
				items = append(items, it)
			}
		}
		e.items = items
	}
}

// split returns the frequent edits without context, and then the hunks of the others. These treat the frequent
// edits as done.
func (t editedText) split(repeats map[changeKey]int, context int) []hunk {
	var bare []hunk
	var rest []linediff.Edit
	var base []string
	at := 0
	for i, e := range t.edits {
		base = append(base, t.before[at:e.A0]...)
		at = e.A1
		if repeats[t.keys[i]] >= minBareRepeats && !isMasked(t.listRows(e)) {
			bare = append(bare, hunk{rows: t.listRows(e), lines: []int{e.B0 + 1}, id: fmt.Sprint("bare ", t.keys[i].words)})
			base = append(base, t.after[e.B0:e.B1]...)
			continue
		}
		start := len(base)
		base = append(base, t.before[e.A0:e.A1]...)
		if last := len(rest) - 1; last >= 0 && rest[last].A1 == start {
			rest[last].A1 = len(base)
			rest[last].B1 = e.B1
		} else {
			rest = append(rest, linediff.Edit{A0: start, A1: len(base), B0: e.B0, B1: e.B1})
		}
	}
	base = append(base, t.before[at:]...)
	return slices.Concat(bare, findHunks(base, t.after, rest, context))
}

// describeLines returns a text such as "line 7" or "lines 7, 12".
func describeLines(lines []int) string {
	numbers := make([]string, len(lines))
	for i, line := range lines {
		numbers[i] = fmt.Sprint(line)
	}
	if len(lines) == 1 {
		return "line " + numbers[0]
	}
	return "lines " + strings.Join(numbers, ", ")
}
