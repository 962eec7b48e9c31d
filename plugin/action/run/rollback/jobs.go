package rollback

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// A Job is an action, and no state. A rollback leaves it in the cluster, and marks its entry for the next apply.

// JobChoices are the reasons to touch a Job nevertheless.
type JobChoices struct {
	// IsSelected reports whether the user restores a Job on purpose. It may be nil.
	IsSelected func(object.Ref) bool
	// DeletesLater deletes the Jobs of later revisions, also running ones. KeepsUnstarted deletes none.
	DeletesLater, KeepsUnstarted bool
	// Unstarted has those of ListPendingJobs whose Pods never started.
	Unstarted sets.Set[object.Ref]
}

// job has the three versions of a Job. earlier and now are zero if the destination or the record lacks it.
type job struct {
	ref          object.Ref
	earlier, now state.Entry
	live         Live
	isReplaced   bool
}

// leftJob is the decision about a Job.
type leftJob struct {
	job
	// reason is empty if the Job is as in the destination.
	reason               string
	isRunning, isDeleted bool
}

func isJob(ref object.Ref) bool { return ref.GroupKind() == kinds.Job }

// listJobs returns the covered Jobs of the destination and the record.
func (d Destination) listJobs(live map[object.Ref]Live) (jobs []job) {
	earlier := state.RecordOf("", d.Entries)
	seen := sets.New[object.Ref]()
	for _, e := range slices.Concat(d.Entries, d.Record.Entries) {
		ref := e.Key.Ref()
		if !isJob(ref) || !d.covers(ref) || seen.Has(ref) {
			continue
		}
		seen.Insert(ref)
		j := job{ref: ref, live: live[ref], isReplaced: slices.Contains(d.Replaced, ref)}
		j.earlier, _ = earlier.Find(ref)
		j.now, _ = d.Record.Find(ref)
		if j.isRecorded() || !slices.Contains(d.Leftover, ref) {
			jobs = append(jobs, j)
		}
	}
	return jobs
}

// ListPendingJobs returns the live Jobs of later revisions whose status shows no Pod that has run.
func (d Destination) ListPendingJobs(live map[object.Ref]Live) (pending []map[string]any) {
	for _, j := range d.listJobs(live) {
		if j.isRunning() && readiness.MayBeUnstarted(j.live.Body) {
			pending = append(pending, j.live.Body)
		}
	}
	return pending
}

func (j job) isRecorded() bool { return j.now.Key.Name != "" }

func (j job) hasEarlier() bool { return j.earlier.ContentHash != "" }

func (j job) hasOtherContent() bool {
	return !j.hasEarlier() || !strings.HasPrefix(j.now.ContentHash, j.earlier.ContentHash) // a history cuts hashes short
}

// isLater reports whether a later run has written the live Job. A killed run hasn't recorded that.
func (j job) isLater() bool {
	uid := fields.TextAt(j.live.Body, "metadata", "uid")
	return j.live.Body != nil && j.isRecorded() && (j.hasOtherContent() || (j.now.UID != "" && j.now.UID != uid))
}

// isRunning is false for a Job that a later run has only updated in place.
func (j job) isRunning() bool {
	readContainers := func(e state.Entry) any { return kinds.PodSpec(j.ref, e.LastApplied())["containers"] }
	hasSameContainers := j.earlier.HasBody() && object.Equal(readContainers(j.earlier), readContainers(j.now))
	isUpdated := j.hasOtherContent() && hasSameContainers && !j.isReplaced
	return j.isLater() && !isUpdated && !readiness.HasFinished(j.live.Body) && !readiness.IsFailedJob(j.live.Body)
}

// findRanBefore returns the hash of the destination's Job, or "" if that Job has yet to succeed.
func (j job) findRanBefore() string {
	e := j.earlier
	if e.RanBefore == "" && (e.JobEnd == readiness.JobFailed || (e.Awaited && e.JobEnd == "")) {
		return ""
	}
	return cmp.Or(e.RanBefore, e.ContentHash)
}

// describeAbsent returns the entry for the destination's Job, which has run and doesn't exist. It may be nil.
func (j job) describeAbsent() *state.Entry {
	hash := j.findRanBefore()
	if hash == "" {
		return nil
	}
	e := &state.Entry{Key: j.earlier.Key, ContentHash: hash, RanBefore: hash, Order: j.earlier.Order}
	if hash == j.earlier.ContentHash { // otherwise an earlier rollback had left another Job in the destination
		e.Body = j.earlier.LastApplied()
		e.Hidden = j.earlier.Hidden
		e.Outlines = j.earlier.Outlines
	}
	return e
}

// findEntry returns the entry of a Job that stays, or nil if the record needs no new one.
func (j job) findEntry() *state.Entry {
	isGone := j.live.isMissing() && !readiness.HasTTL(j.now.LastApplied())
	if !j.isRecorded() || isGone {
		return j.describeAbsent()
	}
	if !j.hasOtherContent() && !j.isLater() {
		return nil
	}
	e := j.now
	e.IsLeft = true
	e.RanBefore = j.findRanBefore()
	return &e
}

// decideJob leaves a Job, restores it, or passes it to the guards against deletions.
func (r *Restoration) decideJob(j job) {
	choices := r.destination.Jobs
	left := leftJob{job: j, isRunning: j.isRunning()}
	isSelected := choices.IsSelected != nil && choices.IsSelected(j.ref) && j.hasEarlier()
	isUnstarted := left.isRunning && choices.Unstarted.Has(j.ref)
	switch {
	case isSelected && (!left.isRunning || isUnstarted || choices.DeletesLater):
		r.restoreEntry(j.earlier, j.live)
		return
	case !j.hasEarlier() && j.live.isMissing() && !readiness.HasTTL(j.now.LastApplied()): // the planner drops its entry
		return
	case isUnstarted && !choices.KeepsUnstarted,
		choices.DeletesLater && (left.isRunning || !j.hasEarlier()),
		r.destination.isUninstalled(j.now.Key.Manifest) && !left.isRunning: // the next installation must run it
		left.isDeleted = true
	case left.isRunning:
		left.reason = "is still running, and stays"
	case j.live.Body == nil && j.hasEarlier() && j.hasOtherContent():
		left.reason = "doesn't run again"
	case j.isLater():
		left.reason = "has run, and stays"
	}
	if !left.isDeleted {
		r.Kept = append(r.Kept, j.ref)
	}
	r.jobs = append(r.jobs, left)
}

// MarkJobs is the rule that gives a plan the entries of the Jobs that stay, and of those that take the place of deleted ones.
func (r *Restoration) MarkJobs(_ context.Context, d *planner.Draft) (decided planner.Decision, _ error) {
	p := d.Plan
	planned := indexObjects(p)
	for _, j := range r.jobs {
		if o := planned[j.ref]; o != nil && j.isDeleted {
			isUnstarted := r.destination.Jobs.Unstarted.Has(j.ref) && !r.destination.Jobs.DeletesLater
			decided = append(decided, planner.DescribeDeletedJob(o, j.describeAbsent(), isUnstarted))
		}
		e := j.findEntry()
		isInPlan := func(m plan.Manifest) bool { return m.Name == e.Key.Manifest }
		if e == nil || r.destination.IsCurrent || !slices.ContainsFunc(p.Manifests, isInPlan) {
			continue
		}
		decided = append(decided, planner.LeaveJob(*e))
		isNews := j.hasOtherContent() && (e.RanBefore != j.now.RanBefore || e.IsLeft != j.now.IsLeft)
		if isNews && !p.FindWrittenManifests().Has(e.Key.Manifest) && len(p.Omitted) == 0 {
			decided = append(decided, planner.SuggestRepair(e.Key.Manifest, "the record notes the Jobs that stay"))
		}
	}
	return decided, nil
}

// ListJobMarks returns the values of state.Entry.RanBefore that a manifest has after a plan, for its revision.
func ListJobMarks(p *plan.Plan, m plan.Manifest) map[string]string {
	marks := map[string]string{}
	for _, e := range slices.Concat(cmp.Or(m.Record, &state.Record{}).Entries, m.LeftJobs) {
		if e.RanBefore == "" {
			continue
		}
		isRecordedAgain := func(o *plan.Object) bool {
			return o.Ref == e.Key.Ref() && !o.Strategy.Noop && o.Past.Earlier == nil
		}
		if !slices.ContainsFunc(p.Objects, isRecordedAgain) {
			marks[e.Key.Ref().String()] = e.RanBefore
		}
	}
	return marks
}

// describeJobs names the Jobs that stay as later revisions have left them.
func (r *Restoration) describeJobs() (notes plan.Findings) {
	for _, j := range r.jobs {
		if j.reason != "" {
			notes.Add(plan.Note(plan.TypeRollback, "%s %s: a rollback leaves Jobs alone", j.ref.Brief(), j.reason).About(j.ref))
		}
	}
	return notes
}

// ListRunningJobs returns the unfinished Jobs of later revisions that stay.
func (r *Restoration) ListRunningJobs() (running []object.Ref) {
	for _, j := range r.jobs {
		if j.isRunning && !j.isDeleted {
			running = append(running, j.ref)
		}
	}
	return running
}

// listJobsThatRan returns the Jobs of later revisions whose Pods may have started.
func (r *Restoration) listJobsThatRan() (refs []object.Ref) {
	for _, j := range r.jobs {
		isLater := j.isLater() || (j.isRecorded() && j.hasOtherContent())
		if isLater && !r.destination.Jobs.Unstarted.Has(j.ref) {
			refs = append(refs, j.ref)
		}
	}
	return refs
}

// DeletesJobs reports whether the rollback needs to prune because of a Job.
func (r *Restoration) DeletesJobs() bool {
	return slices.ContainsFunc(r.jobs, func(j leftJob) bool { return j.isDeleted })
}
