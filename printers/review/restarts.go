package review

import (
	"cmp"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// maxRestartNames is the number of restarting workloads that a block names.
const maxRestartNames = 12

func (it item) restartsPods() bool { return it.change.Difference.RestartsPods }

// describeRestart returns a part of a heading. restart is zero if the plan has no such effect.
func describeRestart(restart plan.Finding) string {
	switch {
	case !restart.IsRecreate:
		return cmp.Or(printers.CleanCell(restart.Predicate), "restarts Pods")
	case restart.RestartedPods == 0:
		return "stops its Pods first (Recreate)"
	}
	return "stops " + wording.Count(restart.RestartedPods, "Pod") + " first (Recreate)"
}

// countPods returns a text such as "9 Pods". If a number is unknown, the pronoun takes its place.
func countPods(workloads []*entry, pronoun string) string {
	if slices.ContainsFunc(workloads, lacksPodCount) {
		return pronoun + " Pods"
	}
	sum := 0
	for _, e := range workloads {
		sum += e.restart.RestartedPods
	}
	return wording.Count(sum, "Pod")
}

func lacksPodCount(e *entry) bool { return e.restart.RestartedPods == 0 }

// restarts names the restarting workloads of blocks.
type restarts struct {
	layout
	// isKnown has the workloads whose restart the view already shows.
	isKnown map[*entry]bool
}

// keepInOwnLine leaves the restart in the first line of an entry, unless a block has told it.
func (r restarts) keepInOwnLine(e *entry) {
	if r.isKnown[e] {
		e.removeFact(describeRestart(e.restart))
	}
	r.isKnown[e] = true
}

// describe returns a fact for the line of some objects, or rows that name the workloads. The fact is enough if the
// listed objects show which ones restart. It leaves out the workloads that another line or an effect describes.
func (r restarts) describe(n namer, restarted, listed []*entry) (fact string, rows []styled) {
	restarted = slice.Reject(restarted, func(e *entry) bool { return r.isKnown[e] || r.hasRestartEffect[e.ref()] })
	stopping := slice.Filter(restarted, func(e *entry) bool { return e.restart.IsRecreate })
	rolling := subtract(restarted, stopping)
	switch {
	case len(rolling) == 0:
	case len(rolling) == 1 && len(listed) == 1:
		fact = "restarts " + countPods(rolling, "its")
	case len(rolling) == len(listed), len(stopping) == 0 && areAllOfTheirKinds(rolling, listed) && !slices.ContainsFunc(rolling, lacksPodCount):
		fact = "restarts " + countPods(rolling, "their")
	default:
		rows = append(rows, r.nameWorkloads("restarts "+countPods(rolling, "the")+" of ", n, rolling))
	}
	switch len(stopping) {
	case 0:
	case len(listed):
		fact = "stops " + countPods(stopping, "the") + " first (Recreate)"
	default:
		rows = append(rows, r.nameWorkloads("stops "+countPods(stopping, "the")+" first (Recreate): ", n, stopping))
	}
	for _, e := range restarted {
		r.isKnown[e] = true
	}
	return fact, rows
}

func (r restarts) nameWorkloads(head string, n namer, workloads []*entry) styled {
	return append(unstyled(head), r.listSome(n, workloads, maxRestartNames)...)
}

// areAllOfTheirKinds reports whether the listed objects include some workloads, and no others of their kinds.
func areAllOfTheirKinds(workloads, listed []*entry) bool {
	kinds := map[string]bool{}
	for _, e := range workloads {
		kinds[e.object.Kind] = true
	}
	isSibling := func(e *entry) bool { return kinds[e.object.Kind] }
	return len(listed) > 0 && !slices.ContainsFunc(subtract(listed, workloads), isSibling)
}

// listRestarted returns the entries in which one of the occurrences restarts Pods.
func listRestarted(all []occurrence) []*entry {
	var entries []*entry
	for _, c := range all {
		if c.item.restartsPods() {
			entries = append(entries, c.entry)
		}
	}
	return removeRepeats(entries)
}
