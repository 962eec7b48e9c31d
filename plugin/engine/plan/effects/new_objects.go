package effects

import (
	"context"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// findUnmetNeeds reports the new objects that won't work. These are only notes, since an installation often
// comes before the things that it needs. All requests without an answer share one finding.
func findUnmetNeeds(ctx context.Context, cv *clusterView) (out []finding) {
	if cv.cluster == nil {
		return nil
	}
	created := slice.Filter(cv.ListChanges(), func(c *view.Change) bool { return c.Op == plan.OpCreate && hasNeeds(c) })
	texts := make([][]string, len(created))
	failures := cluster.TryEach(created, func(i int, c *view.Change) (err error) {
		texts[i], err = cv.describeUnmetNeeds(ctx, c)
		return err
	})
	for i, c := range created {
		for _, text := range texts[i] {
			out = append(out, inform(c.Ref, "%s", text))
		}
	}
	isError := func(err error) bool { return err != nil }
	if i := slices.IndexFunc(failures, isError); i >= 0 {
		out = append(out, notChecked(created[i].Ref, "what it needs", slice.Filter(failures, isError)...))
	}
	return out
}

func hasNeeds(c *view.Change) bool {
	return view.RunsContinuously(c.Ref) || c.Is(kinds.PersistentVolumeClaim) || links.HasBackends(c.Ref.GroupKind())
}

func (cv *clusterView) describeUnmetNeeds(ctx context.Context, c *view.Change) (texts []string, readErr error) {
	for _, describe := range []func(context.Context, *view.Change) (string, error){cv.describeFullQuota, cv.describeMissingClass, cv.describeMissingBackend} {
		text, err := describe(ctx, c)
		switch {
		case err != nil:
			readErr = err
		case text != "":
			texts = append(texts, text)
		}
	}
	return texts, readErr
}

// describeFullQuota returns why a quota refuses Pods of a new workload, or "".
func (cv *clusterView) describeFullQuota(ctx context.Context, c *view.Change) (string, error) {
	if !view.RunsContinuously(c.Ref) || c.CountPodsAfter() == 0 {
		return "", nil
	}
	occupant, _ := cv.findQuotaOccupant(ctx, c)
	if occupant != nil { // findOccupiedQuotas warns
		return "", nil
	}
	budgets, err := cv.findBudgets(ctx, c.Ref.Namespace)
	for _, b := range budgets {
		peak := b.used + b.growth + b.freedLast
		switch {
		case b.isUnspecifiedIn(kinds.PodSpec(c.Ref, c.After)):
			return "can't start Pods: ResourceQuota " + b.quota.Name + " requires " + string(b.name) + " in each container", err
		case peak > b.hard && b.measureGrowth(c) > 0:
			return "can't start all its Pods: " + b.describe("the run", peak), err
		}
	}
	return "", err
}

// isUnspecifiedIn reports whether a container lacks the CPU or memory that a quota counts. The server refuses such a Pod.
func (b budget) isUnspecifiedIn(spec map[string]any) bool {
	name, isLimit := strings.CutPrefix(string(b.name), "limits.")
	resource := corev1.ResourceName(strings.TrimPrefix(name, "requests."))
	pod, isCounted := b.completePod(spec)
	if !isCounted || pod.Spec.Resources != nil || (resource != corev1.ResourceCPU && resource != corev1.ResourceMemory) {
		return false
	}
	return slices.ContainsFunc(slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers), func(container corev1.Container) bool {
		amounts := container.Resources.Requests
		if isLimit {
			amounts = container.Resources.Limits
		}
		_, isSet := amounts[resource]
		return !isSet
	})
}

// describeMissingClass names a storage class that neither exists nor has volumes, or returns "".
func (cv *clusterView) describeMissingClass(ctx context.Context, c *view.Change) (string, error) {
	isClass := func(l links.Link) bool {
		return l.Target.GroupKind() == kinds.StorageClass && l.Mapping["volumeName"] == nil
	}
	for _, ref := range links.ListTargets(c.Ref, c.After, isClass) {
		class, err := cv.FindAfter(ctx, ref)
		if err != nil {
			return "", err
		}
		if class != nil || cv.lastingHooks[ref] != nil {
			continue
		}
		volumes, err := cv.ListAfter(ctx, kinds.PersistentVolume, "")
		hasClass := func(volume map[string]any) bool {
			return fields.TextAt(volume, "spec", "storageClassName") == ref.Name
		}
		if !slices.ContainsFunc(slices.Collect(maps.Values(volumes)), hasClass) {
			return "gets no volume: neither the cluster nor the plan has StorageClass " + ref.Name, err
		}
	}
	return "", nil
}

// describeMissingBackend names a Service of an Ingress or a route that nothing provides, or returns "".
func (cv *clusterView) describeMissingBackend(ctx context.Context, c *view.Change) (string, error) {
	isBackend := func(l links.Link) bool { return l.Use == links.AsBackend && !l.IsOptional }
	for _, ref := range links.ListTargets(c.Ref, c.After, isBackend) {
		if cv.mayGetService(ref) {
			continue
		}
		service, err := cv.FindAfter(ctx, ref)
		if service == nil {
			return "has no backend: neither the cluster nor the plan has Service " + ref.Name, err
		}
	}
	return "", nil
}

// mayGetService reports whether the files, a hook or an operator provide a Service.
func (cv *clusterView) mayGetService(ref object.Ref) bool {
	o := cv.FindPlanned(ref)
	if o != nil {
		return !o.IsRemovedFromFiles() && !cv.omitted[o]
	}
	return cv.lastingHooks[ref] != nil || cv.creators.isDeclared(ref) || cv.creators.mayCreate(need{ref: ref}, nil, true)
}
