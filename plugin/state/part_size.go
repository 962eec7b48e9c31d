package state

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// minPartBytes is the smallest size that the parts of a record shrink to.
const minPartBytes = 16 << 10

// errRetryWithSmallerParts means that a part was refused as too large, and the draft now has smaller ones.
var errRetryWithSmallerParts = errors.New("the parts of the record were made smaller")

// readPartSize limits the parts to the size that an earlier run has noted. It ignores an invalid
// size, since the next refusal finds a new one.
func (d *draft) readPartSize(first *shard) {
	size, err := strconv.Atoi(first.annotation(AnnotationPartSize))
	if err == nil && size >= minPartBytes && size < shardLimit {
		d.partSize = size
		d.limit = size
	}
}

// maxBodiesBytes limits the compressed text in one Secret.
func (d *draft) maxBodiesBytes() int { return cmp.Or(d.partSize, bodiesLimit) }

// shrink lowers the size of the parts after a proxy has refused one of the given size. It returns
// false if the parts can't become smaller.
func (d *draft) shrink(refusedBytes int) bool {
	refusedBytes = min(refusedBytes, d.maxBodiesBytes())
	if refusedBytes <= minPartBytes {
		return false
	}
	d.partSize = max(refusedBytes*2/3, minPartBytes)
	d.limit = d.partSize
	return true
}

// split moves entries from shards above the limit to new shards. Damaged entries stay.
func (d *draft) split() {
	var to *shard
	for _, from := range slices.Clone(d.shards) {
		for _, dataKey := range slices.Sorted(maps.Keys(from.data)) {
			if from.cost <= d.limit {
				break
			}
			value := from.data[dataKey]
			k, hash, err := parseEntry(d.manifest, dataKey, value)
			if err != nil {
				continue
			}
			if to == nil || to.cost+entryCost(dataKey, value) > d.limit {
				to = newShard(d.manifest, len(d.shards))
				d.shards = append(d.shards, to)
			}
			to.put(dataKey, value)
			d.note(place{shard: to.index, dataKey: dataKey, key: k, hash: hash})
			d.moved = true
		}
	}
}

// saveMoved writes the shards that got entries from split, and then their number. Only after that
// may the entries leave their old shards, or a killed run would lose them.
func (s *Session) saveMoved(ctx context.Context) error {
	s.mu.Lock()
	moved := s.draft.moved
	first := s.draft.first()
	added := slice.Filter(s.draft.shards[1:], func(sh *shard) bool { return sh.live == nil })
	first.dirty = true
	s.mu.Unlock()
	if !moved {
		return nil
	}
	for _, sh := range append(added, first) {
		if err := s.saveShard(ctx, sh, ResultRunning); err != nil {
			return err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.draft.moved = false
	return nil
}
