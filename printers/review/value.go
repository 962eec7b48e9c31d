package review

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/linediff"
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

// token is a word, a number or a version, or any other character. The limit keeps a change in a
// long encoded text near the start of its token.
var token = regexp.MustCompile(`(?s)[\pL\pN_.+-]{1,64}|.`)

// flow returns a value on one line, like YAML's flow style.
func flow(value any) string {
	var parts []string
	switch v := value.(type) {
	case string:
		return quoteUnclear(v, ",[]{}")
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
		return quoteUnclear(text, "")
	}
	return flow(s.V)
}

// formatValues returns both values on one line each. Values of different types never look equal.
func formatValues(c report.Change) (before, after string) {
	before = formatValue(c.Before)
	after = formatValue(c.After)
	if before == after && before != hiddenValue {
		return printers.CompactJSON(c.Before.V), printers.CompactJSON(c.After.V)
	}
	return before, after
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

// formatInline returns a change in at most the given number of columns, or nil.
func formatInline(c report.Change, columns int) styled {
	before, after := formatValues(c)
	var forms []styled
	switch {
	case c.Before.OK == c.After.OK && object.Equal(c.Before.V, c.After.V):
		if c.Before.V == nil {
			return unstyled("(value not shown)")
		}
		forms = []styled{unstyled(formatValue(c.Before)), unstyled("same value")}
	case isMultiline(c.Before) || isMultiline(c.After):
	case !c.Before.OK && isNumber(after):
		forms = []styled{{{"+ " + after, styleNew}, {" (added)", styleNote}}}
	case !c.After.OK && isNumber(before):
		forms = []styled{{{"- " + before, styleOld}, {" (removed)", styleNote}}}
	case !c.Before.OK:
		forms = []styled{as(styleNew, "+ "+after)}
	case !c.After.OK:
		forms = []styled{as(styleOld, "- "+before)}
	case before == hiddenValue && after == hiddenValue:
		return as(styleUpdate, "changed "+hiddenValue)
	case c.Difference.Verdict == plan.VerdictConflict:
		forms = []styled{{{"files: ", ""}, {after, styleNew}, {", live: ", ""}, {before, styleOld}}}
	default:
		forms = []styled{{{before, styleOld}, {arrow, ""}, {after, styleNew}}}
		if len(before)+len(after) > 2*wordContext {
			a, b := changedTokens(before, after, columns)
			forms = []styled{changedWord(before, after), slices.Concat(a, unstyled(arrow), b)}
		}
	}
	for _, form := range forms {
		if form != nil && form.width() <= columns {
			return form
		}
	}
	return nil
}

// isNumber reports whether a "+" or "-" before the text would look like its sign.
func isNumber(text string) bool {
	return strings.IndexAny(text, "-0123456789") == 0
}

// changedWord shows two texts that differ only at the end of one word, such as the tag of an
// image. It returns nil for other texts.
func changedWord(before, after string) styled {
	a := token.FindAllString(before, -1)
	b := token.FindAllString(after, -1)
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
	out := styled{{head, ""}, {a[e.A0], styleOld}, {arrow, ""}, {b[e.B0], styleNew}}
	if e.A1 < len(a) {
		out = append(out, piece{Text: " …"})
	}
	return out
}

// changedTokens highlights the tokens in which two lines differ. If a line is longer than columns,
// the text between the changes is shortened.
func changedTokens(before, after string, columns int) (removed, added styled) {
	a := token.FindAllString(before, -1)
	b := token.FindAllString(after, -1)
	long := max(utf8.RuneCountInString(before), utf8.RuneCountInString(after)) > columns
	at := 0
	same := 0
	common := func(to int, first, last bool) {
		text := strings.Join(a[at:to], "")
		same += len(strings.TrimSpace(text))
		if long {
			text = aroundChanges(text, first, last)
		}
		removed = append(removed, piece{text, styleOld})
		added = append(added, piece{text, styleNew})
	}
	for i, e := range linediff.Compare(a, b) {
		common(e.A0, i == 0, false)
		removed = append(removed, piece{limitLength(strings.Join(a[e.A0:e.A1], "")), styleOldWord})
		added = append(added, piece{limitLength(strings.Join(b[e.B0:e.B1], "")), styleNewWord})
		at = e.A1
	}
	common(len(a), false, true)
	if 4*same < min(len(before), len(after)) && limitLength(before) != limitLength(after) { // they have little in common
		return as(styleOld, limitLength(before)), as(styleNew, limitLength(after))
	}
	return removed, added
}

// aroundChanges keeps those ends of an unchanged text that touch a change.
func aroundChanges(text string, first, last bool) string {
	head := printers.SkipForward(text, 0, wordContext)
	tail := printers.SkipBackward(text, len(text), wordContext)
	if first {
		head = 0
	}
	if last {
		tail = len(text)
	}
	if tail-head < wordContext/2 {
		return text
	}
	return text[:head] + "…" + text[tail:]
}

func limitLength(text string) string {
	end := printers.SkipForward(text, 0, longestChange)
	if end < len(text) {
		return fmt.Sprintf("%s… (%d characters)", text[:end], utf8.RuneCountInString(text))
	}
	return text
}

// hunk is a group of changed lines with their context. line is the first changed one, from 1.
type hunk struct {
	line  int
	lines []styled
}

// formatHunks shows a change as removed and added lines.
func formatHunks(c report.Change, columns, context int) []hunk {
	a := valueLines(c.Before)
	b := valueLines(c.After)
	if c.Reordered || slices.Equal(a, b) {
		before, after := formatValues(c)
		a = []string{before}
		b = []string{after}
	}
	if (a == nil || a[len(a)-1] == "") && (b == nil || b[len(b)-1] == "") {
		// The last line break is unchanged.
		a = a[:max(len(a)-1, 0)]
		b = b[:max(len(b)-1, 0)]
	}
	all := printers.NewRows(a, b, linediff.Compare(a, b), context)
	var out []hunk
	for i := 0; i < len(all); {
		if all[i].Kind == printers.RowGap || out == nil {
			out = append(out, hunk{})
		}
		h := &out[len(out)-1]
		removed := printers.CountRows(all, i, printers.RowRemoved)
		changed := removed + printers.CountRows(all, i+removed, printers.RowAdded)
		switch {
		case all[i].Kind == printers.RowCommon:
			h.lines = append(h.lines, unstyled(strings.TrimRight("  "+printers.MiddleCut(printers.CleanCell(all[i].Text), columns), " ")))
		case changed > 0:
			if h.line == 0 {
				h.line = max(all[i].Left, all[i].Right) + 1
			}
			h.lines = append(h.lines, changedLines(all[i:i+removed], all[i+removed:i+changed], columns)...)
		}
		i += max(changed, 1)
	}
	return out
}

// changedLines shows removed lines, then the added ones that replace them.
func changedLines(removed, added []printers.Row, columns int) []styled {
	visibly := func(r printers.Row) string {
		text := strings.TrimRight(r.Text, " ")
		return printers.CleanCell(text) + strings.Repeat("·", len(r.Text)-len(text))
	}
	var out []styled
	for _, r := range removed {
		out = append(out, as(styleOld, "- "+limitLength(visibly(r))))
	}
	for i, r := range added {
		line := as(styleNew, limitLength(visibly(r)))
		if i < len(removed) {
			var old styled
			old, line = changedTokens(visibly(removed[i]), visibly(r), columns)
			out[i] = append(as(styleOld, "- "), old...)
		}
		out = append(out, append(as(styleNew, "+ "), line...))
	}
	return out
}
