package verdict

import (
	"cmp"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
)

// compareActs relates the acts of a save to those of the previous one. Each save resets the values, so hooks
// set most of them again. It also sorts the acts of the apply, whose writes run in parallel.
func compareActs(acts, previous []report.Act, isReady bool) []report.Act {
	isSet := func(a report.Act) bool { return a.Verb == report.ActSet }
	isOfHook := func(a report.Act) bool { return a.Hook != "" }
	oldValues := slice.Filter(previous, isSet)
	ofHooks := slice.Filter(acts, isOfHook)
	for i, act := range ofHooks {
		isSame := func(old report.Act) bool { return act.Replaces(old) && act.Content == old.Content }
		isComparable := !mask.HasPlaceholder(act.Content) // a new password looks like the previous one
		ofHooks[i].IsRepeated = isComparable && slices.ContainsFunc(oldValues, isSame)
	}
	for _, old := range oldValues {
		setsAgain := func(a report.Act) bool { return isSet(a) && a.Target == old.Target }
		if isReady && !slices.ContainsFunc(ofHooks, setsAgain) {
			ofHooks = append(ofHooks, report.Act{Hook: old.Hook, Verb: report.ActDropped, Target: old.Target})
		}
	}
	ofApply := slice.Reject(acts, isOfHook)
	slices.SortStableFunc(ofApply, func(a, b report.Act) int { return cmp.Compare(a.Target, b.Target) })
	return append(ofApply, ofHooks...)
}
