package inspect

import (
	"cmp"
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/difference"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// foundPast is the history of a record after one of its runs.
type foundPast struct {
	difference.Past
	// history is nil if it can't be read.
	history  *history.History
	revision int
	result   string
}

// readPast reads the history once for each run. Only a workload in trouble needs it.
func (r *Set) readPast(ctx context.Context, rec *state.Record) foundPast {
	found := r.pasts[rec.Address()]
	if found.history != nil && found.revision == rec.LastRun.Revision && found.result == rec.LastRun.Result {
		return found
	}
	h, err := r.source.ReadHistory(ctx, rec.Address())
	if err != nil {
		return foundPast{Past: difference.NewPastFromRecord(rec, err)}
	}
	found = foundPast{Past: difference.NewPast(h), history: h, revision: rec.LastRun.Revision, result: rec.LastRun.Result}
	r.pasts[rec.Address()] = found
	return found
}

// foundDifferences belong to one search for a cause, so a watch repeats both together.
type foundDifferences struct {
	difference.Result
	cause *cause.Cause
	// rollback is the command for Repair.RollbackTo, or "".
	rollback string
}

// addDifferences compares each workload in trouble with the time when it was ready, and improves its next step.
func (r *Set) addDifferences(ctx context.Context, l statusReader, m *facts.ManifestStatus, commands cause.Commands, readPast func() foundPast) {
	troubled := slice.Filter(listObjects(*m), func(o *facts.ObjectStatus) bool { return r.findPodCause(o) != nil })
	troubled = troubled[:min(len(troubled), maxCauses)]
	if len(troubled) == 0 {
		return
	}
	causes, err := l.newFinder()
	if err != nil { // the cause reports that it can't be masked
		return
	}
	found := cluster.Map(troubled, func(o *facts.ObjectStatus) foundDifferences {
		known := r.differences[o.Key]
		c := r.findPodCause(o)
		if known.cause == c {
			return known
		}
		finder := difference.Finder{
			Pods:         l.pods,
			Masker:       causes.Logs.Masker(),
			Rules:        &r.Rules,
			Past:         readPast().Past,
			FieldManager: cmp.Or(m.Record.FieldManager, plan.DefaultFieldManager),
			Commands:     r.Target(m.Record.Address()),
			Now:          r.Loader.Clock.Now(),
		}
		return foundDifferences{Result: finder.Find(ctx, r.findRecorded(ctx, l, o.Live), *c), cause: c}
	})
	var rollbacks cluster.Cache[int, string]
	for i, o := range troubled {
		if r.differences[o.Key].cause != found[i].cause {
			created := listCreated(found, found[i].Repair.RollbackTo)
			found[i].rollback = r.suggestRollback(ctx, m.Record, found[i].Result, created, &rollbacks)
		}
		r.differences[o.Key] = found[i]
		o.Differences = found[i].Differences
		m.Remedies.PreferRollback(found[i].Repair.RollbackTo, found[i].rollback)
		if next := spellRepair(found[i], commands); next != "" {
			replaceNext(o, found[i].cause.Advise(commands).Next, next)
		}
	}
}

// listCreated returns the objects that are newer than a revision. Each workload only knows those of its own namespace,
// but one rollback serves all workloads.
func listCreated(all []foundDifferences, revision int) (created []object.Ref) {
	for _, found := range all {
		if found.Repair.RollbackTo == revision {
			created = append(created, found.Repair.Created...)
		}
	}
	return created
}

// suggestRollback returns "" if the result asks for no rollback, or if it is unknown what else must return.
func (r *Set) suggestRollback(ctx context.Context, rec *state.Record, found difference.Result, created []object.Ref, known *cluster.Cache[int, string]) string {
	repair := found.Repair
	if repair.RollbackTo == 0 {
		return ""
	}
	command, err := known.Get(repair.RollbackTo, func() (string, error) {
		return r.source.SuggestRollback(ctx, rec, repair.RollbackTo, created)
	})
	if err != nil {
		found.Differences.NotChecked = append(found.Differences.NotChecked, rollback.UnreadSeries)
	}
	return command
}

// findPodCause returns the cause of an object or of its first warning with one. It returns nil unless that is about a workload.
func (r *Set) findPodCause(o *facts.ObjectStatus) *cause.Cause {
	var all []*cause.Cause
	if c := r.causes[o.Key]; c != nil {
		all = append(all, &c.Cause)
	} else if o.Live != nil {
		for _, w := range r.warningsCache.Warnings[object.RefOf(o.Live.Object)] {
			all = append(all, w.Cause)
		}
	}
	for _, c := range all {
		if c != nil && c.IsAboutWorkload() {
			return c
		}
	}
	return nil
}

// findRecorded returns the recorded owner of a Pod that the user has named, if it can be read. Otherwise it returns live.
func (r *Set) findRecorded(ctx context.Context, l statusReader, live *unstructured.Unstructured) *unstructured.Unstructured {
	if r.pod == nil {
		return live
	}
	owner, err := l.pods.Get(ctx, r.pod.owner)
	if err != nil || owner == nil {
		return live
	}
	return &unstructured.Unstructured{Object: owner}
}

// spellRepair returns "" if the step of the cause stays.
func spellRepair(found foundDifferences, commands cause.Commands) string {
	c := found.cause
	switch {
	case found.HasAdmittedMemoryLimit && c.Trouble.Ending == readiness.OutOfMemory:
		return "set a memory limit for container " + c.Trouble.Container + " in the files"
	case !c.Advise(commands).OnlyShowsLog:
		return ""
	case found.Repair.RollbackTo > 0:
		return found.rollback
	}
	return found.Repair.Remedy.Spell(commands)
}

// replaceNext leaves the steps of other warnings.
func replaceNext(o *facts.ObjectStatus, old, next string) {
	if o.Next == old {
		o.Next = next
	}
	for i, w := range o.Warnings {
		if w.Next == old {
			o.Warnings[i].Next = next
		}
	}
}
