package review

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

const (
	// ownName stands for a new value that is the name of each object.
	ownName = "<its own name>"
	// maxLineNumbers limits the lines that a repeated edit lists.
	maxLineNumbers = 6
)

// changeKey is the same for equal changes. A change is its field and the words that change.
type changeKey struct {
	// owner is nil if other objects may share the change.
	owner                *entry
	field, words, remark string
	// single is set for a change that equals no other.
	single *item
}

// occurrence is an item of an entry.
type occurrence struct {
	entry *entry
	item  *item
}

// repetition has the occurrences of one change, in the order of the plan.
type repetition []occurrence

// newFieldKey returns a key without the words.
func newFieldKey(e *entry, it item) changeKey {
	key := changeKey{field: it.label.field(), remark: it.remark.Text}
	if !it.isShareable {
		key.owner = e
	}
	return key
}

func (c occurrence) key() changeKey {
	it := *c.item
	key := newFieldKey(c.entry, it)
	switch {
	case it.hunk != nil && !isMasked(it.hunk.rows):
		key.words = it.hunk.id
	case it.hunk != nil, it.change.IsMasked(), !it.isField() && !it.isShareable:
		key.single = c.item
	case it.change.IsChecksum() && it.brief != nil:
		key.words = it.brief.String()
	case it.hasWords():
		s := it.splitWords()
		key.words = fmt.Sprintf("words %t %q %q", s.head+s.tail == "", s.before, s.after)
	default:
		key.words = printers.CompactJSON([]any{it.brief.String(), it.change.Before, it.change.After})
	}
	return key
}

// ownNameKey is the key of a change that sets a field to the name of its object.
func (c occurrence) ownNameKey() (key changeKey, isOwnName bool) {
	it := *c.item
	if !it.isShareable || it.brief != nil || it.hunk != nil || it.change.After.V != c.entry.object.Name {
		return key, false
	}
	key = newFieldKey(c.entry, it)
	key.words = ownName + printers.CompactJSON(it.change.Before)
	return key, true
}

// hasWords reports whether the item changes one line of text into another.
func (it item) hasWords() bool {
	_, _, hasTexts := it.change.Texts()
	return hasTexts && it.brief == nil && !it.asLines
}

func (it item) splitWords() stretch {
	before, after, _ := it.change.Texts()
	return splitChange(before, after)
}

// findRepetitions returns each change once, in the order of their first occurrences.
func findRepetitions(entries []*entry) []repetition {
	var all []occurrence
	var keys []changeKey
	counts := map[changeKey]int{}
	for _, e := range entries {
		for i := range e.items {
			c := occurrence{e, &e.items[i]}
			key := c.key()
			all = append(all, c)
			keys = append(keys, key)
			counts[key]++
			if other, isOwnName := c.ownNameKey(); isOwnName {
				counts[other]++
			}
		}
	}
	var out orderedGroups[changeKey, occurrence]
	for i, c := range all {
		key := keys[i]
		if other, isOwnName := c.ownNameKey(); isOwnName && counts[other] >= minSharers && counts[other] > counts[key] {
			key = other
		}
		out.add(key, c)
	}
	repetitions := make([]repetition, len(out.groups))
	for i, group := range out.groups {
		repetitions[i] = group
	}
	return repetitions
}

func (r repetition) listEntries() []*entry {
	var entries []*entry
	for _, c := range r {
		entries = append(entries, c.entry)
	}
	return slices.Compact(entries)
}

// merge returns one item for all occurrences. members are the objects of the entry that shows it.
func (o layout) merge(r repetition, members []*entry) item {
	it := *r[0].item
	if len(r) == 1 {
		return it.withPosition()
	}
	places := r.findPlaces()
	it.label = places.label
	it.where = o.describePlaces(places, members)
	it.hasExceptions = len(places.entries) < len(members)
	isCounted := len(r) > places.count()
	switch {
	case it.hunk != nil:
		isCounted = r.mergeHunks(&it, places) && isCounted
	case it.brief == nil && r.hasSeveralValues():
		it.brief = r.describeAlternatives()
	case r.hasSeveralPositions():
		it.addRemark("inserted at different positions")
	default:
		it = it.withPosition()
	}
	if isCounted && it.isField() {
		it.addRemark(fmt.Sprintf("the same change in %d places", len(r)))
	}
	return it
}

// withPosition says where a new item stands, since the order of routes and rules matters.
func (it item) withPosition() item {
	if it.change.Position > 0 {
		it.addRemark(fmt.Sprint("inserted as item ", it.change.Position))
	}
	return it
}

func (r repetition) hasSeveralPositions() bool {
	first := r[0].item.change.Position
	return slices.ContainsFunc(r, func(c occurrence) bool { return c.item.change.Position != first })
}

// mergeHunks lists the lines of the occurrences if they are few. Otherwise it reports that they need a count.
func (r repetition) mergeHunks(it *item, places places) (needsCount bool) {
	merged := hunk{rows: it.hunk.rows}
	first := joinRows(merged.rows)
	isExample := false
	for _, c := range r {
		merged.lines = append(merged.lines, c.item.hunk.lines...)
		isExample = isExample || joinRows(c.item.hunk.rows) != first
	}
	merged.lines = removeRepeats(merged.lines)
	needsCount = len(merged.lines) > maxLineNumbers || (len(merged.lines) > 1 && places.count() > 1)
	if needsCount {
		merged.lines = nil
	}
	it.hunk = &merged
	if isExample {
		it.addRemark(fmt.Sprintf("the same words change in %d lines, such as", len(r)))
	}
	return needsCount && !isExample
}

func (r repetition) hasSeveralValues() bool {
	first, isText := r[0].item.change.After.V.(string)
	return isText && slices.ContainsFunc(r, func(c occurrence) bool { return c.item.change.After.V != first })
}

// hasOwnNames reports whether the values differ, and each is the name of its object.
func (r repetition) hasOwnNames() bool {
	first, _ := r[0].ownNameKey()
	isOther := func(c occurrence) bool {
		key, isOwnName := c.ownNameKey()
		return !isOwnName || key != first
	}
	return r.hasSeveralValues() && !slices.ContainsFunc(r, isOther)
}

// describeAlternatives shows the same change in different values, such as one new tag of several repositories.
func (r repetition) describeAlternatives() styled {
	first := r[0].item
	if r.hasOwnNames() && first.change.Before.OK {
		return formatArrow(limitLength(formatValue(first.change.Before)), ownName)
	}
	if r.hasOwnNames() {
		return as(styleNew, "+ "+ownName)
	}
	var heads, tails []string
	for _, c := range r {
		s := c.item.splitWords()
		heads = append(heads, printers.CleanCell(s.head))
		tails = append(tails, printers.CleanCell(s.tail))
	}
	s := first.splitWords()
	texts := wording.ShortenHashes(joinAlternatives(heads), quoteUnclear(s.before, ""), quoteUnclear(s.after, ""), joinAlternatives(tails))
	change := formatArrow(limitLength(texts[1]), limitLength(texts[2]))
	if strings.Join(tails, "") == "" {
		return append(unstyled(texts[0]), change...)
	}
	return slices.Concat(unstyled(texts[0]+"["), change, unstyled("]"+texts[3]))
}
