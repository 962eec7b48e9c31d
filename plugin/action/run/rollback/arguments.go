package rollback

import (
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// argumentList is one version of a list without names, such as the arguments of a container. In a recorded version, the
// outlines tell the flags of hashed items.
type argumentList struct {
	items    []any
	at       object.Path
	outlines mask.Outlines
}

// readOutline returns the text of an item with a mark in place of each password, or "" if it is wholly unknown.
func (l argumentList) readOutline(i int) string {
	text, _ := l.items[i].(string)
	if !mask.IsKeyed(text) {
		return text
	}
	path := append(slices.Clip(l.at), strconv.Itoa(i))
	for _, o := range l.outlines {
		if slices.Equal(o.Path, path) {
			return o.Text
		}
	}
	return ""
}

// findFlag returns the flag for the value in an item, or "".
func (l argumentList) findFlag(i int) string {
	if flag, _, hasValue := strings.Cut(l.readOutline(i), "="); hasValue && isFlag(flag) {
		return flag + "="
	}
	if i > 0 && isFlag(l.readOutline(i-1)) && !isFlag(l.readOutline(i)) {
		return l.readOutline(i - 1)
	}
	return ""
}

func isFlag(text string) bool {
	return strings.HasPrefix(text, "-") && !strings.ContainsAny(text, "= \n")
}

// findLive returns today's value for a hashed item, or nil if its place is unclear. A position is never enough.
func (l argumentList) findLive(i int, recorded any, live any) any {
	other, _ := live.([]any)
	now := argumentList{items: other}
	flag := l.findFlag(i)
	outline := l.readOutline(i)
	var matches []any
	for j, item := range other {
		text, isText := item.(string)
		switch {
		case !isText:
		case outline == "": // a rule hides it wholly, so it must be the only hidden item of its kind in both lists
			hasSamePlace := (flag != "" && now.findFlag(j) == flag) || (flag == "" && j == i)
			if !slices.Contains(l.items, item) && wasHashed(recorded, other, j) && hasSamePlace {
				matches = append(matches, item)
			}
		case flag != "" && now.findFlag(j) == flag, flag == "" && fitsOutline(text, outline):
			matches = append(matches, item)
		}
	}
	if len(matches) != 1 || l.countAlike(i) != 1 || (outline == "" && flag == "" && countHashes(recorded) != 1) {
		return nil
	}
	return matches[0]
}

// countAlike counts the hashed items that can't be told from one, that one included.
func (l argumentList) countAlike(i int) (count int) {
	for j, item := range l.items {
		if mask.IsKeyed(item) && l.findFlag(j) == l.findFlag(i) && (l.findFlag(i) != "" || l.readOutline(j) == l.readOutline(i)) {
			count++
		}
	}
	return count
}

func countHashes(list any) int {
	items, _ := list.([]any)
	return len(slice.Filter(items, mask.IsKeyed))
}

// wasHashed reports whether the record has a hash for an item of the live list that was applied from it.
func wasHashed(recorded any, live []any, i int) bool {
	items, _ := recorded.([]any)
	return len(items) == len(live) && mask.IsKeyed(items[i])
}

// fitsOutline reports whether a text only differs from an outline in its passwords.
func fitsOutline(text, outline string) bool {
	parts := strings.Split(outline, mask.Hidden)
	first := parts[0]
	last := parts[len(parts)-1]
	return first+last != "" && strings.HasPrefix(text, first) && strings.HasSuffix(text[len(first):], last)
}
