package state

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// draft is the working copy of a record: the data of its ConfigMaps and an index of the entries
// in them. It uses no cluster.
type draft struct {
	manifest string
	shards   []*shard
	// places has every readable entry. An object can have several: the original tool adds an
	// entry for each API version.
	places map[object.Ref][]place
	// namespaced finds the identities with a namespace by the identity without one. The original
	// tool also records cluster-scoped objects with its default namespace.
	namespaced map[object.Ref][]object.Ref
	// limit is the cost up to which a shard takes new entries.
	limit int
	// partSize is the value of AnnotationPartSize, or 0.
	partSize int
	// moved says that split has added shards which the cluster doesn't count yet.
	moved bool
}

// place is an entry and its position in the record.
type place struct {
	shard   int
	dataKey string
	key     Key
	hash    string
}

// newDraft reads the shards, which are in the order of their index. It also returns the entries
// that can't be read.
func newDraft(manifest string, shards []*shard) (*draft, []DamagedEntry) {
	d := &draft{
		manifest:   manifest,
		shards:     shards,
		limit:      shardLimit,
		places:     map[object.Ref][]place{},
		namespaced: map[object.Ref][]object.Ref{},
	}
	var damaged []DamagedEntry
	for i, s := range shards {
		if i == 0 {
			d.readPartSize(s)
		}
		if s.missing {
			damaged = append(damaged, DamagedEntry{
				ConfigMap: s.name,
				Reason:    "this part of the record is missing, so its entries are lost",
			})
		}
		damaged = append(damaged, d.readEntries(i, s)...)
	}
	return d, damaged
}

// readEntries indexes the entries of one shard in the order of their data keys.
func (d *draft) readEntries(i int, s *shard) []DamagedEntry {
	var damaged []DamagedEntry
	for _, dataKey := range slices.Sorted(maps.Keys(s.data)) {
		if dataKey == metadataKey && i == 0 {
			continue
		}
		k, hash, err := parseEntry(d.manifest, dataKey, s.data[dataKey])
		if err != nil {
			damaged = append(damaged, DamagedEntry{ConfigMap: s.name, DataKey: dataKey, Key: k, Reason: err.Error()})
			continue
		}
		d.note(place{shard: i, dataKey: dataKey, key: k, hash: hash})
	}
	return damaged
}

// note adds an entry to the index. It replaces a copy in another shard, which split moves or a
// killed run has left.
func (d *draft) note(p place) {
	ref := p.key.Ref()
	bare := withoutNamespace(ref)
	if bare != ref && len(d.places[ref]) == 0 {
		d.namespaced[bare] = append(d.namespaced[bare], ref)
	}
	for i, old := range d.places[ref] {
		if old.dataKey == p.dataKey && old.shard != p.shard {
			d.shards[old.shard].remove(old.dataKey)
			d.places[ref][i] = p
			return
		}
	}
	d.places[ref] = append(d.places[ref], p)
}

// find returns every entry of an object.
func (d *draft) find(ref object.Ref) []place {
	found := d.places[ref]
	if ref.Namespace == "" {
		for _, other := range d.namespaced[ref] {
			found = append(found[:len(found):len(found)], d.places[other]...)
		}
	}
	return found
}

func withoutNamespace(ref object.Ref) object.Ref {
	ref.Namespace = ""
	return ref
}

// keys yields the keys of all entries in no order.
func (d *draft) keys() iter.Seq[Key] {
	return func(yield func(Key) bool) {
		for _, places := range d.places {
			for _, p := range places {
				if !yield(p.key) {
					return
				}
			}
		}
	}
}

// entries returns all entries in state key order.
func (d *draft) entries() []Entry {
	type line struct {
		text  string // made once a key, not once a comparison
		place place
	}
	var all []line
	for _, places := range d.places {
		for _, p := range places {
			all = append(all, line{p.key.String(), p})
		}
	}
	slices.SortFunc(all, func(a, b line) int {
		return cmp.Or(cmp.Compare(a.text, b.text), cmp.Compare(a.place.dataKey, b.place.dataKey))
	})
	entries := make([]Entry, 0, len(all))
	for _, e := range all {
		entries = append(entries, Entry{Key: e.place.key, ContentHash: e.place.hash})
	}
	return entries
}

// begin adds an unfinished entry for an object, and reports whether it did. An object that is
// already recorded keeps its entry, even under another API version.
func (d *draft) begin(k Key) bool {
	if len(d.find(k.Ref())) > 0 || d.holding(k.DataKey()) != nil {
		return false
	}
	d.write(d.roomFor(k), k, "")
	return true
}

// finish records a successful apply. The entry replaces all others of the same object, in the
// shard of the first of them. It returns the entry's key, see keptNamespace.
func (d *draft) finish(k Key, hash string) Key {
	found := d.find(k.Ref())
	k = keptNamespace(k, found)
	var s *shard
	for _, p := range found {
		if s == nil {
			s = d.shards[p.shard]
		}
		if p.dataKey != k.DataKey() || d.shards[p.shard] != s {
			d.shards[p.shard].remove(p.dataKey)
		}
		delete(d.places, p.key.Ref())
	}
	if s == nil {
		s = d.holding(k.DataKey()) // a damaged entry of this object, repaired by this apply
	}
	if s == nil {
		s = d.roomFor(k)
	}
	d.write(s, k, hash)
	return k
}

// keptNamespace returns the key of a cluster-scoped object with the namespace that the original
// tool has recorded for it. Without it, the original tool would consider the object removed and
// delete it.
func keptNamespace(k Key, found []place) Key {
	for _, p := range found {
		if k.Namespace == "" && p.key.Namespace != "" {
			k.Namespace = p.key.Namespace
		}
	}
	return k
}

// drop removes one entry, and reports whether there was one.
func (d *draft) drop(k Key) bool {
	ref := k.Ref()
	found := false
	d.places[ref] = slices.DeleteFunc(d.places[ref], func(p place) bool {
		if p.key != k {
			return false
		}
		d.shards[p.shard].remove(p.dataKey)
		found = true
		return true
	})
	if len(d.places[ref]) == 0 {
		delete(d.places, ref)
	}
	return found
}

// dropDamaged removes an entry that can't be read, or accepts the loss of a complete ConfigMap. It
// refuses a readable entry, which drop removes.
func (d *draft) dropDamaged(damaged DamagedEntry) error {
	for i, s := range d.shards {
		if s.name == damaged.ConfigMap && s.missing && damaged.DataKey == "" {
			s.missing = false
			s.dirty = true
			return nil
		}
		value, ok := s.data[damaged.DataKey]
		if s.name != damaged.ConfigMap || !ok {
			continue
		}
		_, _, err := parseEntry(d.manifest, damaged.DataKey, value)
		if err == nil || (damaged.DataKey == metadataKey && i == 0) {
			return fmt.Errorf("ConfigMap %s/%s, key %s: this entry is not damaged",
				damaged.RecordNamespace, damaged.ConfigMap, damaged.DataKey)
		}
		s.remove(damaged.DataKey)
		return nil
	}
	return fmt.Errorf("ConfigMap %s/%s has no key %s", damaged.RecordNamespace, damaged.ConfigMap, damaged.DataKey)
}

// write adds a readable entry to a shard.
func (d *draft) write(s *shard, k Key, hash string) {
	dataKey := k.DataKey()
	s.put(dataKey, encodeEntry(k, hash, s.data[dataKey]))
	d.note(place{shard: s.index, dataKey: dataKey, key: k, hash: hash})
}

// holding returns the shard that has a data key, even if its value can't be read.
func (d *draft) holding(dataKey string) *shard {
	for _, s := range d.shards {
		if _, ok := s.data[dataKey]; ok {
			return s
		}
	}
	return nil
}

// roomFor returns the first shard with room for a new entry. It adds a shard if no shard has room.
func (d *draft) roomFor(k Key) *shard {
	cost := entryCost(k.DataKey(), encodeEntry(k, "", ""))
	for _, s := range d.shards {
		if !s.missing && s.cost+cost <= d.limit {
			return s
		}
	}
	s := newShard(d.manifest, len(d.shards))
	d.shards = append(d.shards, s)
	return s
}

// merge adds the entries of a ConfigMap that was found instead of a new shard.
func (d *draft) merge(into *shard, found *shard) {
	for dataKey, value := range found.data {
		if _, ours := into.data[dataKey]; ours {
			continue
		}
		k, hash, err := parseEntry(d.manifest, dataKey, value)
		if err == nil && len(d.find(k.Ref())) > 0 {
			continue // the record has this object already
		}
		into.put(dataKey, value)
		if err == nil {
			d.note(place{shard: into.index, dataKey: dataKey, key: k, hash: hash})
		}
	}
	into.live = found.live
	into.dirty = true
}

// first returns the shard whose metadata describes the complete record.
func (d *draft) first() *shard {
	if len(d.shards) == 0 {
		d.shards = append(d.shards, newShard(d.manifest, 0))
	}
	return d.shards[0]
}

// count is the number of ConfigMaps that a reader has to expect. It excludes those that aren't in
// the cluster yet, since they would look lost.
func (d *draft) count() int {
	count := 1
	for _, s := range d.shards {
		if s.live != nil || s.missing {
			count = max(count, s.index+1)
		}
	}
	return count
}

// empty reports whether there is no entry at all, readable or not.
func (d *draft) empty() bool {
	for i, s := range d.shards {
		for dataKey := range s.data {
			if i > 0 || dataKey != metadataKey {
				return false
			}
		}
		if s.missing {
			return false
		}
	}
	return true
}

// dirty reports whether a shard has to be written.
func (d *draft) dirty() bool {
	return slices.ContainsFunc(d.shards, func(s *shard) bool { return s.dirty })
}
