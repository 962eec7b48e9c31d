package state

import "slices"

// Legacy returns the entries whose data key is in the older encoding of the original tool. They are
// read like any other.
func (r *Record) Legacy() []Key { return r.legacy }

// Migrate changes the entries of Legacy to the current encoding and returns their number. Hashes
// and bodies stay. Save writes the change.
func (s *Session) Migrate() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	moved := s.draft.reencode()
	s.hasChanges = s.hasChanges || moved > 0
	return moved
}

// legacy lists the entries with data keys in the older encoding.
func (d *draft) legacy() []Key {
	var out []Key
	for _, places := range d.places {
		for _, p := range places {
			if p.dataKey != p.key.DataKey() {
				out = append(out, p.key)
			}
		}
	}
	slices.SortFunc(out, CompareKeys)
	return out
}

// reencode changes data keys to the current encoding. Each entry stays in its shard. An entry whose
// new data key already exists isn't changed.
func (d *draft) reencode() int {
	moved := 0
	for ref, places := range d.places {
		for i, p := range places {
			dataKey := p.key.DataKey()
			if dataKey == p.dataKey || d.holding(dataKey) != nil {
				continue
			}
			s := d.shards[p.shard]
			value := s.data[p.dataKey]
			s.remove(p.dataKey)
			s.put(dataKey, encodeEntry(p.key, p.hash, value))
			d.places[ref][i].dataKey = dataKey
			moved++
		}
	}
	return moved
}
