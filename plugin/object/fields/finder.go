package fields

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// maxScannedItems is the length up to which a list is searched without an index.
const maxScannedItems = 16

// Finder looks up many paths in the same bodies. It indexes each long list once, so a lookup
// doesn't depend on the length of the list. The bodies must not change meanwhile. The zero value is
// ready to use, but not concurrently.
type Finder struct{ lists map[listID]*listIndex }

// listID identifies a list by its memory, together with the key fields of a path element.
type listID struct {
	first  *any
	length int
	keys   string
}

// listIndex has the positions of the items by their keys.
type listIndex struct {
	positions map[string][]int
	// missing has each combination of keys that an item lacks, with one bit for each key.
	missing []uint
}

// Lookup is like the function Lookup.
func (f *Finder) Lookup(body map[string]any, p fieldpath.Path) Value {
	at := Map(body)
	for _, e := range p {
		at, _ = f.step(at, e)
		if !at.OK {
			return Value{}
		}
	}
	return at
}

// Locate returns the longest part of a path that the body has, with positions for items of lists.
func (f *Finder) Locate(body map[string]any, p fieldpath.Path) object.Path {
	var out object.Path
	at := Map(body)
	for _, e := range p {
		var position int
		at, position = f.step(at, e)
		switch {
		case !at.OK:
			return out
		case e.FieldName != nil:
			out = append(out, *e.FieldName)
		default:
			out = append(out, strconv.Itoa(position))
		}
	}
	return out
}

// Step is like the function Step.
func (f *Finder) Step(at Value, e fieldpath.PathElement) Value {
	child, _ := f.step(at, e)
	return child
}

func (f *Finder) step(at Value, e fieldpath.PathElement) (child Value, position int) {
	list, isList := at.V.([]any)
	if !isList {
		return Step(at, e), -1
	}
	position = f.IndexOf(list, e)
	if position < 0 {
		return Value{}, -1
	}
	return Some(list[position]), position
}

// IndexOf is like the function IndexOf.
func (f *Finder) IndexOf(list []any, e fieldpath.PathElement) int {
	if len(list) <= maxScannedItems || (e.Key == nil && e.Value == nil) {
		return IndexOf(list, e)
	}
	names, values := splitKeys(e)
	index := f.index(list, names)
	var candidates []int
	for _, missing := range index.missing {
		candidates = append(candidates, index.positions[joinKeys(values, missing)]...)
	}
	slices.Sort(candidates)
	items := make([]any, len(candidates))
	for i, position := range candidates {
		items[i] = list[position]
	}
	i := IndexOf(items, e)
	if i >= 0 {
		return candidates[i]
	}
	return -1
}

func (f *Finder) index(list []any, names []string) *listIndex {
	id := listID{&list[0], len(list), strings.Join(names, "\x00")}
	if index := f.lists[id]; index != nil {
		return index
	}
	index := &listIndex{positions: make(map[string][]int, len(list))}
	for i, item := range list {
		values, missing := readKeys(item, names)
		text := joinKeys(values, missing)
		index.positions[text] = append(index.positions[text], i)
		if !slices.Contains(index.missing, missing) {
			index.missing = append(index.missing, missing)
		}
	}
	if f.lists == nil {
		f.lists = map[listID]*listIndex{}
	}
	f.lists[id] = index
	return index
}

// splitKeys returns the keys of a path element. An item of a set has one value and no names.
func splitKeys(e fieldpath.PathElement) (names []string, values []any) {
	if e.Value != nil {
		return nil, []any{(*e.Value).Unstructured()}
	}
	for _, key := range *e.Key {
		names = append(names, key.Name)
		values = append(values, key.Value.Unstructured())
	}
	return names, values
}

func readKeys(item any, names []string) (values []any, missing uint) {
	if names == nil {
		return []any{item}, 0
	}
	m, _ := item.(map[string]any)
	for i, name := range names {
		value, ok := m[name]
		values = append(values, value)
		if !ok {
			missing |= 1 << i
		}
	}
	return values, missing
}

// joinKeys returns the same text for equal keys. Different keys may have the same text too.
func joinKeys(values []any, missing uint) string {
	text := strconv.AppendUint(nil, uint64(missing), 10)
	for i, value := range values {
		if missing&(1<<i) == 0 {
			text = fmt.Append(append(text, 0), plain(value))
		}
	}
	return string(text)
}
