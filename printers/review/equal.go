package review

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// ownName stands for a new value that is the name of each object.
const ownName = "<its own name>"

// changeKey is the same for equal changes. A change is its field and its values. Only images may differ in
// the words that they keep.
type changeKey struct {
	// owner is nil if other objects may share the change.
	owner                *entry
	field, words, remark string
	// single is set for a change that equals no other.
	single  *item
	isRisky bool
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
	key := changeKey{field: it.document + it.label.field(), remark: it.remark.Text, isRisky: it.isRisky}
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
	case it.isImage() && it.hasWords():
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

// tagKey is the key of a change that moves an image to another tag, without its digests.
func (c occurrence) tagKey() (key changeKey, isMove bool) {
	it := *c.item
	if !it.movesWithDigest() || it.change.IsMasked() {
		return key, false
	}
	s := it.splitTags()
	key = newFieldKey(c.entry, it)
	key.words = fmt.Sprintf("tags %q %q", s.before, s.after)
	return key, true
}

// movesWithDigest reports whether an image gets another tag and another digest.
func (it item) movesWithDigest() bool {
	before, after, isMove := it.change.ReadTagMove()
	return isMove && it.hasWords() && before.Digest != "" && after.Digest != "" && before.Digest != after.Digest
}

func (it item) splitTags() stretch {
	before, after, _ := it.change.ReadTagMove()
	return stretch{head: before.Repository + ":", before: before.Tag, after: after.Tag}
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
	repositories := map[changeKey]sets.Set[string]{}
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
			if other, isMove := c.tagKey(); isMove {
				addToSet(repositories, other, c.item.splitTags().head)
			}
		}
	}
	var out orderedGroups[changeKey, occurrence]
	for i, c := range all {
		key := keys[i]
		if other, isOwnName := c.ownNameKey(); isOwnName && counts[other] >= minSharers && counts[other] > counts[key] {
			key = other
		}
		if other, isMove := c.tagKey(); isMove && len(repositories[other]) > 1 {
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
