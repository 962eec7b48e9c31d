package printers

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
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

const (
	// wordContext is the number of unchanged characters beside a change in a long line.
	wordContext = 24
	// longestChange limits one changed stretch of a line, such as a certificate.
	longestChange = 600
	arrow         = " → "
	hiddenValue   = "(hidden)"
	notSet        = "<none>"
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
	return compactJSON(value)
}

// quoteUnclear quotes a text whose ends can't be seen, or that has one of the marks.
func quoteUnclear(text, marks string) string {
	switch {
	case mask.IsMark(text) && strings.HasPrefix(text, "<--") && len(text) < 32:
		return hiddenValue
	case text == "" || text == hiddenValue || text == notSet || text != strings.TrimSpace(text) || text != cleanCell(text) || strings.ContainsAny(text, marks+"→"):
		return strconv.Quote(summariseString(text))
	}
	return text
}

// text returns a value on one line.
func (s side) text() string {
	if text, ok := s.value.(string); ok {
		return quoteUnclear(text, "")
	}
	return flow(s.value)
}

// texts returns both values on one line each. Values of different types never look equal.
func (c fieldChange) texts() (before, after string) {
	if before, after = c.before.text(), c.after.text(); before == after && before != hiddenValue {
		return compactJSON(c.before.value), compactJSON(c.after.value)
	}
	return before, after
}

func (s side) multiline() bool {
	text, _ := s.value.(string)
	return strings.Contains(strings.TrimSuffix(text, "\n"), "\n")
}

// lines returns a text as it is, and a mapping or a list as YAML.
func (s side) lines() []string {
	switch text, _ := s.value.(string); {
	case !s.has:
		return nil
	case s.multiline():
		return strings.Split(summariseString(text), "\n")
	case len(asMap(s.value)) > 0:
		if e, err := encodeBody(asMap(s.value), yamlText); err == nil {
			return e.lines
		}
	case len(asList(s.value)) > 0:
		if e, err := encodeBody(map[string]any{"list": s.value}, yamlText); err == nil {
			return e.lines[1:]
		}
	}
	return []string{s.text()}
}

// inline returns a change in at most the given number of columns, or nil.
func (c fieldChange) inline(columns int) styled {
	before, after := c.texts()
	var forms []styled
	switch {
	case c.before.has == c.after.has && object.Equal(c.before.value, c.after.value):
		if c.before.value == nil {
			return unstyled("(value not shown)")
		}
		forms = []styled{unstyled(c.before.text()), unstyled("same value")}
	case c.before.multiline() || c.after.multiline():
	case !c.before.has && isNumber(after):
		forms = []styled{{{notSet + arrow, ""}, {after, styleNew}}}
	case !c.after.has && isNumber(before):
		forms = []styled{{{before, styleOld}, {arrow + notSet, ""}}}
	case !c.before.has:
		forms = []styled{as(styleNew, "+ "+after)}
	case !c.after.has:
		forms = []styled{as(styleOld, "- "+before)}
	case before == hiddenValue && after == hiddenValue:
		return as(styleUpdate, "changed "+hiddenValue)
	case c.why.Verdict == plan.VerdictConflict:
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
	a, b := token.FindAllString(before, -1), token.FindAllString(after, -1)
	edits := diffLines(a, b)
	if len(edits) != 1 {
		return nil
	}
	e := edits[0]
	if e.a1-e.a0 != 1 || e.b1-e.b0 != 1 || e.a1 < len(a) && a[e.a1] != " " || a[e.a0] == " " || b[e.b0] == " " {
		return nil
	}
	head := strings.Join(a[:e.a0], "")
	if i := strings.LastIndex(strings.TrimRight(head, " "), " "); i >= 0 {
		head = "…" + head[i:]
	}
	out := styled{{head, ""}, {a[e.a0], styleOld}, {arrow, ""}, {b[e.b0], styleNew}}
	if e.a1 < len(a) {
		out = append(out, piece{Text: " …"})
	}
	return out
}

// changedTokens highlights the tokens in which two lines differ. If a line is longer than columns,
// the text between the changes is shortened.
func changedTokens(before, after string, columns int) (removed, added styled) {
	a, b := token.FindAllString(before, -1), token.FindAllString(after, -1)
	long := max(utf8.RuneCountInString(before), utf8.RuneCountInString(after)) > columns
	at, same := 0, 0
	common := func(to int, first, last bool) {
		text := strings.Join(a[at:to], "")
		if same += len(strings.TrimSpace(text)); long {
			text = aroundChanges(text, first, last)
		}
		removed, added = append(removed, piece{text, styleOld}), append(added, piece{text, styleNew})
	}
	for i, e := range diffLines(a, b) {
		common(e.a0, i == 0, false)
		removed = append(removed, piece{limited(strings.Join(a[e.a0:e.a1], "")), styleOldWord})
		added = append(added, piece{limited(strings.Join(b[e.b0:e.b1], "")), styleNewWord})
		at = e.a1
	}
	common(len(a), false, true)
	if 4*same < min(len(before), len(after)) && limited(before) != limited(after) { // they have little in common
		return as(styleOld, limited(before)), as(styleNew, limited(after))
	}
	return removed, added
}

// aroundChanges keeps those ends of an unchanged text that touch a change.
func aroundChanges(text string, first, last bool) string {
	head, tail := forward(text, 0, wordContext), backward(text, len(text), wordContext)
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

func limited(text string) string {
	if end := forward(text, 0, longestChange); end < len(text) {
		return fmt.Sprintf("%s… (%d characters)", text[:end], utf8.RuneCountInString(text))
	}
	return text
}

// hunk is a group of changed lines with their context. line is the first changed one, from 1.
type hunk struct {
	line  int
	lines []styled
}

// hunks shows a change as removed and added lines.
func (c fieldChange) hunks(columns, context int) []hunk {
	a, b := c.before.lines(), c.after.lines()
	if c.reordered || slices.Equal(a, b) {
		before, after := c.texts()
		a, b = []string{before}, []string{after}
	}
	if (a == nil || a[len(a)-1] == "") && (b == nil || b[len(b)-1] == "") {
		a, b = a[:max(len(a)-1, 0)], b[:max(len(b)-1, 0)] // the last line break is unchanged
	}
	all := rows(a, b, diffLines(a, b), context)
	var out []hunk
	for i := 0; i < len(all); {
		if all[i].kind == rowGap || out == nil {
			out = append(out, hunk{})
		}
		h, removed := &out[len(out)-1], run(all, i, rowRemoved)
		changed := removed + run(all, i+removed, rowAdded)
		switch {
		case all[i].kind == rowCommon:
			h.lines = append(h.lines, unstyled(strings.TrimRight("  "+middleCut(cleanCell(all[i].text), columns), " ")))
		case changed > 0:
			if h.line == 0 {
				h.line = max(all[i].left, all[i].right) + 1
			}
			h.lines = append(h.lines, changedLines(all[i:i+removed], all[i+removed:i+changed], columns)...)
		}
		i += max(changed, 1)
	}
	return out
}

// changedLines shows removed lines, then the added ones that replace them.
func changedLines(removed, added []row, columns int) []styled {
	visibly := func(r row) string {
		text := strings.TrimRight(r.text, " ")
		return cleanCell(text) + strings.Repeat("·", len(r.text)-len(text))
	}
	var out []styled
	for _, r := range removed {
		out = append(out, as(styleOld, "- "+limited(visibly(r))))
	}
	for i, r := range added {
		line := as(styleNew, limited(visibly(r)))
		if i < len(removed) {
			var old styled
			old, line = changedTokens(visibly(removed[i]), visibly(r), columns)
			out[i] = append(as(styleOld, "- "), old...)
		}
		out = append(out, append(as(styleNew, "+ "), line...))
	}
	return out
}
