package review

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

const (
	// minReplacements is the number of different values from which one replacement of words is said once.
	minReplacements = 4
	// minReplacedBytes keeps a changed digit or letter with its value.
	minReplacedBytes = 3
	maxReplacedBytes = 80
	// maxReplacementRows limits the rows with places.
	maxReplacementRows = 20
)

// replacement turns each old text into a new one, by replacing all occurrences of before.
type replacement struct{ before, after string }

// findReplacement only accepts a part of a value. Two fields that change from false to true have nothing in common.
func (it item) findReplacement() (r replacement, isFound bool) {
	before, after, hasTexts := it.change.Texts()
	if !hasTexts || !it.isShareable || it.brief != nil || it.fields != nil || it.remark.Text != "" || it.isImage() || it.isRisky || it.change.ItemKey != "" {
		return r, false
	}
	oldLine, newLine := findFirstChangedLine(before, after)
	head := findCommonHead([]string{oldLine, newLine})
	if startsWithAlphanumeric(oldLine[len(head):]) || startsWithAlphanumeric(newLine[len(head):]) {
		head = strings.TrimRightFunc(head, isAlphanumeric)
	}
	oldLine = oldLine[len(head):]
	newLine = newLine[len(head):]
	tail := strings.TrimLeftFunc(findCommonTail([]string{oldLine, newLine}), isAlphanumeric)
	r = replacement{strings.TrimSuffix(oldLine, tail), strings.TrimSuffix(newLine, tail)}
	isWords := len(r.before) >= minReplacedBytes && max(len(r.before), len(r.after)) <= maxReplacedBytes && strings.ContainsFunc(r.before, unicode.IsLetter)
	return r, isWords && r.before != before && strings.ReplaceAll(before, r.before, r.after) == after
}

func findFirstChangedLine(before, after string) (oldLine, newLine string) {
	start := strings.LastIndex(findCommonHead([]string{before, after}), "\n") + 1
	oldLine, _, _ = strings.Cut(before[start:], "\n")
	newLine, _, _ = strings.Cut(after[start:], "\n")
	return oldLine, newLine
}

func isAlphanumeric(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }

func startsWithAlphanumeric(text string) bool { return strings.IndexFunc(text, isAlphanumeric) == 0 }

func (r replacement) describe(places int) styled {
	count := piece{Text: fmt.Sprintf(" in %d places", places)}
	if r.after == "" {
		return styled{{Text: "removes "}, {strconv.Quote(r.before), styleOld}, count}
	}
	return slices.Concat(unstyled("replaces "), formatArrow(strconv.Quote(r.before), strconv.Quote(r.after)), styled{count})
}

// takeReplacements removes the items of each frequent replacement from the entries.
func takeReplacements(entries []*entry) (frequent orderedGroups[replacement, occurrence]) {
	values := map[replacement]sets.Set[string]{}
	for _, e := range entries {
		for _, it := range e.items {
			if r, isFound := it.findReplacement(); isFound {
				addToSet(values, r, fmt.Sprint(it.change.Before.V))
			}
		}
	}
	for _, e := range entries {
		e.items = slice.Reject(e.items, func(it item) bool {
			r, isFound := it.findReplacement()
			isFrequent := isFound && len(values[r]) >= minReplacements
			if isFrequent {
				frequent.add(r, occurrence{e, &it})
			}
			return isFrequent
		})
	}
	return frequent
}

// newReplacementBlocks names each field. Objects with the same fields share a row.
func (r restarts) newReplacementBlocks(frequent orderedGroups[replacement, occurrence]) (blocks []*entry) {
	for i, words := range frequent.keys {
		all := frequent.groups[i]
		var labels orderedGroups[*entry, string]
		for _, c := range all {
			labels.add(c.entry, c.item.document+c.item.label.String())
		}
		block := r.newBlock(labels.keys)
		block.attention = attentionMajor
		n := r.newNamer(labels.keys)
		fact, restartRows := r.describe(n, listRestarted(all), labels.keys)
		block.addFact("", fact)
		block.addRow(words.describe(len(all)))
		var byLabels orderedGroups[string, *entry]
		for j, e := range labels.keys {
			byLabels.add(strings.Join(labels.groups[j], ", "), e)
		}
		for j, places := range byLabels.keys {
			if j == maxReplacementRows {
				more := len(slices.Concat(byLabels.groups[j:]...))
				block.addRow(styled{{fmt.Sprintf("and %d more", more), styleNote}, r.hint("lists")})
				break
			}
			block.addRow(append(r.listSome(n, byLabels.groups[j], maxMemberNames), piece{Text: ": " + places}))
		}
		for _, row := range restartRows {
			block.addRow(row)
		}
		blocks = append(blocks, block)
	}
	return blocks
}
