package planner

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// changedSetting is a ConfigMap or Secret whose values the run changes.
type changedSetting struct {
	after map[string]any
	keys  sets.Set[string]
}

func mayRestart(s *subject) bool {
	return ptr.Deref(s.planner.RestartsStale, false) && plan.SupportsRestarts(s.Ref)
}

// planRestarts plans the readers of changed settings again, with a higher count of restarts. So a restart is an ordinary
// update for all later steps.
func planRestarts(ctx context.Context, d *Draft) error {
	if !ptr.Deref(d.planner.RestartsStale, false) {
		return nil
	}
	changed := findChangedSettings(d)
	return cluster.RunUntilError(ctx, d.planner.concurrency(), d.subjects, func(_ int, s *subject) error {
		stays := s.Op == plan.OpNone || s.Op == plan.OpUpdate || s.Op == plan.OpAdopt
		if !mayRestart(s) || s.Live == nil || !stays || s.Strategy.LeftAlone() {
			return nil
		}
		return planRestart(ctx, s, changed)
	})
}

func findChangedSettings(d *Draft) map[object.Ref]changedSetting {
	found := map[object.Ref]changedSetting{}
	for _, s := range d.subjects {
		isSetting := s.Ref.GroupKind() == kinds.ConfigMap || s.Ref.GroupKind() == kinds.Secret
		onlyReturns := s.Past.Missing && s.hasRecordedContent()
		if !isSetting || !s.Op.Writes() || onlyReturns {
			continue
		}
		after := object.FoldStringData(s.PredictResult())
		found[s.Ref] = changedSetting{after, links.FindChangedKeys(s.Live, after)}
	}
	return found
}

func planRestart(ctx context.Context, s *subject, changed map[object.Ref]changedSetting) (err error) {
	sources := listChangedSources(s, changed)
	due := s.record.FindDueRestart(string(s.UID))
	if len(sources) == 0 && due == 0 {
		return nil
	}
	live := &unstructured.Unstructured{Object: s.Live}
	if s.HasOnlyMetadata() {
		live, err = s.readAgain(ctx, s.Mapping)
		if err != nil {
			return fmt.Errorf("read %s again: %w", s.Ref, err)
		}
		if live == nil {
			return fmt.Errorf("read %s again: %w", s.Ref, errChangedMeanwhile)
		}
	}
	after := live.Object
	if s.Op == plan.OpUpdate {
		after = s.PredictResult()
	}
	reloader := plan.ReadReloader(kinds.Template(s.Ref, after), after)
	isReloaded := slices.ContainsFunc(sources, func(ref object.Ref) bool { return reloader.Watches(ref, changed[ref].after, true) })
	count := readRestarts(s, live.Object)
	isNeeded := count < due || (len(sources) > 0 && !s.RestartsPods() && !isReloaded)
	restarts := isNeeded && plan.CanRestart(s.Ref, after) && !kinds.IsIdle(after)
	if !restarts && due == 0 {
		return nil
	}

	start := *s.unplanned
	start.Past.Awaited = start.Past.Awaited || due > 0 // the earlier run may have ended during the restart
	if restarts {
		start.Restart = plan.Restart{Count: count + 1, Sources: sources}
	}
	return planAgain(ctx, s, start, live)
}

// listChangedSources returns the changed settings in which a workload reads a changed key, sorted.
func listChangedSources(s *subject, changed map[object.Ref]changedSetting) (sources []object.Ref) {
	pod := kinds.PodSpec(s.Ref, s.Desired.Body)
	for ref, references := range links.GroupSettings(s.Ref, s.Desired.Body) {
		if keys := changed[ref].keys; len(keys) > 0 && len(links.FindKeysRead(pod, references, keys)) > 0 {
			sources = append(sources, ref)
		}
	}
	slices.SortFunc(sources, object.CompareRefs)
	return sources
}
