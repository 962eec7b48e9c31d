package review

import (
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

const (
	// minSharers is the number of objects from which an equal change always gets a block.
	minSharers = 3
	// maxRepeatedRows take no more room twice than once in a block, with its title, its names and its empty line.
	maxRepeatedRows = 3
	// maxExceptions is the number of objects of a block that may lack one of its changes.
	maxExceptions = 2
)

// share has the changes of one block.
type share struct {
	members []*entry
	changes []repetition
}

// takeEqualChanges returns the changes that get a block. The others stay in their entries, each of them once.
func (o layout) takeEqualChanges(entries []*entry) []*share {
	positions := map[*entry]int{}
	for i, e := range entries {
		positions[e] = i
	}
	var byMembers orderedGroups[string, repetition]
	hasOwnItems := map[*entry]bool{}
	for _, r := range findRepetitions(entries) {
		var id []byte
		members := r.listEntries()
		for _, e := range members {
			id = fmt.Append(id, positions[e], " ")
		}
		byMembers.add(string(id), r)
		hasOwnItems[members[0]] = hasOwnItems[members[0]] || len(members) == 1
	}
	var shares []*share
	staying := map[*item]repetition{}
	for _, changes := range byMembers.groups {
		s := &share{members: changes[0].listEntries(), changes: changes}
		if s.isShorterAsBlock(hasOwnItems) {
			shares = append(shares, s)
			continue
		}
		for _, r := range changes {
			for _, e := range s.members {
				own := slice.Filter(r, func(c occurrence) bool { return c.entry == e })
				staying[own[0].item] = own
			}
		}
	}
	for _, e := range entries {
		var items []item
		for i := range e.items {
			if r := staying[&e.items[i]]; r != nil {
				items = append(items, o.merge(r, []*entry{e}))
			}
		}
		e.items = sortBySection(items)
	}
	return nest(shares)
}

// isShorterAsBlock is false for a few rows of two objects that have entries anyway. An object's changes then stand together.
func (s share) isShorterAsBlock(hasOwnItems map[*entry]bool) bool {
	if len(s.members) != minSharers-1 {
		return len(s.members) >= minSharers
	}
	isLong := func(r repetition) bool {
		first := r[0].item
		return first.hunk != nil || (first.brief == nil && formatInline(first.change, markdownColumns) == nil)
	}
	isShort := len(s.changes) <= maxRepeatedRows && !slices.ContainsFunc(s.changes, isLong)
	hasEntry := func(e *entry) bool { return hasOwnItems[e] || e.needsOwnLine() }
	return !isShort || !hasEntry(s.members[0]) || !hasEntry(s.members[1])
}

// nest moves the changes of a block into one that has the same objects and few more. So the names appear once, and
// the object that differs stands out.
func nest(shares []*share) []*share {
	// hosts has the smallest block so far of each object.
	hosts := map[*entry]*share{}
	for _, s := range sortLargestFirst(shares) {
		host := hosts[s.members[0]]
		if host != nil && host.canHold(s) {
			host.changes = append(host.changes, s.changes...)
			s.changes = nil
			continue
		}
		for _, e := range s.members {
			hosts[e] = s
		}
	}
	return slice.Reject(shares, func(s *share) bool { return s.changes == nil })
}

func (s share) canHold(other *share) bool {
	exceptions := len(s.members) - len(other.members)
	return exceptions <= maxExceptions && exceptions < len(other.members) && len(subtract(other.members, s.members)) == 0
}

// newSharedBlocks keeps the order of the shares. The largest block of a workload tells its restart.
func (r restarts) newSharedBlocks(shares []*share) []*entry {
	byShare := map[*share]*entry{}
	for _, s := range sortLargestFirst(shares) {
		byShare[s] = r.newSharedBlock(s)
	}
	var blocks []*entry
	for _, s := range shares {
		blocks = append(blocks, byShare[s])
	}
	return blocks
}

func sortLargestFirst(shares []*share) []*share {
	return slices.SortedStableFunc(slices.Values(shares), func(a, b *share) int { return len(b.members) - len(a.members) })
}

func (r restarts) newSharedBlock(s *share) *entry {
	block := r.newBlock(s.members)
	restarted := listRestarted(slices.Concat(s.changes...))
	restartsAll := len(restarted) == len(s.members)
	minNames := sampleNames
	switch {
	case slices.ContainsFunc(s.changes, repetition.hasOwnNames):
		minNames = len(s.members)
	case restartsAll:
		minNames = maxRestartNames
	}
	isComplete := r.addNames(block, minNames)
	var listed []*entry
	if isComplete || restartsAll {
		listed = s.members
	}
	fact, rows := r.describe(r.newNamer(s.members), restarted, listed)
	block.addFact("", fact)
	for _, row := range rows {
		block.addRow(row)
	}
	var items []item
	for _, change := range s.changes {
		items = append(items, r.merge(change, s.members))
	}
	block.items = append(block.items, sortBySection(items)...)
	if !slices.ContainsFunc(items, item.isField) {
		block.title = as(styleName, "Note on"+block.title[1].Text)
	}
	block.attention = attentionChange
	block.raiseAttention()
	return block
}
