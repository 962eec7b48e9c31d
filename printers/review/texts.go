package review

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/linediff"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// A changed text of several lines, such as a file in a ConfigMap, is shown as hunks: its changed lines with the unchanged
// ones around them, as in diff -u, and with their parents. An edit that many texts have is shown without the unchanged
// lines, so that it appears once.

const (
	// minBareRepeats is how often an edit must occur in a plan to be shown bare, without the lines around it.
	minBareRepeats = 20
)

// editedText is a text with its edits. A line that replaces one other line is an edit of its own.
type editedText struct {
	before, after []string
	edits         []linediff.Edit
	// keys identifies each edit by its field and its changed words. Equal edits in other texts have the same key.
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

// splitTexts replaces the item of each changed text with one item for each hunk. JSON gets its fields instead, unless it has
// an edit that occurs several times, which hunks say once.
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
			isRepeated := func(key changeKey) bool { return repeats[key] >= minSharers }
			if it.fields != nil && !slices.ContainsFunc(t.keys, isRepeated) {
				items = append(items, it.fields...)
				continue
			}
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

// split returns a bare hunk for each frequent edit, and then the usual hunks for the other edits.
//
// The usual hunks must not show the frequent edits again. So they compare the new text with base, which is the old text
// with the frequent edits already made.
func (t editedText) split(repeats map[changeKey]int, context int) []hunk {
	ids := parentIDs{}
	after := newOutline(t.after, ids)
	var bare []hunk
	var base []string
	var editsOfBase []linediff.Edit
	copied := 0 // the number of lines of the old text that base has passed
	for i, e := range t.edits {
		base = append(base, t.before[copied:e.A0]...)
		copied = e.A1
		isFrequent := repeats[t.keys[i]] >= minBareRepeats
		if isFrequent && !isMasked(t.listRows(e)) { // masked lines may look equal and differ
			h := hunk{rows: t.listRows(e), lines: []int{e.B0 + 1}, id: "bare " + t.keys[i].words, isBare: true}
			h.setParents(after)
			bare = append(bare, h)
			base = append(base, t.after[e.B0:e.B1]...)
			continue
		}
		start := len(base)
		base = append(base, t.before[e.A0:e.A1]...)
		editsOfBase = appendEdit(editsOfBase, linediff.Edit{A0: start, A1: len(base), B0: e.B0, B1: e.B1})
	}
	base = append(base, t.before[copied:]...)
	return slices.Concat(bare, findHunks(newOutline(base, ids), after, editsOfBase, context))
}

// appendEdit joins an edit with the last one if no line lies between them.
func appendEdit(edits []linediff.Edit, next linediff.Edit) []linediff.Edit {
	last := len(edits) - 1
	if last < 0 || edits[last].A1 != next.A0 {
		return append(edits, next)
	}
	edits[last].A1 = next.A1
	edits[last].B1 = next.B1
	return edits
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
