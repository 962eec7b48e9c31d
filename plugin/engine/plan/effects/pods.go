package effects

import (
	"context"
	"maps"

	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// readRollout returns the numbers of additional and of unavailable Pods that a rollout allows.
func readRollout(c *view.Change) (surge, unavailable int) {
	total := c.CountPodsAfter()
	method := "rollingUpdate"
	if c.Is(kinds.Rollout) {
		method = "canary"
	}
	read := func(field string, fallback intstr.IntOrString, roundUp bool) int {
		switch v := object.Field(kinds.ReadStrategy(c.After), method, field).(type) {
		case string:
			fallback = intstr.FromString(v)
		case int64:
			return int(v)
		}
		n, _ := intstr.GetScaledValueFromIntOrPercent(&fallback, total, roundUp) // the server refuses invalid values
		return n
	}
	quarter := intstr.FromString("25%")
	switch {
	case c.DeletesPods() || kinds.IsRecreated(c.After):
		return 0, total
	case keepsAllOldPods(c):
		return total, 0
	case c.Is(kinds.Deployment, kinds.Rollout):
		surge = read("maxSurge", quarter, true)
		unavailable = read("maxUnavailable", quarter, false)
	case c.Is(kinds.DaemonSet):
		surge = read("maxSurge", intstr.FromInt32(0), true)
		unavailable = read("maxUnavailable", intstr.FromInt32(1), true)
	case c.Is(kinds.StatefulSet):
		unavailable = read("maxUnavailable", intstr.FromInt32(1), false)
	}
	if surge == 0 {
		unavailable = max(unavailable, 1)
	}
	return surge, unavailable
}

// keepsAllOldPods reports whether a Rollout runs two complete sets of Pods before it stops the old one.
func keepsAllOldPods(c *view.Change) bool {
	strategy := fields.MapAt(c.After, "spec", "strategy")
	canary := fields.MapAt(strategy, "canary")
	return strategy["blueGreen"] != nil || (canary["trafficRouting"] != nil && canary["dynamicStableScale"] != true)
}

// lastingWorkload is a workload that exists before and after the plan, also outside the files.
type lastingWorkload struct {
	// before and after are its Pod templates. A live Pod stands in for an unknown template.
	before, after map[string]any
	// admitted is after with the changes of webhooks, if a live Pod shows them.
	admitted map[string]any
}

// listResidents returns the workloads of a namespace that will need new Pods at some time. With an error,
// it returns those of the plan.
func (cv *clusterView) listResidents(ctx context.Context, namespace string) (map[object.Ref]lastingWorkload, error) {
	all := map[object.Ref]lastingWorkload{}
	pods, err := cv.ListPods(ctx, namespace, view.Active)
	for _, p := range pods {
		all[p.Owner] = lastingWorkload{p.Object, p.Object, p.Object}
	}
	for _, ref := range cv.ListKnownWorkloads(namespace) {
		body := cv.FindKnown(ref)
		c := cv.FindChange(ref)
		if c != nil {
			body = c.After
		}
		r := lastingWorkload{kinds.Template(ref, cv.FindKnown(ref)), kinds.Template(ref, body), all[ref].admitted}
		if r.admitted == nil || (c != nil && c.ChangesTemplate()) {
			r.admitted = r.after
		}
		all[ref] = r
		if body == nil || kinds.IsIdle(body) {
			delete(all, ref)
		}
	}
	maps.DeleteFunc(all, func(ref object.Ref, _ lastingWorkload) bool { return startsOnce(ref) })
	return all, err
}

func startsOnce(ref object.Ref) bool {
	return ref.GroupKind() == kinds.Pod || ref.GroupKind() == kinds.Job
}
