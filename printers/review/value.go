package review

import (
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/linediff"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

const (
	// wordContext is the number of unchanged characters beside a change in a long line.
	wordContext = 24
	// longestChange limits one changed stretch of a line, such as a certificate.
	longestChange = 600
	arrow         = " → "
	hiddenValue   = printers.HiddenValue
)

var (
	base64Pattern  = regexp.MustCompile(`^[A-Za-z0-9+/]+=*$`)
	literalPattern = regexp.MustCompile(`^(true|false|null|-?[0-9]+(\.[0-9]+)?(e[-+]?[0-9]+)?)$`)
	tagPattern     = regexp.MustCompile(`^[\w.+@…-]{1,160}$`)
)

// flow returns a value on one line, like YAML's flow style.
func flow(value any) string {
	var parts []string
	switch v := value.(type) {
	case string:
		return quoteText(v, ",[]{}")
	case source:
		return string(v)
	case []any:
		for _, item := range v {
			parts = append(parts, flow(item))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			parts = append(parts, flow(key)+": "+flow(v[key]))
		}
		return "{" + strings.Join(parts, ", ") + "}"
	}
	return printers.CompactJSON(value)
}

// quoteText is quoteUnclear for a whole value, which must not look like another type either.
func quoteText(text, marks string) string {
	if literalPattern.MatchString(text) {
		return strconv.Quote(text)
	}
	return quoteUnclear(text, marks)
}

// quoteUnclear quotes a text whose ends can't be seen, or that has one of the marks.
func quoteUnclear(text, marks string) string {
	switch {
	case mask.IsMark(text) && strings.HasPrefix(text, "<--") && len(text) < 32:
		return hiddenValue
	case isAmbiguous(text, marks):
		return strconv.Quote(printers.SummariseString(text))
	}
	return text
}

func isAmbiguous(text, marks string) bool {
	return text == "" ||
		text == hiddenValue ||
		text == printers.NotSet ||
		text != strings.TrimSpace(text) ||
		text != printers.CleanCell(text) ||
		strings.ContainsAny(text, marks+"→")
}

// formatValue returns a value on one line.
func formatValue(s fields.Value) string {
	if text, ok := s.V.(string); ok {
		return quoteText(text, "")
	}
	return flow(s.V)
}

// formatValues returns both values on one line each. Values of different types never look equal.
func formatValues(c report.Change) (before, after string) {
	before = formatValue(c.Before)
	after = formatValue(c.After)
	if before == after && before != hiddenValue {
		before = printers.CompactJSON(c.Before.V)
		after = printers.CompactJSON(c.After.V)
	}
	short := wording.ShortenHashes(before, after)
	return short[0], short[1]
}

func isMultiline(s fields.Value) bool {
	text, _ := s.V.(string)
	return strings.Contains(strings.TrimSuffix(text, "\n"), "\n")
}

// valueLines returns a text as it is, and a mapping or a list as YAML.
func valueLines(s fields.Value) []string {
	mapping, _ := s.V.(map[string]any)
	list, _ := s.V.([]any)
	text, _ := s.V.(string)
	switch {
	case !s.OK:
		return nil
	case isMultiline(s):
		return strings.Split(printers.SummariseString(text), "\n")
	case len(mapping) > 0:
		if e, err := printers.EncodeBody(mapping, printers.YamlText); err == nil {
			return e.Lines
		}
	case len(list) > 0:
		if e, err := printers.EncodeBody(map[string]any{"list": s.V}, printers.YamlText); err == nil {
			return e.Lines[1:]
		}
	}
	return []string{formatValue(s)}
}

// isBareWord reports whether a value could look negative, or like a flag, after a minus sign.
func isBareWord(value string) bool { return value != hiddenValue && !strings.Contains(value, " ") }

// formatInline returns a change that needs no removed and added lines, or nil. Only a change that is easy to read
// when it is wrapped may take more than the given number of columns.
func formatInline(c report.Change, columns int) styled {
	before, after := formatValues(c)
	switch {
	case c.Before.OK == c.After.OK && object.Equal(c.Before.V, c.After.V):
		if c.Before.V == nil {
			return unstyled("(value not shown)")
		}
		return pickFitting(columns, unstyled(before), unstyled("same value"))
	case isMultiline(c.Before) || isMultiline(c.After):
		return nil
	case !c.Before.OK:
		return formatOneSide(piece{"+ ", styleNew}, after, c.After, columns)
	case !c.After.OK && isBareWord(before) && c.Difference.Verdict != plan.VerdictRelease:
		return append(formatOneSide(piece{"- ", styleOld}, before, c.Before, math.MaxInt), piece{" (removed)", styleNote})
	case !c.After.OK:
		return formatOneSide(piece{"- ", styleOld}, before, c.Before, columns)
	case before == hiddenValue && after == hiddenValue:
		return as(styleUpdate, "changed "+hiddenValue)
	case c.Difference.Verdict == plan.VerdictConflict:
		return pickFitting(columns, styled{{"files: ", ""}, {after, styleNew}, {", live: ", ""}, {before, styleOld}})
	}
	whole := formatArrow(before, after)
	switch {
	case c.Reordered && whole.width() > columns:
		return describeMoves(c)
	case isSource(c.Before) || isSource(c.After):
		return formatArrow(limitLength(before), limitLength(after))
	case len(before)+len(after) <= 2*wordContext:
		return pickFitting(columns, whole)
	}
	if tag := changedTag(before, after); tag != nil {
		return tag
	}
	a, b := changedTokens(before, after, columns)
	return pickFitting(columns, changedWord(before, after), slices.Concat(a, unstyled(arrow), b))
}

func formatArrow(before, after string) styled {
	return styled{{before, styleOld}, {arrow, ""}, {after, styleNew}}
}

// formatPart puts the changed part of a value into brackets. Without them, web:1 → 2 could mean that the value becomes 2.
func formatPart(s stretch) styled {
	if s.head+s.tail == "" {
		return formatArrow(s.before, s.after)
	}
	return slices.Concat(unstyled(s.head+"["), formatArrow(s.before, s.after), unstyled("]"+s.tail))
}

// pickFitting returns the first form that fits, or nil.
func pickFitting(columns int, forms ...styled) styled {
	for _, form := range forms {
		if form != nil && form.width() <= columns {
			return form
		}
	}
	return nil
}

// formatOneSide shows an added or a removed value. It returns nil for a large mapping or list.
func formatOneSide(sign piece, text string, value fields.Value, columns int) styled {
	out := as(sign.Style, sign.Text+limitLength(text))
	if len(text) > longestChange && base64Pattern.MatchString(text) {
		out = as(sign.Style, fmt.Sprintf("%s%s… (%d characters)", sign.Text, text[:wordContext], len(text)))
	}
	switch value.V.(type) {
	case map[string]any, []any:
		return pickFitting(columns, out)
	}
	return out
}

// describeMoves names the items that have moved in a long list, and their new neighbours.
func describeMoves(c report.Change) styled {
	after := listWords(c.After)
	var moves []string
	for _, e := range linediff.Compare(listWords(c.Before), after) {
		moved := strings.Join(after[e.B0:e.B1], ", ")
		switch {
		case moved == "":
		case e.B0 == 0:
			moves = append(moves, moved+" now first")
		default:
			moves = append(moves, moved+" now after "+after[e.B0-1])
		}
	}
	return as(styleUpdate, strings.Join(moves, "; "))
}

func listWords(list fields.Value) []string {
	items, _ := list.V.([]any)
	words := make([]string, len(items))
	for i, item := range items {
		words[i] = limitLength(flow(item))
	}
	return words
}

// changedTag shows two images that only differ in their tags or digests. It returns nil for other texts.
func changedTag(before, after string) styled {
	head := splitChange(before, after).head
	head = head[:strings.LastIndexAny(head, ":@")+1]
	before = before[len(head):]
	after = after[len(head):]
	if head == "" || len(head) > longestChange || !tagPattern.MatchString(before) || !tagPattern.MatchString(after) || strings.Contains(head, " ") {
		return nil
	}
	return formatPart(stretch{head: head, before: before, after: after})
}

// changedWord shows two texts that differ only at the end of one word, such as the tag of an
// image. It returns nil for other texts.
func changedWord(before, after string) styled {
	a := splitTokens(before)
	b := splitTokens(after)
	edits := linediff.Compare(a, b)
	if len(edits) != 1 {
		return nil
	}
	e := edits[0]
	if e.A1-e.A0 != 1 || e.B1-e.B0 != 1 || (e.A1 < len(a) && a[e.A1] != " ") || a[e.A0] == " " || b[e.B0] == " " {
		return nil
	}
	head := strings.Join(a[:e.A0], "")
	i := strings.LastIndex(strings.TrimRight(head, " "), " ")
	if i >= 0 {
		head = "…" + head[i:]
	}
	if i >= 0 && strings.Count(before, strings.TrimPrefix(head, "…")+a[e.A0]) > 1 { // the word doesn't tell which one changes
		return nil
	}
	s := stretch{head: head, before: a[e.A0], after: b[e.B0]}
	if e.A1 < len(a) {
		s.tail = " …"
	}
	return formatPart(s)
}
