package run

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// A run can learn something about a record without writing any of its objects. For example, a release timed out, and the
// repeated run finds it ready. This file decides on such amendments, and amendments_write.go stores them.

type amendmentType int

const (
	// confirmReady stores a good revision after a run that has failed, or ended while it waited.
	confirmReady amendmentType = iota
	// dropOverrides forgets an override that the files no longer need. Otherwise the next change would get a warning about it.
	dropOverrides
	// endJobs stores the ends of Jobs, since Kubernetes deletes these Jobs after their TTL.
	endJobs
	// hidePasswords replaces the plain passwords of a record and its history, see amendments_passwords.go.
	hidePasswords
)

// amendment is one change of a record after a run.
type amendment struct {
	typ      amendmentType
	manifest plan.Manifest
	// jobs are the entries of endJobs, with their new ends.
	jobs []state.Entry
	// isAnnounced is set for confirmReady if the user should hear that the manifest is ready now.
	isAnnounced bool
}

// finishedRun has the facts from which the amendments follow.
type finishedRun struct {
	plan    *plan.Plan
	outcome apply.Result
	// written has the manifests whose records the run has written anyway.
	written sets.Set[string]
	// exposed is that of the transaction.
	exposed sets.Set[string]
	// hasWaited is false with --wait=false.
	hasWaited bool
}

// listConfirmations may only be called after a success. killed has the manifests whose last run says "running", but has ended.
func (r finishedRun) listConfirmations(killed sets.Set[string]) (all []amendment) {
	hasSeenReady := r.hasWaited && (r.outcome.HasStarted || !r.plan.HasUnready())
	for _, m := range r.listUnwritten() {
		isDone := m.Record.LastRun.Result == state.ResultDone
		isOpen := killed.Has(m.Name) || r.hasFailedBefore(m)
		if isOpen && (hasSeenReady || isDone) && !omitsOpenWork(r.plan, m.Name) {
			hasUnseenJob := slices.ContainsFunc(r.listSelected(m), func(o *plan.Object) bool {
				return o.Past.Finished && o.Past.JobEnd == readiness.JobUnseen
			})
			all = append(all, amendment{typ: confirmReady, manifest: m, isAnnounced: !isDone && !hasUnseenJob})
		}
	}
	return all
}

// listUnwritten returns the manifests with a record that the run hasn't written.
func (r finishedRun) listUnwritten() (all []plan.Manifest) {
	for _, m := range r.plan.Manifests {
		if m.Record != nil && !r.written.Has(m.Name) {
			all = append(all, m)
		}
	}
	return all
}

func (r finishedRun) listSelected(m plan.Manifest) []*plan.Object {
	return slice.Filter(r.plan.Objects, func(o *plan.Object) bool { return o.Manifest == m.Name })
}

// hasFailedBefore reports whether an earlier run has left failed changes among the selected objects, or awaited ones.
func (r finishedRun) hasFailedBefore(m plan.Manifest) bool {
	last := m.Record.LastRun
	objects := r.listSelected(m)
	isSelected := len(r.plan.Omitted) == 0 || len(objects) > 0
	if last.HasFailedChanges && isSelected && last.Result != state.ResultRunning {
		return true
	}
	isIncomplete := last.Result == state.ResultFailed || last.Result == state.ResultPartial
	return isIncomplete && slices.ContainsFunc(objects, func(o *plan.Object) bool { return o.Past.Awaited })
}

// omitsOpenWork reports whether the user's selection omits an object of a manifest that differs or is awaited.
func omitsOpenWork(p *plan.Plan, manifest string) bool {
	isAwaited := func(o *plan.Object) bool { return o.Past.Awaited && o.Manifest == manifest }
	return p.Partial(manifest) || slices.ContainsFunc(p.Omitted, isAwaited)
}

// listOverrideDrops may only be called after a success. lacking has the selected manifests that got fewer overrides than
// in their last run.
func (r finishedRun) listOverrideDrops(lacking sets.Set[string]) (all []amendment) {
	for _, m := range r.listUnwritten() {
		isSettled := m.Record.Exists && m.Record.LastRun.Result != state.ResultRunning
		if lacking.Has(m.Name) && isSettled && !r.plan.HasChanges(m.Name) && !r.plan.Partial(m.Name) {
			all = append(all, amendment{typ: dropOverrides, manifest: m})
		}
	}
	return all
}

// listJobEnds finds the ends that the run's writes haven't recorded. The run may only have waited for a Job again, have
// found it failed, or have accepted it as done.
func (r finishedRun) listJobEnds() (all []amendment) {
	for _, m := range r.plan.Manifests {
		if m.Record == nil {
			continue
		}
		var jobs []state.Entry
		for _, o := range r.listSelected(m) {
			end := r.findJobEnd(o)
			if end == "" {
				continue
			}
			e, _ := m.Record.Find(o.Ref)
			if e.HasBody() && end != cmp.Or(e.JobEnd, readiness.JobCompleted) {
				e.JobEnd = end
				jobs = append(jobs, e)
			}
		}
		if len(jobs) > 0 {
			all = append(all, amendment{typ: endJobs, manifest: m, jobs: jobs})
		}
	}
	return all
}

// findJobEnd returns "" for another object than an unchanged Job, and if the run has recorded the end.
func (r finishedRun) findJobEnd(o *plan.Object) readiness.JobEnd {
	if o.IsUnfinishedJob() { // its warning hasn't stopped the run
		return readiness.JobCompleted
	}
	if r.written.Has(o.Manifest) || o.Op != plan.OpNone || !readiness.HasTTL(o.Desired.Body) {
		return ""
	}
	var awaited readiness.JobEnd
	i := slices.IndexFunc(r.outcome.Objects, func(result apply.ObjectResult) bool { return result.Ref == o.Ref })
	if i >= 0 {
		awaited = r.outcome.Objects[i].JobEnd
	}
	return cmp.Or(awaited, readiness.ReadJobEnd(o.Live), o.Past.JobEnd)
}

// isOvertaken reports whether a later run has stored its own result in the record. The ends of Jobs and plain
// passwords still count then.
func (a amendment) isOvertaken(now *state.Record) bool {
	planned := a.manifest.Record
	isOfResult := a.typ == confirmReady || a.typ == dropOverrides
	return isOfResult && now.Revision() != planned.Revision() && !isExpectedChange(planned, now)
}

// listEndedEntries returns the entries of a record with the new ends, unless a later run has replaced their Jobs.
func (a amendment) listEndedEntries(now *state.Record) (ended []state.Entry) {
	for _, seen := range a.jobs {
		e, _ := now.Find(seen.Key.Ref())
		isSameJob := e.UID == seen.UID || e.UID == "" // the entry of a removed Job may have lost its UID
		if isSameJob && e.ContentHash == seen.ContentHash {
			e.JobEnd = seen.JobEnd
			ended = append(ended, e)
		}
	}
	return ended
}

// describeFailure says what the record lacks if the amendment can't be stored.
func (a amendment) describeFailure(err error) plan.Finding {
	name := a.manifest.Name
	switch a.typ {
	case confirmReady:
		return plan.Warning(plan.TypeHistory, "manifest %s: the history doesn't know that its objects are ready now: %v", name, err).In(name)
	case dropOverrides:
		return plan.Note(plan.TypeHistory,
			"manifest %s: the record keeps the overrides of the last run, so the next change may get the warning %s: %v",
			name, failon.TypeDroppedOverride, err).In(name)
	case hidePasswords:
		return plan.Note(plan.TypeSecret, "manifest %s: its record or history may still have passwords in plain text: %v", name, err).In(name)
	default:
		return plan.Warning(plan.TypeHistory, "manifest %s: the record doesn't know how %s has ended: %v",
			name, a.jobs[0].Key.Ref(), err).In(name)
	}
}
