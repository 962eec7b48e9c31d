package hooks

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// HiddenAnnotation has the paths of a hook's secret values as JSON. If the record lacks the hook, only the
// live object can tell a later diff which of its values to mask.
const HiddenAnnotation = "tazuna.pepabo.com/hook-hidden"

// compare returns the change from the last version of a hook to its new content, or nil if they are equal. If last is
// nil, the live object replaces it. If that can't be shown either, compare returns all of the content.
func (r Runner) compare(ctx context.Context, release string, desired helm.Hook, last *state.HookBody) *plan.Object {
	h := &hook{Runner: r, Hook: desired, release: release}
	_ = h.locate(ctx) // without a mapping, no live object is compared
	shown := h.Object.DeepCopy()
	shown.Unstructured().SetNamespace(cmp.Or(h.namespace, shown.Namespace()))
	var found *plan.Object
	var hidden []object.Path
	if last != nil {
		found = r.compareWithStored(shown, *last)
		hidden = last.Outlines.Evident().Exclude(last.Hidden)
	} else {
		found, hidden = h.compareWithLive(ctx, shown)
	}
	var o plan.Object
	switch {
	case found == nil:
		o = *planner.Against([]object.Object{shown}, nil, nil, nil).Objects[0]
	case len(found.Differences) == 0:
		return nil
	default:
		o = *found
		before := mask.AnchorPaths(o.Live, hidden)
		after := mask.AnchorPaths(shown.Body, r.Hasher.ListUnevident(shown.Body))
		o.Masking.Recorded = mask.HidePaths(o.Ref, slices.Concat(before, after))
	}
	o.Manifest = r.Manifest
	o.Masking.Masker = r.Masker.WithSecrets(r.Hasher.Secrets)
	o.AddFinding(plan.Detail(plan.TypeHook, "a hook of release %s", release))
	return &o
}

// compareWithStored ignores the name, which often changes with each run.
func (r Runner) compareWithStored(desired object.Object, last state.HookBody) *plan.Object {
	entry := state.Entry{Key: state.KeyOf(r.Manifest, desired), Body: last.Body, Hidden: last.Hidden, Outlines: last.Outlines}
	current := inventory.Found{Object: &unstructured.Unstructured{Object: compare.Normalize(desired.Body)}}
	old := object.Object{Body: inventory.RevealLastApplied(entry, current, r.Hasher)}.DeepCopy()
	old.Unstructured().SetName(desired.Name())
	old.Unstructured().SetNamespace(desired.Namespace())
	return planner.Against([]object.Object{desired}, []object.Object{old}, nil, nil).Objects[0]
}

// compareWithLive returns nil unless the live hook can be shown. hidden are the paths of its secret values.
func (h *hook) compareWithLive(ctx context.Context, desired object.Object) (_ *plan.Object, hidden []object.Path) {
	if h.mapping.GVR.Empty() {
		return nil, nil
	}
	live, err := h.find(ctx)
	if err != nil || live == nil || json.Unmarshal([]byte(live.GetAnnotations()[HiddenAnnotation]), &hidden) != nil {
		return nil, nil
	}
	desired = withAnnotations(desired, live.GetAnnotations()[helm.HookOfAnnotation], live.GetAnnotations()[HiddenAnnotation])
	p, err := h.planWrite(ctx, desired, map[object.Ref]*unstructured.Unstructured{h.ref(): live})
	if err != nil || p.Objects[0].Err != nil {
		return nil, nil
	}
	o := *p.Objects[0]
	o.SetOp(plan.OpUpdate, "") // also an immutable one, since a hook is usually replaced
	o.Differences = slice.Map(o.Differences, func(d plan.Difference) plan.Difference {
		if d.Verdict == plan.VerdictImmutable {
			d.Verdict = plan.VerdictChange
		}
		return d
	})
	return &o, hidden
}
