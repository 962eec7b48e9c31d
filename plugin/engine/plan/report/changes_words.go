package report

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// A command line is compared word by word, since only its program knows which flags take a value. The flag before a word
// is only the label of that word.

var flagPattern = regexp.MustCompile(`^--?[A-Za-z][\w.-]*(=|$)`)

// labelWords finds the flags of a list, and gives each word after a flag its label.
func labelWords(items []*listItem) {
	var open *listItem // the previous word, if it is a flag without an equals sign
	seen := map[string]int{}
	for _, item := range items {
		word, isText := item.value.(string)
		flag := open
		open = nil
		switch {
		case flagPattern.MatchString(word):
			item.readFlag(word)
			seen[item.name]++
			item.label = numberRepeat(item.name, seen[item.name])
			if !item.flagValue.OK {
				open = item
			}
		case isText && flag != nil:
			item.flag = flag
			item.name = "after " + flag.name
			item.step.Title = flag.label
		}
	}
}

func (item *listItem) readFlag(word string) {
	name, value, hasValue := strings.Cut(word, "=")
	item.name = name
	item.step.IsFlag = true
	item.flagValue = fields.Value{V: value, OK: hasValue}
}

// numberRepeat tells the items with the same name apart. n counts from 1.
func numberRepeat(name string, n int) string {
	if name == "" || n == 1 {
		return name
	}
	return fmt.Sprintf("%s #%d", name, n)
}

// identify returns a text that is the same for equal items with the same label.
func (item *listItem) identify() string {
	if item.flag == nil {
		return item.text
	}
	return item.flag.text + item.text
}

// pairRelabelled pairs the equal words of a changed stretch, which now follow another flag.
func pairRelabelled(before, after []*listItem) {
	isPlain := func(item *listItem) bool { return item.partner == nil && !item.step.IsFlag && asMap(item.value) == nil }
	pairUnchanged(slice.Filter(before, isPlain), slice.Filter(after, isPlain), (*listItem).readText)
}

// identifyChanged returns a text that is the same for two versions of an item, or "".
func (item *listItem) identifyChanged() string {
	if item.hasUnpairedFlag() {
		return ""
	}
	return item.name
}

func (item *listItem) hasUnpairedFlag() bool { return item.flag != nil && item.flag.partner == nil }

func (item *listItem) isPartOfFlag() bool { return item.step.IsFlag || item.flag != nil }

// identifyMoved returns "" for a word whose flag is added or removed too. An equal word elsewhere is a coincidence.
func (item *listItem) identifyMoved() string {
	if item.hasUnpairedFlag() {
		return ""
	}
	return item.text
}

// readUnpaired returns the value of an added or removed item, and the number of its items. A flag shares one change
// with the word after it, if both are unpaired. An item that has nothing but its key shows that.
func readUnpaired(items []*listItem) (value fields.Value, count int) {
	switch first := items[0]; {
	case len(items) > 1 && items[1].flag == first && items[1].partner == nil:
		return fields.Some([]any{first.value, items[1].value}), 2
	case first.key != nil && len(asMap(first.value)) == 0:
		return fields.Some(first.key), 1
	default:
		return fields.Some(first.value), 1
	}
}
