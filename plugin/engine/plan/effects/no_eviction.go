package effects

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// findBlockedEvictions reports the disruption budgets that newly allow no eviction of Pods that run now.
func findBlockedEvictions(ctx context.Context, cv *clusterView) (out []finding) {
	namespaces, suspects := cv.groupByNamespace(func(c *view.Change) bool {
		scalesDown := view.RunsContinuously(c.Ref) &&
			c.CountPodsAfter() > 0 &&
			c.DiffersAt("spec", "replicas") &&
			c.CountPodsAfter() < c.CountPodsBefore()
		return scalesDown || (c.Is(kinds.PodDisruptionBudget) && c.After != nil && c.DiffersAt("spec"))
	})
	for _, namespace := range namespaces {
		found, err := cv.checkBudgets(ctx, namespace)
		out = append(out, found...)
		if err != nil {
			out = append(out, notChecked(suspects[namespace][0].Ref, "blocked evictions", err))
		}
	}
	return out
}

func (cv *clusterView) checkBudgets(ctx context.Context, namespace string) (out []finding, readErr error) {
	pods, err := cv.ListPods(ctx, namespace, view.Active)
	if err != nil {
		return nil, err
	}
	if len(pods) == 0 {
		return nil, nil
	}
	now, later := cv.PredictBackends(namespace, pods)
	before, readErr := cv.ListBefore(ctx, kinds.PodDisruptionBudget, namespace)
	after, _ := cv.ListAfter(ctx, kinds.PodDisruptionBudget, namespace) // it has the same error
	blocked := sets.New[string]()                                       // names and selectors, since either may change
	for ref, body := range before {
		selector := links.FindSelector(ref, body)
		if selector != nil && explainNoEviction(body, len(now.Index.Find(selector))) != "" {
			blocked.Insert(ref.Name, selector.String())
		}
	}
	for _, ref := range sortRefs(after) {
		selector := links.FindSelector(ref, after[ref])
		if selector == nil || blocked.HasAny(ref.Name, selector.String()) {
			continue
		}
		isNewAndUnused := before[ref] == nil && len(now.Index.Find(selector)) == 0
		if isNewAndUnused {
			continue
		}
		selected := later.Index.Find(selector)
		causes := listCauses(nil, selected)
		why := explainNoEviction(after[ref], countReplicas(selected))
		if why != "" && (len(causes) > 0 || cv.FindChange(ref) != nil) {
			f := warn(ref, "allows no eviction, so nodes can't be drained: %s", why).causedBy(causes...)
			f.quoted = before[ref]
			out = append(out, f)
		}
	}
	return out, readErr
}

// countReplicas counts the Pods of unchanged workloads, and the replicas of changed ones.
func countReplicas(pods []view.Backend) (n int) {
	counted := sets.New[*view.Change]()
	for _, b := range pods {
		if b.Source == nil || !kinds.IsWorkload(b.Source.Ref) {
			n++
		} else if !counted.Has(b.Source) {
			n += b.Source.CountPodsAfter()
			counted.Insert(b.Source)
		}
	}
	return n
}

// explainNoEviction returns "" if a budget allows to evict one of so many healthy Pods.
func explainNoEviction(body map[string]any, pods int) string {
	read := func(field string) (int, bool) {
		n, err := intstr.GetScaledValueFromIntOrPercent(new(intstr.Parse(fmt.Sprint(object.Field(body, "spec", field)))), pods, true)
		return n, err == nil && pods > 0
	}
	if n, isSet := read("maxUnavailable"); isSet && n == 0 {
		return "maxUnavailable is 0"
	}
	if n, isSet := read("minAvailable"); isSet && n >= pods {
		return "minAvailable needs " + describeAll(pods, "Pod")
	}
	return ""
}
