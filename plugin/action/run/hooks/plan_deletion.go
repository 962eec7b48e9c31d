package hooks

import (
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/deletion"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// planDeletion decides what happens to the object that an earlier run of a hook has left. run is the plan around it.
func (r Runner) planDeletion(
	ctx context.Context, gate deletion.Gate, run *plan.Plan, release string, desired helm.Hook,
) (work planner.HookWork, _ error) {
	if followsPolicy(desired) {
		return work, nil
	}
	ref := desired.Object.Ref()
	h := &hook{Runner: r, Hook: desired, release: release}
	o, err := h.readDeletion(ctx)
	if cluster.IsFailedRead(err) && kinds.IsBuiltIn(ref.Group) { // otherwise this run may repair the API of the kind
		return work, fmt.Errorf("check the hook %s of release %s: %w", ref, release, err)
	}
	if cluster.JudgeRead(err) != cluster.ReadAnswered && deletion.MayHoldData(ref) {
		return h.spare("it can't be read: " + err.Error()), nil
	}
	if o == nil {
		return work, nil
	}
	switch ref.GroupKind() {
	case kinds.Job, kinds.Pod:
		work.Findings.Add(h.describeEarlierRun(o))
	case kinds.Secret:
		work.Findings = slices.Concat(gate.NoteRegeneratedSecret(ctx, o), gate.NoteFoundClaims(ctx, o))
		work.Updates, err = h.planSecretUpdate(ctx, o)
		return work, err
	case kinds.ServiceAccount:
		if reason := gate.CheckHookAccount(ctx, run, o.Ref); reason != "" {
			return h.spare(reason), nil
		}
	default:
		return h.judgeDeletion(ctx, gate, run, *o)
	}
	return work, nil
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

// planSecretUpdate returns the update of a Secret, if it replaces values that others may have written.
func (h *hook) planSecretUpdate(ctx context.Context, o *plan.Object) ([]*plan.Object, error) {
	live := &unstructured.Unstructured{Object: o.Live}
	isOfOthers := func(e metav1.ManagedFieldsEntry) bool { return e.Manager != h.Policy.FieldManager }
	if !slices.ContainsFunc(live.GetManagedFields(), isOfOthers) || len(plan.ListReplacedKeys(o.Live, object.FoldStringData(o.Request.Send))) == 0 {
		return nil, nil
	}
	p, err := h.planWrite(ctx, o.Desired, map[object.Ref]*unstructured.Unstructured{o.Ref: live})
	if err != nil {
		return nil, fmt.Errorf("check the hook %s of release %s: %w", o.Ref, h.release, err)
	}
	return p.Objects, nil
}

// describeEarlierRun is for a Job or a Pod that the delete policy keeps.
func (h *hook) describeEarlierRun(o *plan.Object) plan.Finding {
	f := plan.Note(plan.TypeHook, "manifest %s: the hook %s has finished in an earlier run, so it is replaced and runs again",
		h.Manifest, o.Ref)
	if !readiness.HasFinished(o.Live) {
		f = plan.Note(plan.TypeHook,
			"manifest %s: the hook %s of an earlier run hasn't finished, and isn't replaced before that. If it is stuck, delete it",
			h.Manifest, o.Ref)
	}
	return f.In(h.Manifest).About(o.Ref)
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
	o := *h.newDeletion(live)
	o.SetOp(plan.OpReplace, "")
	o.Desired = h.withMark()
	o.Request.Send = o.Desired.Body
	o.Masking.Masker = h.Masker.WithSecrets(h.Hasher.Secrets)
	if h.Deletes(helm.OnSuccess) {
		o.SetOp(plan.OpDelete, "")
	}
	return &o, nil
}

func (h *hook) judgeDeletion(ctx context.Context, gate deletion.Gate, run *plan.Plan, o plan.Object) (work planner.HookWork, _ error) {
	if deletion.MayHoldData(o.Ref) {
		report, err := gate.CheckHook(ctx, run, &o)
		if err != nil {
			return work, fmt.Errorf("check the hook %s of release %s: %w", o.Ref, h.release, err)
		}
		if report.Reason != "" {
			work = h.spare(report.Reason)
			work.Findings = slices.Concat(report.Findings, work.Findings)
			return work, nil
		}
		work.Findings = report.Findings
		o.Loss = report.Loss
	}
	losesData := deletion.LosesData(&o)
	if losesData {
		work.Findings.Add(plan.Caution(plan.TypeHook,
			"manifest %s: the delete policy of the hook %s deletes the existing object with its data",
			h.Manifest, o.Ref).In(h.Manifest).About(o.Ref))
	}
	isCertain := h.Deletes(helm.BeforeCreation) || h.Deletes(helm.OnSuccess)
	if losesData || (isCertain && kinds.IsWorkload(o.Ref)) {
		work.Deletions = []*plan.Object{&o}
	}
	return work, nil
}

func (h *hook) spare(reason string) planner.HookWork {
	note := plan.Note(plan.TypeHook, "manifest %s: the hook %s is updated in place and not deleted: %s", h.Manifest, h.ref(), reason)
	return planner.HookWork{Spared: []object.Ref{h.Object.Ref()}, Findings: plan.Findings{note.In(h.Manifest).About(h.ref())}}
}
