package hooks

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/planner"
)

// HiddenAnnotation has the paths of a hook's secret values as JSON. No record lists a hook, so only the
// live object can tell a later diff which of its values to mask.
const HiddenAnnotation = "tazuna.pepabo.com/hook-hidden"

// Compare returns the change from the live object of a hook to its new content, or nil if they are equal.
// If that object is missing or unreadable, or its secret values are unknown, it returns all of the content.
func (r Runner) Compare(ctx context.Context, release string, desired helm.Hook) *plan.Object {
	h := &hook{Runner: r, Hook: desired, release: release}
	_ = h.locate(ctx) // without a mapping, all of the content is shown
	shown := h.Object.DeepCopy()
	shown.Unstructured().SetNamespace(cmp.Or(h.namespace, shown.Namespace()))
	o := planner.Against([]object.Object{shown}, nil, nil, nil).Objects[0]
	change, hidden := h.compareWithLive(ctx, shown)
	if change != nil {
		o = change
		if len(o.Differences) == 0 {
			return nil
		}
		o.Masking.Recorded = mask.HidePaths(o.Ref, slices.Concat(mask.AnchorPaths(o.Live, hidden), mask.AnchorPaths(shown.Body, r.Hasher.Hidden(shown.Body))))
	}
	o.Manifest = r.Manifest
	o.Masking.Secrets = r.Hasher.Secrets
	o.AddFinding(plan.Note(plan.TypeHook, "a hook of release %s", release))
	return o
}

// compareWithLive returns nil unless the live hook can be shown. hidden are the paths of its secret values.
func (h *hook) compareWithLive(ctx context.Context, desired object.Object) (o *plan.Object, hidden []object.Path) {
	if h.mapping.GVR.Empty() {
		return nil, nil
	}
	live, err := h.find(ctx)
	if err != nil || live == nil || json.Unmarshal([]byte(live.GetAnnotations()[HiddenAnnotation]), &hidden) != nil {
		return nil, nil
	}
	desired = withAnnotations(desired, live.GetAnnotations()[MarkAnnotation], live.GetAnnotations()[HiddenAnnotation])
	p, err := h.planWrite(ctx, desired, map[object.Ref]*unstructured.Unstructured{h.ref(): live})
	if err != nil || p.Objects[0].Err != nil {
		return nil, nil
	}
	o = p.Objects[0]
	o.SetOp(plan.OpUpdate, "") // also an immutable one, since a hook is usually replaced
	for i, d := range o.Differences {
		if d.Verdict == plan.VerdictImmutable {
			o.Differences[i].Verdict = plan.VerdictChange
		}
	}
	return o, hidden
}
