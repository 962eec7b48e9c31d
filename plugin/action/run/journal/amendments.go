package journal

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// A run can learn something about a record without writing any of its objects. For example, a release timed out, and the
// repeated run finds it ready. This file decides on such amendments, and package run stores them.

// AmendmentType says what a run has learnt.
type AmendmentType int

const (
	// ConfirmReady stores a good revision after a run that has failed, or ended while it waited.
	ConfirmReady AmendmentType = iota
	// StoreOverrides stores a revision for other overrides that have changed no object, such as a pinned version.
	StoreOverrides
	// EndJobs stores the ends of Jobs, since Kubernetes deletes these Jobs after their TTL.
	EndJobs
	// HidePasswords replaces the plain passwords of a record and its history.
	HidePasswords
)

// Amendment is one change of a record after a run.
type Amendment struct {
	Type     AmendmentType
	Manifest plan.Manifest
	// jobs are the entries of EndJobs, with their new ends.
	jobs []state.Entry
	// IsAnnounced is set for ConfirmReady if the user should hear that the manifest is ready now.
	IsAnnounced bool
}

// FinishedRun has the facts from which the amendments follow.
type FinishedRun struct {
	Plan    *plan.Plan
	Outcome apply.Result
	// Written has the manifests whose records the run has written anyway.
	Written sets.Set[string]
	// Exposed has the manifests whose histories may have got plain passwords with the objects that moved in.
	Exposed sets.Set[string]
	// HasWaited is false with --wait=false.
	HasWaited bool
}

// ListConfirmations may only be called after a success. killed has the manifests whose last run says "running", but has ended.
func (r FinishedRun) ListConfirmations(killed sets.Set[string]) (all []Amendment) {
	hasSeenReady := r.HasWaited && (r.Outcome.HasStarted || !r.Plan.HasUnready())
	for _, m := range r.ListUnwritten() {
		isDone := m.Record.LastRun.Result == state.ResultDone
		isOpen := killed.Has(m.Name) || r.hasFailedBefore(m)
		if isOpen && (hasSeenReady || isDone) && !omitsOpenWork(r.Plan, m.Name) {
			hasUnseenJob := slices.ContainsFunc(r.listSelected(m), func(o *plan.Object) bool {
				return o.Past.Finished && o.Past.JobEnd == readiness.JobUnseen
			})
			all = append(all, Amendment{Type: ConfirmReady, Manifest: m, IsAnnounced: !isDone && !hasUnseenJob})
		}
	}
	return all
}

// ListUnwritten returns the manifests with a record that the run hasn't written.
func (r FinishedRun) ListUnwritten() (all []plan.Manifest) {
	for _, m := range r.Plan.Manifests {
		if m.Record != nil && !r.Written.Has(m.Name) {
			all = append(all, m)
		}
	}
	return all
}

func (r FinishedRun) listSelected(m plan.Manifest) []*plan.Object {
	return slice.Filter(r.Plan.Objects, func(o *plan.Object) bool { return o.Manifest == m.Name })
}

// hasFailedBefore reports whether an earlier run has left failed changes among the selected objects, or awaited ones.
func (r FinishedRun) hasFailedBefore(m plan.Manifest) bool {
	last := m.Record.LastRun
	objects := r.listSelected(m)
	isSelected := len(r.Plan.Omitted) == 0 || len(objects) > 0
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

// ListOverrideChanges may only be called after a success. differing has the selected manifests that got other overrides
// than in their last run. ListConfirmations decides about one with failed changes, since the revision is a good one.
func (r FinishedRun) ListOverrideChanges(differing sets.Set[string]) (all []Amendment) {
	for _, m := range r.ListUnwritten() {
		isSettled := m.Record.Exists && m.Record.LastRun.Result != state.ResultRunning && !r.hasFailedBefore(m)
		if differing.Has(m.Name) && isSettled && !r.Plan.HasChanges(m.Name) && !r.Plan.Partial(m.Name) {
			all = append(all, Amendment{Type: StoreOverrides, Manifest: m})
		}
	}
	return all
}

// ListJobEnds finds the ends that the run's writes haven't recorded. The run may only have waited for a Job again, have
// found it failed, or have accepted it as done.
func (r FinishedRun) ListJobEnds() (all []Amendment) {
	for _, m := range r.Plan.Manifests {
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
			all = append(all, Amendment{Type: EndJobs, Manifest: m, jobs: jobs})
		}
	}
	return all
}

// findJobEnd returns "" for another object than an unchanged Job, and if the run has recorded the end.
func (r FinishedRun) findJobEnd(o *plan.Object) readiness.JobEnd {
	if o.IsUnfinishedJob() { // its warning hasn't stopped the run
		return readiness.JobCompleted
	}
	if r.Written.Has(o.Manifest) || o.Op != plan.OpNone || !readiness.HasTTL(o.Desired.Body) {
		return ""
	}
	var awaited readiness.JobEnd
	i := slices.IndexFunc(r.Outcome.Objects, func(result apply.ObjectResult) bool { return result.Ref == o.Ref })
	if i >= 0 {
		awaited = r.Outcome.Objects[i].JobEnd
	}
	return cmp.Or(awaited, readiness.ReadJobEnd(o.Live), o.Past.JobEnd)
}

// IsOvertaken reports whether a later run has stored its own result in the record. The ends of Jobs and plain
// passwords still count then.
func (a Amendment) IsOvertaken(now *state.Record) bool {
	planned := a.Manifest.Record
	isOfResult := a.Type == ConfirmReady || a.Type == StoreOverrides
	return isOfResult && now.Revision() != planned.Revision() && !IsExpectedChange(planned, now)
}

// ListEndedEntries returns the entries of a record with the new ends, unless a later run has replaced their Jobs.
func (a Amendment) ListEndedEntries(now *state.Record) (ended []state.Entry) {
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

// DescribeFailure says what the record lacks if the amendment can't be stored.
func (a Amendment) DescribeFailure(err error) plan.Finding {
	name := a.Manifest.Name
	switch a.Type {
	case ConfirmReady:
		return plan.Warning(plan.TypeHistory, "manifest %s: the history doesn't know that its objects are ready now: %v", name, err).In(name)
	case StoreOverrides:
		return plan.Warning(plan.TypeHistory, "manifest %s: the next run will know the overrides of the last run, and not these: %v",
			name, err).In(name)
	case HidePasswords:
		return plan.Note(plan.TypeSecret, "manifest %s: its record or history may still have passwords in plain text: %v", name, err).In(name)
	default:
		return plan.Warning(plan.TypeHistory, "manifest %s: the record doesn't know how %s has ended: %v",
			name, a.jobs[0].Key.Ref(), err).In(name)
	}
}

// IsExpectedChange reports whether a record only has a new revision because of another environment, or
// because this run has finished its move.
func IsExpectedChange(planned, now *state.Record) bool {
	return planned.OldCopy != nil ||
		(len(now.Neighbours()) > 0 &&
			now.LastRun.Time.Equal(planned.LastRun.Time) && now.LastRun.Revision == planned.LastRun.Revision)
}
