package review

import (
	"bytes"
	"encoding/json"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/linediff"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

const (
	// minDocumentLines is the number of changed lines from which a text is also compared as YAML.
	minDocumentLines = 20
	// minHeadedFields is the number of fields from which the name of their text stands once above them.
	minHeadedFields = 3
)

// describeDocument returns the items for a changed value. A text in JSON or YAML gets its changed fields, if they take less
// than half as many rows as its lines. Any other JSON keeps them in item.fields, see splitTexts.
func (o layout) describeDocument(labels labeler, it item) []item {
	if _, _, hasTexts := it.change.Texts(); !hasTexts || it.brief != nil || !it.change.IsRoutine() {
		return []item{it}
	}
	parts, isJSON := it.change.SplitJSON()
	if !isJSON && !it.isText() {
		return []item{it}
	}
	lines := countChangedLines(it.change)
	isComplete := isJSON
	if !isJSON && lines >= minDocumentLines {
		parts, isComplete = it.change.SplitDocument()
	}
	rows := 0
	for _, c := range parts {
		rows += len(valueLines(c.Before)) + len(valueLines(c.After))
	}
	switch {
	case isComplete && (2*rows < lines || !it.isText()):
		return o.describeFields(labels, it, parts)
	case isJSON:
		it.fields = o.describeFields(labels, it, parts)
	}
	return []item{it}
}

func countChangedLines(c report.Change) (lines int) {
	for _, e := range linediff.Compare(splitLines(c)) {
		lines += e.A1 - e.A0 + e.B1 - e.B0
	}
	return lines
}

// describeFields also says if the text has changes that its fields don't show.
func (o layout) describeFields(labels labeler, text item, parts []report.Change) (items []item) {
	name := labels.newLabel(text.change.Path)
	for _, part := range parts {
		items = append(items, o.describeChange(labels, part))
	}
	text.label = name
	switch {
	case len(parts) == 0:
		text.brief = as(styleNote, "only its layout changes")
		items = append(items, text)
	case !hasSameLayout(text.change, parts):
		text.brief = as(styleNote, "other lines only move or change their format"+o.hint("shows").Text)
		items = append(items, text)
	}
	for i, it := range items {
		if len(parts) >= minHeadedFields && len(it.label) >= len(name) && slices.Equal(it.label[:len(name)], name) {
			items[i].document = name.String()
			items[i].label = append(label{{text: "… "}}, it.label[len(name):]...)
		}
	}
	return items
}

// hasSameLayout reports whether the changed fields explain the changed lines of a text, and its length if no field is added
// or removed.
func hasSameLayout(c report.Change, parts []report.Change) bool {
	if slices.ContainsFunc(parts, func(part report.Change) bool { return part.Reordered }) {
		return false
	}
	if slices.ContainsFunc(parts, func(part report.Change) bool { return !part.Before.OK || !part.After.OK }) {
		return countChangedLines(c) <= countOwnLines(parts)
	}
	before, after, _ := c.Texts()
	growth := 0
	for _, part := range parts {
		growth += len(printers.CompactJSON(part.After.V)) - len(printers.CompactJSON(part.Before.V))
	}
	a, b := splitLines(c)
	return len(after)-len(before) == growth && len(a) == len(b) && countChangedLines(c) <= 2*len(parts)
}

// countOwnLines returns the most lines of an indented text that changed fields touch. The line before a field may
// gain or lose a comma.
func countOwnLines(parts []report.Change) (lines int) {
	const commaLines = 2
	for _, part := range parts {
		for _, value := range []fields.Value{part.Before, part.After} {
			if value.OK {
				indented, _ := json.MarshalIndent(value.V, "", " ") // the value was parsed from JSON
				lines += bytes.Count(indented, []byte("\n")) + 1
			}
		}
		lines += commaLines
	}
	return lines
}
