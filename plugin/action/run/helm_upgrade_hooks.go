package run

import (
	"cmp"
	"context"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/helmcheck"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/deletion"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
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
			h.set.remarks.Add(helmcheck.DescribeUnchecked("whether an object has the name of the hook "+run.Ref.Brief(), readErrs[i]).About(run.Ref))
		}
	}
	return live
}
