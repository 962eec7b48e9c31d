package run

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/helmcheck"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/deletion"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// playHooks reads the live objects of the hooks that run, and finds out what Helm does to them.
func (h *helmPrediction) playHooks(ctx context.Context) {
	runs := h.release.ListRuns(h.key.Namespace)
	for i := range runs {
		runs[i].Ref = h.placeHook(ctx, runs[i].Ref)
	}
	h.hooks = helmcheck.Hooks{
		Runs:     runs,
		Live:     h.readLiveHooks(ctx, runs),
		Deployed: collectRefs(h.deployed),
		Desired:  collectRefs(h.result.Objects),
	}
	h.course = h.hooks.Simulate()
	for i := range runs {
		runs[i].IsLost = runs[i].IsLost || h.course.Lost.Has(runs[i].Ref)
	}
}

func collectRefs(objects []object.Object) sets.Set[object.Ref] {
	refs := sets.New[object.Ref]()
	for _, o := range objects {
		refs.Insert(o.Ref())
	}
	return refs
}

// placeHook gives a hook the release's namespace if its kind needs one, and otherwise none.
func (h *helmPrediction) placeHook(ctx context.Context, ref object.Ref) object.Ref {
	mapping, err := h.conn.client.Mapping(ctx, ref.GroupKind(), "")
	switch {
	case err != nil: // the upgrade may only now define the kind
	case mapping.Namespaced:
		ref.Namespace = cmp.Or(ref.Namespace, h.key.Namespace)
	default:
		ref.Namespace = ""
	}
	return ref
}

// readLiveHooks adds a remark for each hook that it can't read, unless Helm simply replaces the object.
func (h *helmPrediction) readLiveHooks(ctx context.Context, runs []plan.HookRun) map[object.Ref]map[string]any {
	runs = slice.Filter(runs, helmcheck.NeedsLive)
	found := make([]map[string]any, len(runs))
	readErrs := cluster.TryEach(runs, func(i int, run plan.HookRun) (err error) {
		if run.Ref.Name != "" { // the server generates the name of some hooks
			found[i], err = h.conn.client.Lookup(ctx, run.Object.GVK().GroupVersion().String(), run.Ref.Kind, run.Ref.Namespace, run.Ref.Name)
		}
		return err
	})
	live := map[object.Ref]map[string]any{}
	for i, run := range runs {
		matters := !run.Deletes(helm.BeforeCreation) || deletion.MayHoldData(run.Ref)
		switch {
		case len(found[i]) > 0:
			live[run.Ref] = found[i]
		case matters && cluster.JudgeRead(readErrs[i]) != cluster.ReadAnswered:
			h.set.remarks.Add(newUncheckedFailure("whether an object has the name of the hook "+run.Ref.Brief(), readErrs[i]).About(run.Ref))
		}
	}
	return live
}

// showHooks adds the diffs of the changed hooks, and the names of those that run.
func (h *helmPrediction) showHooks(ctx context.Context, d *planner.Draft) (planner.Decision, error) {
	var stored []object.Object
	for _, o := range h.first.Hooks {
		o = o.DeepCopy()
		h.first.Controller.RemoveLabels(o.Body) // it depends on Flux's settings whether hooks get them
		stored = append(stored, o)
	}
	place := func(ref object.Ref) object.Ref { return h.placeHook(ctx, ref) }
	return planner.Decision{planner.AddHookWork(h.release.ShowHelmHooks(stored, d.Plan.Masker, place))}, nil
}

// addHookDeletions gives the plan the live objects that the delete policies of hooks destroy, so that they get effects.
// What an earlier hook has left only counts if it holds data or keeps running, as in our own plans.
func (h *helmPrediction) addHookDeletions(ctx context.Context, d *planner.Draft) (planner.Decision, error) {
	var work planner.HookWork
	gate := d.NewGate()
	gate.Desired = nil // Helm spares nothing for them
	planned := view.New(nil, d.Plan)
	bodies := plan.IndexHooks(h.hooks.Runs)
	for _, ref := range slices.SortedFunc(maps.Keys(bodies), object.CompareRefs) {
		if planned.Deletes(ref) && h.course.Lost.Has(ref) {
			work.Findings.Add(plan.Caution(plan.TypeHook,
				"%s becomes a hook. Helm runs the hook, and then deletes the object, because it has left the release", ref.Brief()).About(ref))
		}
		if !h.course.Destroyed.Has(ref) || planned.Deletes(ref) {
			continue
		}
		o := h.newHookDeletion(ref, bodies[ref])
		isLeftover := helmcheck.IsLeftByHook(o.Live)
		if !isLeftover {
			work.Findings.Add(plan.Caution(plan.TypeHook, "Helm %ss the existing %s, because a hook has that name", o.Op, ref.Brief()).About(ref))
		}
		soFar := *d.Plan
		soFar.HookDeletions = work.Deletions
		report := inspectHookDeletion(ctx, gate, &soFar, &o)
		o.Loss = report.Loss
		work.Findings.Add(report.Findings...)
		isWrittenAgain := h.hooks.Desired.Has(ref) && o.Op == plan.OpReplace
		isOfOthers := !isLeftover && !isWrittenAgain
		if deletion.LosesData(&o) || view.RunsContinuously(ref) || isOfOthers {
			work.Deletions = append(work.Deletions, &o)
		}
	}
	return planner.Decision{planner.AddHookWork(work)}, nil
}

func (h *helmPrediction) newHookDeletion(ref object.Ref, body map[string]any) plan.Object {
	live := unstructured.Unstructured{Object: h.hooks.Live[ref]}
	o := plan.Object{Ref: ref, Op: plan.OpDelete, Live: live.Object, UID: live.GetUID()}
	o.Masking.Masker = h.conn.loader.Masker(false).WithSecrets(h.set.liveSecrets)
	if !h.course.Lost.Has(ref) {
		o.SetOp(plan.OpReplace, "")
		o.Desired = placeObject(ref, body)
		o.Request.Send = o.Desired.Body
	}
	return o
}

// placeObject returns a copy of a hook with its namespace.
func placeObject(ref object.Ref, body map[string]any) object.Object {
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
			report.Findings.Add(newUncheckedFailure("which data Helm deletes with the hook "+o.Ref.Brief(), err).About(o.Ref))
		}
	}
	return report
}
