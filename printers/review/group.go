package review

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// group says each change once. It is the only place that decides which changes are the same, for all views.
// It moves items from the entries into blocks, and leaves out the entries that have nothing else to say.
func (o layout) group(entries []*entry) []*entry {
	labels := takeVersionLabels(entries)
	successions := takeSuccessions(entries)
	minor := o.takeMinorChanges(entries)
	var replacements orderedGroups[replacement, occurrence]
	if !o.isFullView {
		replacements = takeReplacements(entries)
	}
	o.splitTexts(entries)
	shares := o.takeEqualChanges(entries)

	isJoined := joinRenamed(entries)
	for _, s := range successions {
		isJoined[s.deleted] = true
	}
	own := slice.Reject(entries, func(e *entry) bool { return isJoined[e] || e.isRedundant() })
	// The first of these steps that has a workload tells its restart.
	r := restarts{layout: o, isKnown: map[*entry]bool{}}
	blocks := slices.Concat(r.newReplacementBlocks(replacements), r.newSharedBlocks(shares))
	for _, e := range own {
		r.keepInOwnLine(e)
		e.raiseAttention()
	}
	for _, s := range successions {
		r.describeSuccession(s)
	}
	return slices.Concat(r.newVersionBlock(labels), joinMinorChanges(minor, blocks), o.foldAlike(own))
}

// groupEach shows all changes of each object with that object.
func (o layout) groupEach(entries []*entry) []*entry {
	for _, e := range entries {
		o.group([]*entry{e})
	}
	return entries
}

// raiseAttention ranks an entry by the changes that it shows.
func (e *entry) raiseAttention() {
	if slices.ContainsFunc(e.items, func(it item) bool { return it.isLostField }) {
		e.attention = max(e.attention, attentionLostField)
	}
	if slices.ContainsFunc(e.items, func(it item) bool { return it.isRisky }) {
		e.attention = max(e.attention, attentionRisk)
	}
	isRole := e.listObjects()[0].object.IsRole()
	isMajor := func(it item) bool {
		return it.restartsPods() || it.isImage() || (isRole && it.label.String() == "rules")
	}
	if e.attention == attentionChange && slices.ContainsFunc(e.items, isMajor) {
		e.attention = attentionMajor
	}
}
