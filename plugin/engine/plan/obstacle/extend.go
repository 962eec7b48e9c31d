package obstacle

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

// Extend adds the facts of a second plan to the obstacles of a first one. next has the obstacles of the same files
// with some flags. The new ones among them don't fail the command.
func Extend(first, next plan.Obstacles, flags []plan.Remedy) plan.Obstacles {
	all := slices.Clone(first)
	remaining := sets.New[plan.EffectObject]()
	for _, o := range next {
		if o.IsOfObject() {
			remaining.Insert(o.Objects...)
		}
	}
	known := sets.New[string]()
	for i, o := range first {
		known.Insert(identify(o))
		isFollower := o.IsOfObject() && len(o.Flags) == 0 && !remaining.HasAny(o.Objects...)
		if isFollower { // it was only refused because of another object
			all[i].Flags = flags
		}
	}
	for _, o := range next.Lasting() {
		if known.Has(identify(o)) {
			continue
		}
		o.CausedBy = flags
		o.Brief = "" // no diff shows it
		o.FailsCommand = false
		all = append(all, o)
	}
	return all
}

// identify ignores the message, which may quote the plan.
func identify(o plan.Obstacle) string { return fmt.Sprint(o.Type, o.Check, o.Objects, o.Flags) }
