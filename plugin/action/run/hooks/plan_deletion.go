package hooks

import (
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/deletion"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// PlanDeletion decides what happens to the object that an earlier run of a hook has left. It adds the result to the
// plan of the run.
func (r Runner) PlanDeletion(
	ctx context.Context, gate deletion.Gate, run *plan.Plan, release string, desired helm.Hook,
) error {
	if followsPolicy(desired) {
		return nil
	}
	ref := desired.Object.Ref()
	h := &hook{Runner: r, Hook: desired, release: release}
	o, err := h.readDeletion(ctx)
	if cluster.IsFailedRead(err) && kinds.IsBuiltIn(ref.Group) { // otherwise this run may repair the API of the kind
		return fmt.Errorf("check the hook %s of release %s: %w", ref, release, err)
	}
	if cluster.JudgeRead(err) != cluster.ReadAnswered && deletion.MayHoldData(ref) {
		h.spare(run, "it can't be read: "+err.Error())
	}
	if o == nil {
		return nil
	}
	switch ref.GroupKind() {
	case kinds.Job, kinds.Pod:
		h.announceEarlierRun(run, o)
	case kinds.Secret:
		gate.NoteRegeneratedSecret(ctx, run, o)
		gate.NoteFoundClaims(ctx, run, o)
		return h.planSecretUpdate(ctx, run, o)
	case kinds.ServiceAccount:
		if reason := gate.CheckHookAccount(ctx, run, o.Ref); reason != "" {
			h.spare(run, reason)
		}
	default:
		return h.judgeDeletion(ctx, gate, run, o)
	}
	return nil
}

// followsPolicy reports whether the delete policy of a hook decides alone. Its earlier object then causes no request.
func followsPolicy(h helm.Hook) bool {
	ref := h.Object.Ref()
	isNeverDeleted := !slices.ContainsFunc(h.DeletePolicies, h.Deletes)
	switch ref.GroupKind() {
	case kinds.Job, kinds.Pod:
		return h.Deletes(helm.BeforeCreation)
	case kinds.Secret, kinds.ServiceAccount:
		return isNeverDeleted
	}
	keepsRunning := kinds.IsWorkload(ref) && !kinds.FindWorkload(ref.GroupKind()).Ends
	return isNeverDeleted || (!deletion.MayHoldData(ref) && !keepsRunning)
}

// planSecretUpdate adds the update of a Secret to the plan, if it replaces values that others may have written.
func (h *hook) planSecretUpdate(ctx context.Context, run *plan.Plan, o *plan.Object) error {
	live := &unstructured.Unstructured{Object: o.Live}
	isOfOthers := func(e metav1.ManagedFieldsEntry) bool { return e.Manager != h.Policy.FieldManager }
	if !slices.ContainsFunc(live.GetManagedFields(), isOfOthers) || len(plan.ListReplacedKeys(o.Live, object.FoldStringData(o.Request.Send))) == 0 {
		return nil
	}
	p, err := h.planWrite(ctx, o.Desired, map[object.Ref]*unstructured.Unstructured{o.Ref: live})
	if err != nil {
		return fmt.Errorf("check the hook %s of release %s: %w", o.Ref, h.release, err)
	}
	run.HookUpdates = append(run.HookUpdates, p.Objects...)
	return nil
}

// announceEarlierRun is for a Job or a Pod that the delete policy keeps.
func (h *hook) announceEarlierRun(run *plan.Plan, o *plan.Object) {
	f := plan.Note(plan.TypeHook, "manifest %s: the hook %s has finished in an earlier run, so it is replaced and runs again",
		h.Manifest, o.Ref)
	if !readiness.HasFinished(o.Live) {
		f = plan.Note(plan.TypeHook,
			"manifest %s: the hook %s of an earlier run hasn't finished, and isn't replaced before that. If it is stuck, delete it",
			h.Manifest, o.Ref)
	}
	run.Findings.Add(f.In(h.Manifest).About(o.Ref))
}

// readDeletion returns the deletion or replacement of the live object, or nil if the hook has none.
func (h *hook) readDeletion(ctx context.Context) (*plan.Object, error) {
	if err := h.locate(ctx); err != nil {
		return nil, err
	}
	live, err := h.find(ctx)
	if err != nil {
		return nil, err
	}
	if live == nil || live.GetDeletionTimestamp() != nil || !h.belongsToRelease(live) {
		return nil, nil
	}
	o := h.newDeletion(live)
	o.SetOp(plan.OpReplace, "")
	o.Desired = h.withMark()
	o.Request.Send = o.Desired.Body
	o.Masking.Masker = h.Masker.WithSecrets(h.Hasher.Secrets)
	if h.Deletes(helm.OnSuccess) {
		o.SetOp(plan.OpDelete, "")
	}
	return o, nil
}

func (h *hook) judgeDeletion(ctx context.Context, gate deletion.Gate, run *plan.Plan, o *plan.Object) error {
	if deletion.MayHoldData(o.Ref) {
		reason, err := gate.CheckHook(ctx, run, o)
		if err != nil {
			return fmt.Errorf("check the hook %s of release %s: %w", o.Ref, h.release, err)
		}
		if reason != "" {
			h.spare(run, reason)
			return nil
		}
	}
	losesData := deletion.LosesData(o)
	if losesData {
		run.Findings.Add(plan.Caution(plan.TypeHook,
			"manifest %s: the delete policy of the hook %s deletes the existing object with its data",
			h.Manifest, o.Ref).In(h.Manifest).About(o.Ref))
	}
	isCertain := h.Deletes(helm.BeforeCreation) || h.Deletes(helm.OnSuccess)
	if losesData || (isCertain && kinds.IsWorkload(o.Ref)) {
		run.HookDeletions = append(run.HookDeletions, o)
	}
	return nil
}

func (h *hook) spare(run *plan.Plan, reason string) {
	run.SparedHooks = append(run.SparedHooks, h.Object.Ref())
	run.Findings.Add(plan.Note(plan.TypeHook,
		"manifest %s: the hook %s is updated in place and not deleted: %s",
		h.Manifest, h.ref(), reason).In(h.Manifest).About(h.ref()))
}
