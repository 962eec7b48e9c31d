package run

import (
	"context"
	"slices"
	"sync"

	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/preflight"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/effects"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

func (compared *objectPlan) newFinder() effects.Finder {
	finder := effects.Finder{Cluster: compared.conn.client, Pods: compared.result.Pods}
	finder.IsPreview = compared.conn.loaded.File.IsPreview(compared.conn.loaded.Source.Environment)
	finder.IsPreviewSet = compared.conn.newPreviewTest()
	for _, in := range compared.set.manifests {
		if in.Unselected {
			finder.Unselected = append(finder.Unselected, in.Objects...)
		}
	}
	return finder
}

// newPreviewTest returns effects.Finder.IsPreviewSet. If the records can't be listed, no ApplySet is that of a preview.
func (conn *connection) newPreviewTest() func(context.Context, string) bool {
	newReader := sync.OnceValue(conn.store.NewReader)
	return func(ctx context.Context, id string) bool {
		headers, err := newReader().List(ctx)
		if err != nil {
			klog.V(2).InfoS("the previews are unknown", "error", err)
		}
		return slices.ContainsFunc(headers, func(h state.Header) bool {
			isPreview := h.HasPreviewNamespace || (!h.IsInstallation && conn.loaded.File.IsPreview(h.Qualifier))
			return isPreview && h.ApplySetID() == id
		})
	}
}

// effectSearch finds the effects of a plan, or of its selected part.
type effectSearch func(ctx context.Context, selected *plan.Plan) plan.Findings

// findEffects is the effectSearch of a run that applies what it can.
func findEffects(finder effects.Finder) effectSearch {
	return func(ctx context.Context, selected *plan.Plan) plan.Findings {
		return append(finder.Find(ctx, selected), effects.CheckAnnotations(selected)...)
	}
}

// findEffects is the effectSearch of diff and apply, which write all or nothing. It also guards edits by hand.
func (p *ReleasePlan) findEffects(ctx context.Context, selected *plan.Plan) plan.Findings {
	finder := p.compared.newFinder()
	finder.IsAtomic = p.inputs.options.isAtomic
	finder.Hooks = p.files.releases().ListHookRuns(selected)
	found := append(finder.FindInWhole(ctx, selected), effects.CheckAnnotations(selected)...)
	if p.inputs.settings.ForceConflicts || p.files.conn.loaded.File.IsBuiltIn {
		return found
	}
	return slices.Concat(found, preflight.WarnAboutSecretLosses(selected), preflight.WarnAboutHandEdits(selected))
}

// addEffects gives the review the effects of the selected objects. It returns the review of those objects.
func (compared *objectPlan) addEffects(ctx context.Context, search effectSearch, only report.Selection) (*plan.Review, error) {
	review := compared.review
	selected := report.SelectObjects(compared.Plan, only)
	review.Findings = append(review.Findings.Remarks(), search(ctx, selected)...)
	return review.WithPlan(selected), ctx.Err()
}
