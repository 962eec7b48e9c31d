package review

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
)

const (
	// minSharers is the number of objects from which an equal change always gets a block.
	minSharers = 3
	// maxExceptions is the number of objects of a block that may lack one of its changes.
	maxExceptions = 2
	// minAlike is the number of objects from which equal creations, deletions and adoptions get a block.
	minAlike = 4
)

// group says each change once. It is the only place that decides which changes are the same, for all views.
// It moves items from the entries into blocks, and leaves out the entries that have nothing else to say.
func (o layout) group(entries []*entry) []*entry {
	labels := takeVersionLabels(entries)
	successions := takeSuccessions(entries)
	minor := o.takeMinorChanges(entries)
	o.splitTexts(entries)
	shares := o.takeEqualChanges(entries)

	isJoined := map[*entry]bool{}
	for _, s := range successions {
		isJoined[s.deleted] = true
	}
	own := slice.Reject(entries, func(e *entry) bool { return isJoined[e] || e.isRedundant() })
	r := restarts{layout: o, isKnown: map[*entry]bool{}}
	for _, e := range own {
		r.isKnown[e] = true
		e.raiseAttention()
	}
	var blocks []*entry
	for _, s := range shares {
		blocks = append(blocks, r.newSharedBlock(s))
	}
	for _, s := range successions {
		r.describeSuccession(s)
	}
	return slices.Concat(r.newVersionBlock(labels), minor, blocks, o.foldAlike(own))
}

// groupEach shows all changes of each object with that object.
func (o layout) groupEach(entries []*entry) []*entry {
	for _, e := range entries {
		o.group([]*entry{e})
	}
	return entries
}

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
	all := findRepetitions(entries)
	for _, r := range all {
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

// isShorterAsBlock is false for one row of two objects that have entries anyway, since a block takes two more rows.
func (s share) isShorterAsBlock(hasOwnItems map[*entry]bool) bool {
	if len(s.members) != minSharers-1 {
		return len(s.members) >= minSharers
	}
	first := s.changes[0][0].item
	isOneRow := len(s.changes) == 1 && first.hunk == nil && (first.brief != nil || formatInline(first.change, markdownColumns) != nil)
	hasEntry := func(e *entry) bool { return hasOwnItems[e] || e.needsOwnLine() }
	return !isOneRow || !hasEntry(s.members[0]) || !hasEntry(s.members[1])
}

// nest moves the changes of a block into one that has the same objects and few more. So the names appear once, and
// the object that differs stands out.
func nest(shares []*share) []*share {
	bySize := slices.Clone(shares)
	slices.SortStableFunc(bySize, func(a, b *share) int { return len(b.members) - len(a.members) })
	// hosts has the smallest block so far of each object.
	hosts := map[*entry]*share{}
	for _, s := range bySize {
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

func (r restarts) newSharedBlock(s *share) *entry {
	block := r.newBlock(s.members)
	var listed []*entry
	if r.addNames(block, slices.ContainsFunc(s.changes, repetition.hasOwnNames)) {
		listed = s.members
	}
	fact, rows := r.describe(r.newNamer(s.members), listRestarted(slices.Concat(s.changes...)), listed)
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

// raiseAttention ranks an entry by the changes that it shows.
func (e *entry) raiseAttention() {
	if slices.ContainsFunc(e.items, func(it item) bool { return it.isLostField }) {
		e.attention = max(e.attention, attentionLostField)
	}
	isRole := e.listObjects()[0].object.IsRole()
	isMajor := func(it item) bool {
		return it.restartsPods() || it.isImage() || (isRole && it.label.String() == "rules")
	}
	if e.attention == attentionChange && slices.ContainsFunc(e.items, isMajor) {
		e.attention = attentionMajor
	}
}

// foldAlike replaces many creations, deletions or adoptions that have the same line with one block.
func (o layout) foldAlike(entries []*entry) []*entry {
	type line struct {
		op          plan.Op
		kind, facts string
		single      *entry
	}
	var alike orderedGroups[line, *entry]
	for _, e := range entries {
		r := e.object
		key := line{op: r.Op, kind: r.Kind, facts: e.facts.String()}
		switch {
		case len(e.items) > 0 || len(r.HookEvents) > 0 || r.Missing:
			key.single = e
		case r.Op == plan.OpAdopt:
			key.kind = ""
		case r.Op != plan.OpCreate && r.Op != plan.OpDelete:
			key.single = e
		}
		alike.add(key, e)
	}
	blocks := map[*entry]*entry{}
	for _, members := range alike.groups {
		if len(members) < minAlike {
			continue
		}
		block := o.newBlock(members)
		block.facts = members[0].facts
		block.attention = members[0].attention
		o.addNames(block, members[0].object.Op != plan.OpAdopt)
		for _, e := range members {
			blocks[e] = block
		}
	}
	var out []*entry
	for _, e := range entries {
		out = append(out, cmp.Or(blocks[e], e))
	}
	return removeRepeats(out)
}
