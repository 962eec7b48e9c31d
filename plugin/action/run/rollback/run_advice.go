package rollback

import (
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// AdviseUndo returns the rollbacks that undo the last revision of each history, also if its run has succeeded. created
// has the objects that didn't exist before that run.
func (h Histories) AdviseUndo(created map[object.Ref]bool, canJoin func(manifests []string) bool) (advice Advice) {
	var steps []Step
	var names []string
	for _, name := range slices.Sorted(maps.Keys(h)) {
		numbers, err := Timeline(h[name].Revisions).ListDestinations(h[name])
		if err != nil {
			advice.Notes = append(advice.Notes, fmt.Sprintf("Manifest %s has no good revision to return to.", name))
			continue
		}
		to, _ := h[name].Find(numbers[0]) // the timeline has it
		steps = append(steps, Step{Manifest: name, To: to})
		names = append(names, name)
	}
	series := NewSeries(h)
	advice.Commands = series.listSeparateCommands(steps)
	if len(steps) > 1 && canJoin(names) { // only one rollback keeps the order of the manifests
		advice.Commands = []Command{{Manifests: names}}
	}

	added := series.listAdded(steps)
	isAdopted := func(ref object.Ref) bool { return !created[ref] }
	switch {
	case slices.ContainsFunc(added, isAdopted), !series.isSafeToPrune(steps, added):
		spared := series.listSpared(steps, added)
		deleted := slice.Reject(added, sets.New(spared...).Has)
		if len(deleted) > 0 {
			advice.Notes = append(advice.Notes, "A rollback deletes these newer objects: "+wording.List(deleted, maxNames)+".")
		}
		if len(spared) > 0 {
			advice.Notes = append(advice.Notes, "A rollback leaves these newer objects: "+wording.List(spared, maxNames)+".")
		}
	case len(added) > 0:
		advice.Notes = append(advice.Notes, "The rollback deletes what this run has created: "+wording.List(added, maxNames)+".")
		for i, c := range advice.Commands {
			advice.Commands[i].Flags = append(c.Flags, string(plan.Prune))
		}
	}
	return advice
}
