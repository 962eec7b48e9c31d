package verdict

import (
	"cmp"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// compareActs returns the acts of a save without the values that hooks have only set again, since each save
// resets them. It also sorts the acts of the apply, whose writes run in parallel.
//
// values has the ActSet of each value that hooks have set by now. A save that isn't ready keeps
// the earlier values, because their hooks may not have run.
func compareActs(acts, earlierValues []report.Act, isReady bool) (changes, values []report.Act) {
	ofHooks := slice.Filter(acts, isOfHook)
	changes = slice.Reject(acts, isOfHook)
	slices.SortStableFunc(changes, func(a, b report.Act) int { return cmp.Compare(a.Target, b.Target) })
	for _, act := range ofHooks {
		isSame := func(old report.Act) bool { return act.Replaces(old) && act.Digest == old.Digest }
		if !slices.ContainsFunc(earlierValues, isSame) {
			changes = append(changes, act)
		}
	}
	values = slice.Filter(ofHooks, isSet)
	for _, old := range earlierValues {
		setsAgain := func(a report.Act) bool { return isSet(a) && a.Target == old.Target }
		switch {
		case slices.ContainsFunc(ofHooks, setsAgain):
		case isReady:
			changes = append(changes, report.Act{Hook: old.Hook, Verb: report.ActDropped, Target: old.Target})
		default:
			values = append(values, old)
		}
	}
	return changes, values
}

func isSet(a report.Act) bool { return a.Verb == report.ActSet }

func isOfHook(a report.Act) bool { return a.Hook != "" }
