package review

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/linediff"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

const (
	// maxAlternativeBytes is the length of a name. Longer alternatives are no help.
	maxAlternativeBytes = 100
	// minCommonBytes is the shortest common part that is worth a pair of braces.
	minCommonBytes = 12
	// maxLocatedEdits limits the searches in a long line.
	maxLocatedEdits = 20
	// maxTokenRunes keeps a change in a long encoded text near the start of its token.
	maxTokenRunes = 64
)

// stretch is the part in which two texts differ, in whole words, with the text around it.
type stretch struct{ head, before, after, tail string }

func splitChange(before, after string) stretch {
	head := strings.TrimRightFunc(findCommonHead([]string{before, after}), isWordRune)
	before = before[len(head):]
	after = after[len(head):]
	tail := strings.TrimLeftFunc(findCommonTail([]string{before, after}), isWordRune)
	return stretch{head, strings.TrimSuffix(before, tail), strings.TrimSuffix(after, tail), tail}
}

func isWordRune(r rune) bool {
	return unicode.IsLetter(r) || unicode.IsNumber(r) || strings.ContainsRune("_.+-", r) || r == utf8.RuneError
}

func isSeparator(r rune) bool { return !isWordRune(r) }

// splitTokens splits a line into words, numbers and versions, and into its other characters.
func splitTokens(line string) (tokens []string) {
	start := 0
	wordRunes := 0 // of the token that begins at start
	for i, r := range line {
		isInWord := isWordRune(r) && r != utf8.RuneError
		continuesWord := isInWord && wordRunes > 0 && wordRunes < maxTokenRunes
		if i > 0 && !continuesWord {
			tokens = append(tokens, line[start:i])
			start = i
			wordRunes = 0
		}
		if isInWord {
			wordRunes++
		}
	}
	if line != "" {
		tokens = append(tokens, line[start:])
	}
	return tokens
}

// findCommonHead and findCommonTail may split a character. Their callers trim it with the rest of its word.
func findCommonHead(texts []string) string {
	head := texts[0]
	for _, text := range texts[1:] {
		n := 0
		for n < min(len(head), len(text)) && head[n] == text[n] {
			n++
		}
		head = head[:n]
	}
	return head
}

func findCommonTail(texts []string) string {
	tail := texts[0]
	for _, text := range texts[1:] {
		n := 0
		for n < min(len(tail), len(text)) && tail[len(tail)-1-n] == text[len(text)-1-n] {
			n++
		}
		tail = tail[len(tail)-n:]
	}
	return tail
}

// factorOut returns the common ends of some texts, and the distinct parts between them. It splits no name.
func factorOut(texts []string) (head string, middles []string, tail string) {
	isInName := func(r rune) bool { return !strings.ContainsRune("./:[] ", r) }
	middles = removeRepeats(texts)
	if len(middles) == 1 {
		return middles[0], nil, ""
	}
	head = strings.TrimRightFunc(findCommonHead(middles), isInName)
	for i := range middles {
		middles[i] = middles[i][len(head):]
	}
	tail = strings.TrimLeftFunc(findCommonTail(middles), isInName)
	for i := range middles {
		middles[i] = strings.TrimSuffix(middles[i], tail)
	}
	return head, middles, tail
}

// joinAlternatives returns a text such as shop/{web, worker}:. A long part of the texts becomes "…".
func joinAlternatives(texts []string) string {
	head, middles, tail := factorOut(texts)
	isLong := func(text string) bool { return len(text) > maxAlternativeBytes }
	middle := "{" + strings.Join(middles, ", ") + "}"
	switch {
	case middles == nil:
		middle = ""
	case slices.ContainsFunc(middles, isLong):
		middle = "…"
	}
	return printers.MiddleCut(head, maxAlternativeBytes) + middle + printers.MiddleCut(tail, maxAlternativeBytes)
}

// joinNames lists names, and writes their common ends once if these are long.
func joinNames(names []string) string {
	head, middles, tail := factorOut(names)
	if middles == nil || len(head)+len(tail) < minCommonBytes || slices.Contains(middles, "") {
		return strings.Join(names, ", ")
	}
	return head + "{" + strings.Join(middles, ", ") + "}" + tail
}

// identifyLineChange returns a text that is the same for lines with the same key and the same changed words.
// The key is the start of the line, up to a colon, an equals sign or the change.
func identifyLineChange(before, after string) string {
	key := splitChange(before, after).head
	if i := strings.IndexAny(key, ":="); i >= 0 {
		key = key[:i]
	}
	parts := []string{strings.TrimSpace(key)}
	a := splitTokens(before)
	b := splitTokens(after)
	for _, e := range linediff.Compare(a, b) {
		parts = append(parts, strings.Join(a[e.A0:e.A1], ""), strings.Join(b[e.B0:e.B1], ""))
	}
	return strings.Join(parts, "\n")
}

// changedTokens highlights the tokens in which two lines differ. If a line is longer than columns,
// the text between the changes is shortened.
func changedTokens(before, after string, columns int) (removed, added styled) {
	a := splitTokens(before)
	b := splitTokens(after)
	long := max(utf8.RuneCountInString(before), utf8.RuneCountInString(after)) > columns
	at := 0
	same := 0
	edits := linediff.Compare(a, b)
	isCounted := long && len(edits) > 0 && isRepeated(before, a, edits)
	common := func(to int, first, last bool) {
		text := strings.Join(a[at:to], "")
		same += len(strings.TrimSpace(text))
		if long {
			text = aroundChanges(text, first, last, isCounted && !last)
		}
		removed = append(removed, piece{text, styleOld})
		added = append(added, piece{text, styleNew})
	}
	for i, e := range edits {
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

// isRepeated reports whether an edit and the characters around it fit another place of a line too. a has its tokens.
func isRepeated(line string, a []string, edits []linediff.Edit) bool {
	if len(edits) > maxLocatedEdits {
		return true
	}
	return slices.ContainsFunc(edits, func(e linediff.Edit) bool {
		from := len(strings.Join(a[:e.A0], ""))
		to := from + len(strings.Join(a[e.A0:e.A1], ""))
		shown := line[printers.SkipBackward(line, from, wordContext):printers.SkipForward(line, to, wordContext)]
		return strings.Index(line, shown) != strings.LastIndex(line, shown)
	})
}

// aroundChanges keeps those ends of an unchanged text that touch a change. isCounted says how much it leaves out.
func aroundChanges(text string, first, last, isCounted bool) string {
	head := printers.SkipForward(text, 0, wordContext)
	tail := printers.SkipBackward(text, len(text), wordContext)
	if n := strings.IndexFunc(text[head:], isSeparator); n >= 0 && n < wordContext {
		head += n
	}
	if n := strings.LastIndexFunc(text[:tail], isSeparator); n >= 0 && tail-n < wordContext {
		tail = n
	}
	if first {
		head = 0
	}
	if last {
		tail = len(text)
	}
	if tail-head < wordContext/2 {
		return text
	}
	if isCounted {
		return fmt.Sprintf("%s…(%d characters)…%s", text[:head], utf8.RuneCountInString(text[head:tail]), text[tail:])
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
