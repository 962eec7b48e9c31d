package planner

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

// refuseOtherRelease keeps a chart from changing the values of another Helm release that still exists.
func refuseOtherRelease(ctx context.Context, t *target) error {
	key := helm.FindRelease(t.Live)
	if !t.hasCharts || key == (helm.Key{}) || t.run.ownReleases[key] || t.planner.Policy.AdoptApplied || t.entry.ContentHash != "" || !t.changesValues() {
		return nil
	}
	body, err := t.run.releases.LastApplied(ctx, t.planner.Cluster, t.Ref, t.Live)
	if body != nil || err != nil { // an unreadable release may exist
		t.RefuseUnless(plan.Adopt, fmt.Sprintf("Helm release %s in namespace %s has the object with different content: give it another name, or take it over with --adopt", key.Name, key.Namespace))
	}
	return nil
}

// markOverwritten marks an object of others whose values a chart changes. Helm refuses such a run.
func markOverwritten(_ context.Context, t *target) error {
	if !t.hasCharts || !t.Untracked || t.planner.AdoptApplied || !t.changesValues() {
		return nil
	}
	label := applySetLabel(t.Live)
	hasOutlived := label == t.label || (label != "" && kinds.IsDefinition(t.Ref))
	wasHook := object.Object{Body: t.Live}.Annotation(helm.HookAnnotation) != ""
	t.OverwritesForeign = !hasOutlived && !wasHook && !t.run.ownReleases[helm.FindRelease(t.Live)]
	return nil
}

// changesValues reports whether the write changes more than the owners of fields and the marks of tools.
func (t *target) changesValues() bool {
	return t.Op.Writes() && slices.ContainsFunc(t.Differences, func(d plan.Difference) bool {
		return d.Verdict != plan.VerdictRelease && !strings.HasSuffix(d.Path, helm.ManagedByLabel)
	})
}
