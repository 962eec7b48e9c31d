package apply

import (
	"context"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// maxDeletes limits how often a deletion requires the version that the guards have seen. After
// that only the uid is required, since some objects change all the time.
const maxDeletes = 5

// deleteObject deletes one object, permanently or as the first half of a replacement.
//
// The request carries the uid and the version that the guards have seen. If the object has changed
// since, the guards check it again. The other records are checked before each request. These checks
// protect an object that has a new owner.
func (a attempt) deleteObject() attemptReport {
	rep := attemptReport{planned: a.planned, step: a.step}
	if !a.planned.MappingKnown {
		rep.done = doneMissing // the cluster doesn't serve the kind, so the object can't exist
		return rep
	}
	if successor, err := a.dryRunSuccessors(); err != nil {
		return a.reportRefusedSuccessor(rep, successor, err)
	}
	version := a.planned.ResourceVersion
	read := time.Time{}
	for try := 1; ; try++ {
		kept, err := a.findReasonToKeep(read)
		if err != nil {
			rep.done = doneStopped
			return rep
		}
		if kept != nil {
			rep.done = doneKept
			rep.kept = kept
			return rep
		}
		deleted, err := a.sendDelete(version)
		if deleted || a.isMissing(a.work, a.planned, err) {
			return a.afterDeletion(rep)
		}
		if err != nil && !apierrors.IsConflict(err) {
			return a.classifyDeleteError(rep, err)
		}
		live, over := a.checkDeleted(&rep, err == nil)
		if over {
			return rep
		}
		end, over := a.checkChanged(rep, live, try)
		if over {
			return end
		}
		version = live.GetResourceVersion()
		read = a.clock.Now()
		if try >= maxDeletes {
			version = ""
		}
	}
}

// findReasonToKeep checks the other records and the users of an object before its deletion. Other records don't prevent a
// replacement.
func (a attempt) findReasonToKeep(read time.Time) (kept *prune.Kept, err error) {
	if a.planned.Op == plan.OpDelete {
		kept, err = a.keepIfRecordedElsewhere(read)
	}
	if kept == nil && err == nil && a.exec.FindUsers != nil {
		kept = a.exec.FindUsers(a.requests, a.planned)
	}
	return kept, err
}

// sendDelete makes the request. An empty version leaves only the uid as its precondition.
func (a attempt) sendDelete(version string) (deleted bool, err error) {
	o := a.planned
	return a.exec.Client.Remove(a.requests, o.Mapping, o.Ref.Namespace, o.Ref.Name, cluster.DeleteOptions{
		UID:             o.UID,
		ResourceVersion: version,
		Propagation:     a.propagation(),
	})
}

// classifyDeleteError classifies the error of a request. A kind that is missing for the moment is
// tried again later.
func (a attempt) classifyDeleteError(rep attemptReport, err error) attemptReport {
	if isUnserved(err) {
		return a.retryUnserved(rep, err)
	}
	return a.reportFailure(rep, err)
}

// checkDeleted reads the object after a request. accepted says that the server accepted the
// request. over is true, with rep filled in, unless the object has changed and still exists.
func (a attempt) checkDeleted(rep *attemptReport, accepted bool) (live *unstructured.Unstructured, over bool) {
	o := a.planned
	live, err := a.exec.Client.Get(a.work, o.Mapping, o.Ref.Namespace, o.Ref.Name)
	switch {
	case a.isMissing(a.work, o, err):
		*rep = a.afterDeletion(*rep)
	case isUnserved(err):
		*rep = a.retryUnserved(*rep, err)
	case err != nil:
		*rep = a.reportFailure(*rep, fmt.Errorf("check whether it is deleted: %w", err))
	case live.GetUID() != o.UID:
		rep.notes = append(rep.notes, "already deleted; a new object with the same name was not changed")
		*rep = a.afterDeletion(*rep)
	case accepted:
		rep.done = doneDeleting
		rep.step = stepGone
		rep.answer = live
	default:
		return live, false
	}
	return live, true
}

// checkChanged asks the guards about an object that has changed since they saw it. If the attempt is over, it returns
// its report.
func (a attempt) checkChanged(rep attemptReport, live *unstructured.Unstructured, try int) (_ attemptReport, over bool) {
	o := a.planned
	switch {
	case a.stopping.Load():
		rep.done = doneStopped
		return rep, true
	case try > maxDeletes:
		rep.done = doneFailed
		rep.reason = "other users or controllers kept changing the object while it was being deleted"
		return rep, true
	case o.Op == plan.OpDelete:
		c := a.entries.newCandidate(o)
		c.Live = live.Object
		rep.done = doneKept
		rep.kept = a.guards.check(c)
		return rep, rep.kept != nil
	case applySetID(live.Object) != applySetID(o.Live):
		rep.done = doneRefused
		rep.reason = "changed since the diff: another manifest or another tool has taken over the object"
		return rep, true
	default:
		return rep, false
	}
}

// afterDeletion continues after the object was deleted. A replacement then creates the new object.
func (a attempt) afterDeletion(rep attemptReport) attemptReport {
	rep.done = doneMissing
	if a.planned.Op != plan.OpReplace {
		return rep
	}
	a.step = stepCreate
	rep.step = stepCreate
	if a.stopping.Load() {
		rep.done = doneStopped
		return rep
	}
	next := a.write()
	next.notes = append(rep.notes, next.notes...)
	return next
}

// deleteOrphans deletes the Pods that a replaced StatefulSet has left behind and the new one can't use.
func (a attempt) deleteOrphans() error {
	if a.step != stepCreate || a.propagation() != metav1.DeletePropagationOrphan {
		return nil
	}
	for _, d := range a.planned.Loss.Dependents {
		m, err := a.exec.Client.Mapping(a.work, d.Ref().GroupKind(), "")
		if err == nil {
			_, err = a.exec.Client.Remove(a.requests, m, d.Namespace, d.Name, cluster.DeleteOptions{UID: d.UID})
		}
		if err != nil && !apierrors.IsNotFound(err) && !apierrors.IsConflict(err) { // a conflict means another uid
			return fmt.Errorf("delete %s: %w", d.Ref(), err)
		}
	}
	return nil
}

func (a attempt) propagation() metav1.DeletionPropagation {
	h := a.planned.Handover
	if h.StopsFirst() && !h.IsCurrentHolder { // the workload then stays until its Pods are gone, also after a kill
		return metav1.DeletePropagationForeground
	}
	if p := a.planned.Strategy.Propagation; p != "" {
		return p
	}
	writesData := len(kinds.ListWrittenClaims(a.planned.Ref, a.planned.Live)) > 0
	if writesData || readiness.IsUnfinishedJob(a.planned.Ref, a.planned.Live) { // its successor must not run beside its Pods
		return metav1.DeletePropagationForeground
	}
	if p := a.exec.Policy.Propagation; p != "" {
		return p
	}
	return metav1.DeletePropagationBackground
}

// isMissing reports whether an object doesn't exist, or its kind isn't served any more. A server
// that is starting, or a proxy, may answer 404 for any kind. The object would then leave the
// record and stay in the cluster, so discovery has to confirm it.
func (s *scope) isMissing(ctx context.Context, o *plan.Object, err error) bool {
	switch {
	case err == nil:
		return false
	case isUnserved(err):
		s.exec.Client.InvalidateDiscovery()
		_, err = s.exec.Client.Mapping(ctx, o.Ref.GroupKind(), o.Mapping.GVK.Version)
		return isUnserved(err)
	default:
		return apierrors.IsNotFound(err)
	}
}

// retryUnserved requests a retry after a 404 for a kind that discovery still lists.
func (a attempt) retryUnserved(rep attemptReport, err error) attemptReport {
	rep.err = err
	rep.done = doneFailed
	if a.tries < maxInternalErrors {
		rep.done = doneTemporary
	}
	return rep
}

// applySetID returns the ID of the ApplySet that an object belongs to.
func applySetID(body map[string]any) string {
	return (&unstructured.Unstructured{Object: body}).GetLabels()[state.PartOfLabel]
}
