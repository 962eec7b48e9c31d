package hooks

import (
	"context"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/deletion"
)

// PlanDeletion passes the live object that a hook's delete policy would remove through the gate. It adds the
// result to the plan of the run. Jobs, ConfigMaps, accounts and similar hooks cause no request.
func (r Runner) PlanDeletion(
	ctx context.Context, gate deletion.Gate, run *plan.Plan, release string, desired helm.Hook,
) error {
	ref := desired.Object.Ref()
	isSecret := object.IsSecret(desired.Object.Body)
	keepsRunning := kinds.IsWorkload(ref) && ref.GroupKind() != kinds.Pod && !kinds.FindWorkload(ref.GroupKind()).Ends
	isHarmless := !deletion.MayHoldData(ref) && !isSecret && !keepsRunning
	if !slices.ContainsFunc(desired.DeletePolicies, desired.Deletes) || isHarmless {
		return nil
	}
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
	if isSecret {
		gate.NoteRegeneratedSecret(ctx, run, o)
		return nil
	}
	return h.judgeDeletion(ctx, gate, run, o)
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
	o.Send = o.Desired.Body
	o.Masking.Secrets = h.Hasher.Secrets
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
