package review

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

// minAlike is the number of objects from which equal creations, deletions, adoptions and changes of Secrets get a block.
const minAlike = 4

// foldAlike replaces many creations, deletions, adoptions or changed Secrets that have the same rows with one block.
func (o layout) foldAlike(entries []*entry) []*entry {
	type line struct {
		op                plan.Op
		kind, facts, spec string
		single            *entry
	}
	var alike orderedGroups[line, *entry]
	for _, e := range entries {
		r := e.object
		spec, hasOnlySpec := e.identifySpec()
		key := line{op: r.Op, kind: r.Kind, facts: e.facts.String(), spec: spec}
		switch {
		case e.isPlainSecretChange():
			key.spec = joinLines(layout{}.itemLines(e.items))
		case !hasOnlySpec || len(r.HookEvents) > 0 || r.Missing:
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
		if members[0].object.Op == plan.OpAdopt { // their names change no decision
			block.facts = append(slices.Clip(block.facts), o.hint("lists"))
		} else {
			o.addNames(block, len(members))
		}
		block.items = append(block.items, members[0].items...)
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

// isPlainSecretChange reports whether the files change a Secret that nobody else has changed. Its rows don't say
// whether two hidden values are equal.
func (e *entry) isPlainSecretChange() bool {
	r := e.object
	return r.Kind == kinds.Secret.Kind && r.APIVersion == "v1" && !e.needsOwnLine() && e.attention == attentionChange
}

func joinLines(lines []styled) string {
	var text strings.Builder
	for _, line := range lines {
		text.WriteString(line.String() + "\n")
	}
	return text.String()
}
