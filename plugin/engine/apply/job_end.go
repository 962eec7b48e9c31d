package apply

import (
	"cmp"
	"context"
	"time"

	"k8s.io/klog/v2"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/wait"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// noteJobEnd records what a report shows about the end of a Job with a TTL.
func (r *recorder) noteJobEnd(ctx context.Context, n *node, report wait.Report) {
	if n.step == stepGone || !readiness.HasTTL(n.planned.Desired.Body) {
		return
	}
	switch {
	case report.Type == wait.Began && n.planned.Ref.GroupKind() == kinds.Job: // a custom Job reports its end in other words
		n.jobEnd = readiness.JobUnseen
	case report.Live != nil:
		n.jobEnd = cmp.Or(readiness.ReadJobEnd(report.Live.Object), n.jobEnd)
	}
	if n.entry != nil && n.jobEnd != "" && n.entry.JobEnd != n.jobEnd {
		n.entry.JobEnd = n.jobEnd
		r.setEntry(n, n.entry)
		r.saveSoon(ctx, n.planned.Manifest)
	}
}

// jobSaveDelay lets the Jobs that start together share one save.
const jobSaveDelay = 500 * time.Millisecond

// saveSoon saves a record during the run. After a kill, only the record would tell that a removed Job has run.
func (r *recorder) saveSoon(ctx context.Context, manifest string) {
	if r.dueSaves.Has(manifest) {
		return
	}
	r.dueSaves.Insert(manifest)
	r.loop.Schedule(jobSaveDelay, func() {
		r.dueSaves.Delete(manifest)
		if err := r.exec.Sessions[manifest].SaveProgress(ctx); err != nil {
			klog.V(2).InfoS("only the last save records the Job", "manifest", manifest, "error", err)
		}
	})
}

// recordFinishedJob records a Job that has run before, although it doesn't exist.
func (r *recorder) recordFinishedJob(n *node) {
	o := n.planned
	if !o.Past.Finished {
		return
	}
	old, _ := cmp.Or(r.entries.records[o.Manifest], &state.Record{}).Find(o.Ref)
	if old.Awaited || old.ContentHash != o.ContentHash {
		r.setEntry(n, r.entries.newEntry(o, nil))
	}
}

// findJobEnd returns the end for the entry of a live object. A new Job doesn't inherit the end of an earlier one.
func findJobEnd(o *plan.Object, live *unstructured.Unstructured) readiness.JobEnd {
	switch {
	case !readiness.HasTTL(o.Desired.Body):
		return ""
	case o.Past.Finished, live.GetUID() == o.UID:
		return cmp.Or(readiness.ReadJobEnd(live.Object), o.Past.JobEnd)
	}
	return readiness.ReadJobEnd(live.Object)
}
