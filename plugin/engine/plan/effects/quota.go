package effects

import (
	"context"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"
	podresource "k8s.io/component-helpers/resource"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// decode returns the typed form of a body. An invalid body gives an empty value, and so no finding.
func decode[T any](body map[string]any) T {
	var typed, empty T
	if runtime.DefaultUnstructuredConverter.FromUnstructured(body, &typed) != nil {
		return empty
	}
	return typed
}

// budget is one resource of a quota. Amounts are in thousandths.
type budget struct {
	quota      corev1.ResourceQuota
	name       corev1.ResourceName
	hard, used float64
	// growth is the sum of measureGrowth for all workloads of the namespace.
	growth float64
	// freedLast is the part of it that deletions only give back at the end of the run.
	freedLast float64
	// isNew is set if the server hasn't counted the use yet. It is then at least 0.
	isNew    bool
	defaults []corev1.LimitRangeItem
}

// checkQuotas returns the worst finding about the quotas in the namespace of a workload.
func (cv *clusterView) checkQuotas(ctx context.Context, c *view.Change) []finding {
	if !view.RunsContinuously(c.Ref) {
		return nil
	}
	budgets, err := cv.findBudgets(ctx, c.Ref.Namespace)
	if err != nil {
		return []finding{notChecked(c.Ref, "quotas", err)}
	}
	var slow []finding
	for _, b := range budgets {
		others := b.growth - b.measureGrowth(c)
		final := b.used + others + b.measureGrowth(c)
		least := b.measurePeak(c, false) + min(others, 0)
		most := b.measurePeak(c, true) + min(others, 0)
		switch {
		case b.isNew:
		case final > b.hard && b.measureGrowth(c) > 0:
			return []finding{warn(c.Ref, "can't start all new Pods: %s", b.describe("the plan", final))}
		case least > b.hard:
			return []finding{warn(c.Ref, "can't finish its rollout: %s", b.describe("the surge", least))}
		case most > b.hard:
			slow = []finding{inform(c.Ref, "rolls out more slowly: %s", b.describe("the full surge", most))}
		}
	}
	return slow
}

func (cv *clusterView) findBudgets(ctx context.Context, namespace string) ([]budget, error) {
	return cv.budgets.Get(namespace, func() ([]budget, error) { return cv.listBudgets(ctx, namespace) })
}

func (cv *clusterView) listBudgets(ctx context.Context, namespace string) ([]budget, error) {
	quotas, err := cv.ListAfter(ctx, kinds.ResourceQuota, namespace)
	if err != nil {
		return nil, err
	}
	if len(quotas) == 0 {
		return nil, nil
	}
	defaults, err := cv.listDefaults(ctx, namespace)
	live, _ := cv.ListBefore(ctx, kinds.ResourceQuota, namespace) // ListAfter has read it
	var out []budget
	for _, ref := range sortRefs(quotas) {
		quota := decode[corev1.ResourceQuota](quotas[ref])
		status := decode[corev1.ResourceQuotaStatus](fields.MapAt(live[ref], "status"))
		for _, name := range slices.Sorted(maps.Keys(quota.Spec.Hard)) {
			used, isCounted := status.Used[name]
			b := budget{
				quota:    quota,
				name:     name,
				hard:     toMilli(quota.Spec.Hard[name]),
				used:     toMilli(used),
				isNew:    !isCounted,
				defaults: defaults,
			}
			for _, c := range cv.GroupWorkloadChanges()[namespace] {
				growth := b.measureGrowth(c)
				b.growth += growth
				if c.After == nil && !c.Handover.StopsFirst() {
					b.freedLast -= growth
				}
			}
			out = append(out, b)
		}
	}
	return out, err
}

func toMilli(q resource.Quantity) float64 { return float64(q.MilliValue()) }

func (b budget) describe(who string, amount float64) string {
	hard := b.quota.Spec.Hard[b.name]
	return who + " needs " + string(b.name) + "=" + resource.NewMilliQuantity(int64(amount), hard.Format).String() +
		", and ResourceQuota " + b.quota.Name + " allows " + hard.String()
}

// measureGrowth returns how much more a workload uses after its rollout.
func (b budget) measureGrowth(c *view.Change) float64 {
	before := b.measureSpec(kinds.PodSpec(c.Ref, c.Before))
	after := b.measureSpec(kinds.PodSpec(c.Ref, c.After))
	kept := min(c.CountPodsBefore(), c.CountPodsAfter())
	if c.EndsAllPods() {
		kept = 0
	}
	return float64(kept-c.CountPodsBefore())*before + float64(c.CountPodsAfter()-kept)*after
}

// measurePeak returns the highest use during a rollout, either with the full surge or with as few
// Pods as maxUnavailable allows.
func (b budget) measurePeak(c *view.Change, withSurge bool) float64 {
	before := b.measureSpec(kinds.PodSpec(c.Ref, c.Before))
	after := b.measureSpec(kinds.PodSpec(c.Ref, c.After))
	if !c.EndsAllPods() || after == 0 {
		return 0
	}
	surge, unavailable := readRollout(c)
	old := c.CountPodsBefore()
	wanted := c.CountPodsAfter()
	peak := 0.0
	total := wanted - unavailable + 1 // one Pod starts while the others are available
	if withSurge && surge > 0 {
		total = wanted + surge
	}
	for started := 1; started <= min(wanted, kinds.MaxOrdinals); started++ {
		remaining := min(max(total-started, 0), old)
		peak = max(peak, b.used+float64(remaining-old)*before+float64(started)*after)
	}
	return peak
}

// measureSpec returns the amount that one Pod uses. spec may be nil.
func (b budget) measureSpec(spec map[string]any) float64 {
	pod, isCounted := b.completePod(spec)
	name, isLimit := strings.CutPrefix(string(b.name), "limits.")
	switch {
	case !isCounted:
		return 0
	case name == "pods" || name == "count/pods":
		return toMilli(resource.MustParse("1"))
	case isLimit:
		return toMilli(podresource.PodLimits(pod, podresource.PodResourcesOptions{})[corev1.ResourceName(name)])
	default:
		return toMilli(podresource.PodRequests(pod, podresource.PodResourcesOptions{})[corev1.ResourceName(strings.TrimPrefix(name, "requests."))])
	}
}

// completePod returns a Pod with its default resources, and whether the quota counts it.
func (b budget) completePod(spec map[string]any) (pod *corev1.Pod, isCounted bool) {
	pod = &corev1.Pod{Spec: decode[corev1.PodSpec](spec)}
	for _, list := range [][]corev1.Container{pod.Spec.InitContainers, pod.Spec.Containers} {
		for i := range list {
			addDefaults(&list[i].Resources, b.defaults)
		}
	}
	requests := podresource.PodRequests(pod, podresource.PodResourcesOptions{})
	return pod, spec != nil && isInScope(b.quota.Spec, pod.Spec, requests.Cpu().IsZero() && requests.Memory().IsZero())
}

func (cv *clusterView) listDefaults(ctx context.Context, namespace string) (defaults []corev1.LimitRangeItem, _ error) {
	ranges, err := cv.ListAfter(ctx, kinds.LimitRange, namespace)
	for _, ref := range sortRefs(ranges) {
		defaults = append(defaults, decode[corev1.LimitRange](ranges[ref]).Spec.Limits...)
	}
	return defaults, err
}

// addDefaults completes the resources of a container as the server does.
func addDefaults(r *corev1.ResourceRequirements, ranges []corev1.LimitRangeItem) {
	withDefaults := func(own, defaults corev1.ResourceList) corev1.ResourceList {
		all := corev1.ResourceList{}
		maps.Copy(all, defaults)
		maps.Copy(all, own)
		return all
	}
	r.Requests = withDefaults(r.Requests, r.Limits)
	for _, item := range ranges {
		if item.Type == corev1.LimitTypeContainer {
			limits := withDefaults(item.Default, item.Max) // a LimitRange of the files doesn't have its own defaults yet
			requests := withDefaults(item.DefaultRequest, withDefaults(limits, item.Min))
			r.Requests = withDefaults(r.Requests, requests)
			r.Limits = withDefaults(r.Limits, limits)
		}
	}
}

// isInScope reports whether a quota counts a Pod. It is false for scopes that it doesn't know.
func isInScope(quota corev1.ResourceQuotaSpec, pod corev1.PodSpec, isBestEffort bool) bool {
	var all []corev1.ScopedResourceSelectorRequirement
	if quota.ScopeSelector != nil {
		all = slices.Clone(quota.ScopeSelector.MatchExpressions)
	}
	for _, scope := range quota.Scopes {
		all = append(all, corev1.ScopedResourceSelectorRequirement{
			ScopeName: scope,
			Operator:  corev1.ScopeSelectorOpExists,
		})
	}
	return !slices.ContainsFunc(all, func(r corev1.ScopedResourceSelectorRequirement) bool {
		hasClass := pod.PriorityClassName != ""
		isListed := slices.Contains(r.Values, pod.PriorityClassName)
		return !map[corev1.ResourceQuotaScope]bool{
			corev1.ResourceQuotaScopeBestEffort:     isBestEffort,
			corev1.ResourceQuotaScopeNotBestEffort:  !isBestEffort,
			corev1.ResourceQuotaScopeTerminating:    pod.ActiveDeadlineSeconds != nil,
			corev1.ResourceQuotaScopeNotTerminating: pod.ActiveDeadlineSeconds == nil,
			corev1.ResourceQuotaScopePriorityClass: map[corev1.ScopeSelectorOperator]bool{
				corev1.ScopeSelectorOpIn: isListed, corev1.ScopeSelectorOpNotIn: !isListed,
				corev1.ScopeSelectorOpExists: hasClass, corev1.ScopeSelectorOpDoesNotExist: !hasClass,
			}[r.Operator],
		}[r.ScopeName]
	})
}
