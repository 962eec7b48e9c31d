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

// addEffects gives a plan the effects of its selected part.
func (compared *objectPlan) addEffects(ctx context.Context, finder effects.Finder, selected *plan.Plan) error {
	find := finder.Find
	if compared.result.Planner.IsWhole {
		find = finder.FindInWhole
	}
	whole := compared.Plan
	whole.Findings = append(whole.Findings.Remarks(), find(ctx, selected)...)
	whole.Findings.Add(effects.CheckAnnotations(selected)...)
	if compared.guardsHandEdits() {
		whole.Findings.Add(preflight.WarnAboutSecretLosses(selected)...)
		whole.Findings.Add(preflight.WarnAboutHandEdits(selected)...)
	}
	return ctx.Err()
}

// guardsHandEdits reports whether the run applies the user's files, without --force-conflicts.
func (compared *objectPlan) guardsHandEdits() bool {
	policy := compared.result.Planner.Policy
	return policy.IsWhole && !policy.ForceConflicts && !compared.conn.loaded.File.IsBuiltIn
}

// findEffects adds the effects of a run that only applies the selected objects.
func (p *ReleasePlan) findEffects(ctx context.Context, only report.Selection) error {
	selected := report.SelectObjects(p.Plan, only)
	finder := p.compared.newFinder()
	finder.Hooks = p.files.releases().ListHookRuns(selected)
	return p.compared.addEffects(ctx, finder, selected)
}
