package helmcheck

import (
	"context"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/deletion"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// HookDeletions is the rule for the objects that Helm deletes with its hooks.
type HookDeletions struct {
	Hooks
	Course Simulation
	Masker mask.Masker
}

// Decide gives the plan the live objects that the delete policies of hooks destroy, so that they get effects.
// What an earlier hook has left only counts if it holds data or keeps running, as in our own plans.
func (h HookDeletions) Decide(ctx context.Context, d *planner.Draft) (planner.Decision, error) {
	var work planner.HookWork
	gate := d.NewGate()
	gate.Desired = nil // Helm spares nothing for them
	planned := view.New(nil, d.Plan)
	bodies := plan.IndexHooks(h.Runs)
	for _, ref := range slices.SortedFunc(maps.Keys(bodies), object.CompareRefs) {
		if planned.Deletes(ref) && h.Course.Lost.Has(ref) {
			work.Findings.Add(plan.Caution(plan.TypeHook,
				"%s becomes a hook. Helm runs the hook, and then deletes the object, because it has left the release", ref.Brief()).About(ref))
		}
		if !h.Course.Destroyed.Has(ref) || planned.Deletes(ref) {
			continue
		}
		o := h.newHookDeletion(ref, bodies[ref])
		isLeftover := IsLeftByHook(o.Live)
		if !isLeftover {
			work.Findings.Add(plan.Caution(plan.TypeHook, "Helm %ss the existing %s, because a hook has that name", o.Op, ref.Brief()).About(ref))
		}
		soFar := *d.Plan
		soFar.HookDeletions = work.Deletions
		report := inspectHookDeletion(ctx, gate, &soFar, &o)
		o.Loss = report.Loss
		work.Findings.Add(report.Findings...)
		isWrittenAgain := h.Desired.Has(ref) && o.Op == plan.OpReplace
		isOfOthers := !isLeftover && !isWrittenAgain
		if deletion.LosesData(&o) || view.RunsContinuously(ref) || isOfOthers {
			work.Deletions = append(work.Deletions, &o)
		}
	}
	return planner.Decision{planner.AddHookWork(work)}, nil
}

func (h HookDeletions) newHookDeletion(ref object.Ref, body map[string]any) plan.Object {
	live := unstructured.Unstructured{Object: h.Live[ref]}
	o := plan.Object{Ref: ref, Op: plan.OpDelete, Live: live.Object, UID: live.GetUID()}
	o.Masking.Masker = h.Masker
	if !h.Course.Lost.Has(ref) {
		o.SetOp(plan.OpReplace, "")
		o.Desired = PlaceHook(ref, body)
		o.Request.Send = o.Desired.Body
	}
	return o
}

// PlaceHook returns a copy of a hook with its namespace.
func PlaceHook(ref object.Ref, body map[string]any) object.Object {
	o := object.Object{Body: body}.DeepCopy()
	o.Unstructured().SetNamespace(ref.Namespace)
	return o
}

// inspectHookDeletion finds what goes with a deleted object, and which running Pods it affects.
func inspectHookDeletion(ctx context.Context, gate deletion.Gate, p *plan.Plan, o *plan.Object) (report deletion.HookReport) {
	switch {
	case o.Ref.GroupKind() == kinds.Secret:
		report.Findings = gate.NoteRegeneratedSecret(ctx, o)
	case o.Ref.GroupKind() == kinds.ServiceAccount:
		if reason := gate.CheckHookAccount(ctx, p, o.Ref); reason != "" {
			report.Findings.Add(plan.Note(plan.TypeHook, "Helm deletes the hook %s: %s", o.Ref.Brief(), reason).About(o.Ref))
		}
	case deletion.MayHoldData(o.Ref):
		var err error
		report, err = gate.DescribeHook(ctx, p, o)
		if err != nil {
			report.Findings.Add(DescribeUnchecked("which data Helm deletes with the hook "+o.Ref.Brief(), err).About(o.Ref))
		}
	}
	return report
}
