package apply

import (
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/admission"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/apierror"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/takeover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
)

// sendDryRun sends the write of an object as a dry run, without preconditions.
func (s *scope) sendDryRun(ctx context.Context, o *plan.Object) error {
	isApplied := o.Op.Writes() && o.Op != plan.OpReplace && o.MappingKnown && !o.Mapping.SupportsOnlyPut() && !o.Request.HasRepeats
	if !isApplied {
		return nil
	}
	policy := s.exec.Policy
	if o.Request.Patch == nil {
		options := cluster.ApplyOptions{
			DryRun:     true,
			Force:      o.Request.Force,
			Manager:    policy.FieldManager,
			Validation: policy.Validation,
		}
		_, err := s.exec.Client.Apply(ctx, o.Mapping, o.Request.Send, options)
		return err
	}
	options := cluster.WriteOptions{DryRun: true, Manager: takeover.PatchManager, Validation: policy.Validation}
	_, err := s.exec.Client.Patch(ctx, o.Mapping, o.Ref.Namespace, o.Ref.Name, types.JSONPatchType, o.Request.Patch.Data, options)
	if apierrors.IsConflict(err) { // the write plans the object again
		return nil
	}
	return err
}

// repeatDryRun asks the server again about an object that the plan couldn't verify. n is the group of that dry run.
// Only a refusal fails the object. Any other error is left to its write.
func (r *run) repeatDryRun(n *node) {
	n.phase = phaseRunning
	o := n.dryRunFor.planned
	go func() {
		err := r.retry(r.requests, isRefusal, func() error { return r.sendDryRun(r.requests, o) })
		r.loop.Post(func() { r.endDryRun(n, err) })
	}()
}

func (r *run) endDryRun(n *node, err error) {
	n.phase = phaseSettled
	if !isRefusal(err) {
		r.openEdges(n, order.NeedDone)
		return
	}
	checked := n.dryRunFor
	if checked.phase == phaseBlocked {
		r.fail(checked, r.texts.explainError(checked, "the server still refuses it: ", err))
	}
	n.blocked = &explanation{reason: checked.name() + " doesn't pass its dry run"}
	r.endEdges(n)
}

// isRefusal reports whether validation or admission has judged an object, and refuses it.
func isRefusal(err error) bool {
	return err != nil && apierror.IsDenial(err) && !apierror.IsWebhookFailure(err) && !apierror.IsDryRunUnsupported(err)
}

// retry repeats a request while admission may not know the run's earlier writes. It runs outside the loop.
func (s *scope) retry(ctx context.Context, mayPass func(error) bool, send func() error) error {
	for tries := 1; ; tries++ {
		err := send()
		if err == nil || !mayPass(err) || tries == maxStaleRefusals {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-s.clock.After(backoff(tries)):
		}
	}
}

// mayBeStale reports whether a refusal may end when admission knows the other writes of the run.
func (a attempt) mayBeStale(o *plan.Object, err error) bool {
	if !isRefusal(err) || a.tries >= maxStaleRefusals || o.IsRemovedFromFiles() {
		return false
	}
	refusal := admission.Refusal{Object: o, Err: err}
	collides := func(w plan.Wait) bool { return w.Purpose == plan.ForExclusive && refusal.IsCollisionWith(w.For) }
	if slices.ContainsFunc(o.Handover.Waits, collides) {
		return true
	}
	if o.Handover.HasWait(plan.ForExclusive) && apierror.IsCurable(err) { // a quota still counts the current holder
		return true
	}
	causes, readErr := refusal.FindCauses(a.work, a.plan.Objects, pods.NewReader(a.exec.Client))
	return len(causes) > 0 || cluster.IsFailedRead(readErr)
}
