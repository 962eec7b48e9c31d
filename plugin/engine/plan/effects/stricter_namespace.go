package effects

import (
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	podsecurity "k8s.io/pod-security-admission/api"
	"k8s.io/pod-security-admission/policy"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// findStricterNamespaces reports the workloads whose next Pods a new Pod Security level or quota will refuse.
// It judges what the user may read, so that --fail-on pods-refused needs no further right.
func findStricterNamespaces(ctx context.Context, cv *clusterView) (out []finding) {
	for _, c := range cv.ListChanges() {
		switch {
		case cv.cluster == nil || c.After == nil:
		case enforcesNewLevel(c):
			out = append(out, cv.checkLevel(ctx, c)...)
		case c.Is(kinds.ResourceQuota) && c.DiffersAt("spec"):
			out = append(out, cv.checkNewQuota(ctx, c)...)
		}
	}
	for i := range out {
		out[i].mayRepeat = true
	}
	return out
}

func enforcesNewLevel(c *view.Change) bool {
	return c.Is(kinds.Namespace) &&
		c.IsEdit() &&
		readLevel(c.Before) != readLevel(c.After) &&
		readLevel(c.After).Level != podsecurity.LevelPrivileged
}

func readLevel(namespace map[string]any) podsecurity.LevelVersion {
	open := podsecurity.Policy{Enforce: podsecurity.LevelVersion{
		Level:   podsecurity.LevelPrivileged,
		Version: podsecurity.LatestVersion(),
	}}
	found, _ := podsecurity.PolicyToEvaluate(kinds.ReadLabels(fields.MapAt(namespace, "metadata", "labels")), open) // the server refuses invalid labels
	return found.Enforce
}

func (cv *clusterView) checkLevel(ctx context.Context, namespace *view.Change) (out []finding) {
	evaluator, err := policy.NewEvaluator(policy.DefaultChecks(), nil)
	if err != nil {
		return []finding{cannotJudge(namespace.Ref, refusedPods, err)}
	}
	residents, err := cv.listResidents(ctx, namespace.Ref.Name)
	if err != nil {
		out = append(out, partlyChecked(namespace.Ref, refusedPods, err))
	}
	level := readLevel(namespace.After)
	for _, ref := range sortRefs(residents) {
		judge := func(level podsecurity.LevelVersion, body map[string]any) policy.AggregateCheckResult {
			pod := decode[corev1.PodTemplateSpec](body)
			return policy.AggregateCheckResults(evaluator.EvaluatePod(level, &pod.ObjectMeta, &pod.Spec))
		}
		result := judge(level, residents[ref].admitted)
		if !result.Allowed && judge(readLevel(namespace.Before), residents[ref].before).Allowed {
			why := fmt.Sprintf("they violate the new Pod Security level %s (%s)",
				level.Level, wording.List(result.ForbiddenReasons, maxNames))
			out = append(out, cannotStart(ref, why).causedBy(namespace))
		}
	}
	return out
}

// checkNewQuota finds the limits that are below the use, and the resources that containers must now declare.
func (cv *clusterView) checkNewQuota(ctx context.Context, c *view.Change) (out []finding) {
	residents, err := cv.listResidents(ctx, c.Ref.Namespace)
	if err != nil {
		out = append(out, partlyChecked(c.Ref, refusedPods, err))
	}
	if len(residents) == 0 {
		return out
	}
	defaults, readErr := cv.listDefaults(ctx, c.Ref.Namespace)
	pods, _ := cv.ListPods(ctx, c.Ref.Namespace, view.Active) // listResidents has the same error
	before := decode[corev1.ResourceQuota](c.Before).Spec.Hard
	quota := decode[corev1.ResourceQuota](c.After)
	for _, name := range slices.Sorted(maps.Keys(quota.Spec.Hard)) {
		b := budget{quota: quota, name: name, hard: toMilli(quota.Spec.Hard[name]), defaults: defaults}
		old, wasLimited := before[name]
		if wasLimited && toMilli(old) <= b.hard {
			continue
		}
		for _, p := range pods {
			b.used += b.measureSpec(fields.MapAt(p.Object, "spec"))
		}
		for _, workload := range cv.GroupWorkloadChanges()[c.Ref.Namespace] {
			b.used += b.measureGrowth(workload)
		}
		if b.used > b.hard {
			out = append(out, warn(c.Ref, "refuses new Pods: %s", b.describe("the namespace", b.used)))
		}
		for _, ref := range sortRefs(residents) {
			if !wasLimited && readErr == nil && b.isUnspecifiedIn(fields.MapAt(residents[ref].after, "spec")) {
				out = append(out, cannotStart(ref, fmt.Sprintf("ResourceQuota %s requires %s in each container",
					quota.Name, name)).causedBy(c))
			}
		}
	}
	return out
}
