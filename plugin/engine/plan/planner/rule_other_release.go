package planner

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// isOfOwnRelease reports whether Helm's fields in the live object belong to a release of the run's charts. The objects of
// crds/ and of hooks name no release.
func (s *subject) isOfOwnRelease() bool {
	key := helm.FindRelease(s.Live)
	return s.hasCharts && (s.run.ownReleases[key] || (s.takesOver && key == helm.Key{}))
}

// refuseOtherRelease keeps a chart from changing the values of another Helm release that still exists.
func refuseOtherRelease(ctx context.Context, s *subject) (objectDecision, error) {
	key := helm.FindRelease(s.Live)
	isOfOtherRelease := s.hasCharts && key != (helm.Key{}) && !s.run.ownReleases[key]
	if !isOfOtherRelease || s.planner.Policy.AdoptApplied || s.entry.ContentHash != "" || !s.changesValues() {
		return nil, nil
	}
	body, err := s.run.releases.LastApplied(ctx, s.planner.Cluster, s.Ref, s.Live)
	if body == nil && err == nil { // an unreadable release may exist
		return nil, nil
	}
	const format = "Helm release %s in namespace %s has the object with different content: give it another name, or take it over with --adopt"
	return objectDecision{refuseUnless(plan.Adopt, fmt.Sprintf(format, key.Name, key.Namespace))}, nil
}

// markOverwritten marks an object of others whose values a chart changes. Helm refuses such a run, except for
// crds/, which belongs to no release. For other files, only the values of a Secret count, since no file has them.
func markOverwritten(_ context.Context, s *subject) (objectDecision, error) {
	overwrites := (s.hasCharts && !s.isFromCRDs) || s.overwritesSecretValues()
	if !overwrites || !s.Ownership.Untracked || s.planner.AdoptApplied || !s.changesValues() {
		return nil, nil
	}
	label := applySetLabel(s.Live)
	hasOutlived := label == s.label || (label != "" && kinds.IsDefinition(s.Ref))
	wasHook := object.Object{Body: s.Live}.Annotation(helm.HookAnnotation) != ""
	if hasOutlived || wasHook || s.run.ownReleases[helm.FindRelease(s.Live)] {
		return nil, nil
	}
	return objectDecision{overwriteForeign}, nil
}

// overwritesSecretValues is false for a generated Secret, which wins on every run.
func (s *subject) overwritesSecretValues() bool {
	if s.Ref.GroupKind() != kinds.Secret || s.Strategy.Authoritative {
		return false
	}
	return len(plan.ListReplacedKeys(s.Live, s.Request.Send)) > 0
}

// changesValues reports whether the write changes more than the owners of fields and the marks of tools.
func (s *subject) changesValues() bool {
	return s.Op.Writes() && slices.ContainsFunc(s.Differences, func(d plan.Difference) bool {
		return d.Verdict != plan.VerdictRelease && !strings.HasSuffix(d.Path, helm.ManagedByLabel)
	})
}
