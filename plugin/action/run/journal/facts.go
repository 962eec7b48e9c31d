package journal

import (
	"slices"
	"strings"
	"sync"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// maxDriftFields limits the overwritten fields that one revision lists.
const maxDriftFields = 100

// completeRevision replaces the planned facts of a revision by the result of the run.
func completeRevision(
	p *plan.Plan, rev *history.Revision, manifest string, session Session, result apply.Result,
) {
	written := result.FindWritten()
	isWritten := func(o *plan.Object) bool { return written[o.Ref] }
	rev.Counts, rev.Drift = summarizeWrites(p, manifest, isWritten)
	for _, o := range result.Objects {
		if o.Manifest == manifest && (o.Outcome == apply.OutcomeFailed || o.Outcome == apply.OutcomeRefused) {
			rev.Counts.Failed++
		}
	}
	recorded := map[object.Ref]bool{}
	for _, e := range session.Entries() {
		recorded[e.Key.Ref()] = true
	}
	rev.Leftover = slices.DeleteFunc(rev.Leftover, func(ref object.Ref) bool { return !recorded[ref] })
	rev.Result = judgeRevision(session.Result(), result.Succeeded[manifest], result.Interrupted)
	rev.Settings.Replaced = listReplaced(p, manifest, isWritten)
	rev.Settings.Unfinished = history.Unfinished{}
	if rev.HasRunFailed() {
		rev.Settings.Unfinished = describeUnfinished(p, manifest, isWritten)
	}
}

// judgeRevision returns the result of a run for one manifest. recorded is the result that the run has
// set in the record, if it differs from the default.
func judgeRevision(recorded string, hasSucceeded, isInterrupted bool) history.Result {
	switch {
	case recorded == state.ResultUndone:
		return history.RolledBack
	case recorded == state.ResultInterrupted || isInterrupted:
		return history.Interrupted
	case recorded == state.ResultFailed || !hasSucceeded:
		return history.Failed
	case recorded == state.ResultPartial:
		return history.Partial
	}
	return history.Done
}

// summarizeWrites counts the written objects of a manifest, and lists the drift that they overwrite.
func summarizeWrites(
	p *plan.Plan, manifest string, isWritten func(*plan.Object) bool,
) (counts history.Counts, drift []history.Drift) {
	for _, o := range p.Objects {
		switch {
		case o.Manifest != manifest || !isWritten(o):
			continue
		case o.Op == plan.OpDelete:
			counts.Deleted++
			continue
		case o.Op == plan.OpCreate:
			counts.Created++
		default:
			counts.Updated++
		}
		if len(drift) < maxDriftFields {
			drift = append(drift, findOverwritten(p, o)...)
		}
	}
	return counts, drift[:min(len(drift), maxDriftFields)]
}

// findOverwritten returns the changes of other users that the write of an object undoes.
func findOverwritten(p *plan.Plan, o *plan.Object) (drift []history.Drift) {
	if o.Past.Missing {
		return []history.Drift{{Object: o.Ref.String()}}
	}
	scrubber := sync.OnceValue(func() func(string) string { return o.Masker(p.Rules).Scrubber(o.Desired.Body, o.Live) })
	add := func(at fieldpath.Path, authors ...compare.Author) {
		if len(drift) >= maxDriftFields {
			return
		}
		i := slices.IndexFunc(at, func(e fieldpath.PathElement) bool { return e.Value != nil })
		if i >= 0 {
			at = at[:i] // the item of a set is a value
		}
		path := scrubber()(strings.TrimPrefix(at.String(), "."))
		d := history.Drift{Object: o.Ref.String(), Path: path}
		for _, a := range authors {
			d.Managers = append(d.Managers, a.Manager)
		}
		d.Managers = slices.Compact(slices.Sorted(slices.Values(d.Managers)))
		if !slices.ContainsFunc(drift, func(other history.Drift) bool { return other.Path == path }) {
			drift = append(drift, d)
		}
	}
	for _, f := range o.Added {
		if o.Removes(f) {
			add(f.At, f.Author)
		}
	}
	for _, d := range o.ListAllDifferences() {
		if d.IsForeign() {
			add(d.At, d.Authors...)
		}
	}
	return drift
}

func findDesired(p *plan.Plan, manifest string) (desired []object.Object) {
	for _, o := range p.ListObjects(manifest) {
		if !o.IsRemovedFromFiles() {
			desired = append(desired, o.Desired)
		}
	}
	return desired
}

// findLeftover returns the recorded objects that the files of a manifest no longer have.
func findLeftover(p *plan.Plan, manifest string) (refs []object.Ref) {
	for _, o := range p.ListObjects(manifest) {
		if o.IsRemovedFromFiles() {
			refs = append(refs, o.Ref)
		}
	}
	for _, l := range p.Leftover {
		if l.Manifest == manifest {
			refs = append(refs, l.Ref())
		}
	}
	slices.SortFunc(refs, object.CompareRefs)
	return slices.Compact(refs)
}

// describeUnfinished returns what a later run must know if this one fails or is interrupted.
func describeUnfinished(p *plan.Plan, manifest string, isWritten func(*plan.Object) bool) (u history.Unfinished) {
	for _, o := range p.Objects {
		switch {
		case o.Manifest != manifest || !o.Op.Writes() || o.IsRemovedFromFiles():
		case !isWritten(o):
			u.HasUnwritten = true
		case o.Op == plan.OpCreate:
			u.Created = append(u.Created, o.Ref)
		}
	}
	return u
}

// listReplaced returns the written objects of a manifest that the run deletes and creates again.
func listReplaced(p *plan.Plan, manifest string, isWritten func(*plan.Object) bool) (refs []object.Ref) {
	for _, o := range p.Objects {
		if o.Manifest == manifest && o.Op == plan.OpReplace && isWritten(o) {
			refs = append(refs, o.Ref)
		}
	}
	return refs
}
