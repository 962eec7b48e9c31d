package effects

import (
	"context"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

// pod is a live Pod that hasn't ended.
type pod struct {
	body map[string]any
	// owner is the workload of the Pod, or the Pod itself.
	owner object.Ref
}

func (w *world) listPods(ctx context.Context, namespace string) ([]pod, error) {
	all, err := w.listBefore(ctx, kinds.Pod, namespace)
	var out []pod
	for _, ref := range sortRefs(all) {
		if !kinds.HasEnded(all[ref]) {
			out = append(out, pod{all[ref], kinds.GuessOwner(&unstructured.Unstructured{Object: all[ref]})})
		}
	}
	return out, err
}

func (p pod) isRunning() bool { return fields.TextAt(p.body, "status", "phase") == "Running" }

// runsContinuously reports whether an object is a workload other than a Job or CronJob.
func runsContinuously(ref object.Ref) bool {
	return kinds.IsWorkload(ref) && !kinds.FindWorkload(ref.GroupKind()).Ends
}

func readInt(body map[string]any, fallback int, keys ...string) int {
	if n, ok := object.Field(body, keys...).(int64); ok {
		return int(n)
	}
	return fallback
}

// countPodsBefore returns the number of Pods that a workload has now.
func (c *change) countPodsBefore() int {
	switch {
	case c.before == nil:
		return 0
	case c.UID == "": // a file has no status
		return readInt(c.before, 1, "spec", "replicas")
	case c.is(kinds.Pod) && !kinds.HasEnded(c.before):
		return 1
	case c.is(kinds.DaemonSet):
		return readInt(c.before, 0, "status", "currentNumberScheduled")
	}
	return readInt(c.before, 0, "status", "replicas")
}

// countPodsAfter returns the number of Pods that a workload will want. It is 1 if that is unknown.
func (c *change) countPodsAfter() int {
	switch {
	case c.after == nil:
		return 0
	case c.is(kinds.DaemonSet):
		return readInt(c.before, 1, "status", "desiredNumberScheduled")
	}
	return readInt(c.after, 1, "spec", "replicas")
}

// isRollingOut reports whether a live workload still has Pods of an earlier template.
func (c *change) isRollingOut() bool {
	field := "updatedReplicas"
	if c.is(kinds.DaemonSet) {
		field = "updatedNumberScheduled"
	}
	return c.UID != "" &&
		kinds.FindWorkload(c.Ref.GroupKind()).RollsOut &&
		readInt(c.before, 0, "status", field) < c.countPodsBefore()
}

// changesTemplate reports whether an update or replacement changes the template of new Pods.
func (c *change) changesTemplate() bool {
	template := strings.Join(kinds.TemplatePath(c.Ref), ".")
	return template != "" && slices.ContainsFunc(c.Differences, func(d plan.Difference) bool {
		return d.Verdict != plan.VerdictRelease && d.Under(template)
	})
}

// scalesUp reports whether an existing workload gets more replicas.
func (c *change) scalesUp() bool {
	return c.isEdit() && readInt(c.after, 1, "spec", "replicas") > readInt(c.before, 1, "spec", "replicas")
}

// startsPods reports whether a workload gets new Pods or a new template.
func (c *change) startsPods() bool {
	return kinds.IsWorkload(c.Ref) &&
		kinds.Template(c.Ref, c.after) != nil &&
		(c.Op != plan.OpUpdate || c.changesTemplate() || c.scalesUp())
}

// deletesPods reports whether the Pods of a deleted or replaced workload are deleted with it.
func (c *change) deletesPods() bool {
	isPod := func(d plan.Dependent) bool { return d.Kind == kinds.Pod.Kind }
	return (c.Op == plan.OpDelete || c.Op == plan.OpReplace) &&
		(c.Strategy.Propagation != metav1.DeletePropagationOrphan || slices.ContainsFunc(c.Dependents, isPod))
}

// readPartition returns the number of Pods that the rollout of a StatefulSet leaves alone.
func (c *change) readPartition() int {
	return readInt(c.after, 0, "spec", "updateStrategy", "rollingUpdate", "partition")
}

// endsAllPods reports whether none of the present Pods of a workload remains. c may be nil.
func (c *change) endsAllPods() bool {
	if c == nil || !kinds.IsWorkload(c.Ref) {
		return false
	}
	return c.deletesPods() || (c.isEdit() && (c.countPodsAfter() == 0 || (c.RestartsPods() && c.readPartition() == 0)))
}

// readRollout returns the numbers of additional and of unavailable Pods that a rollout allows.
func (c *change) readRollout() (surge, unavailable int) {
	total := c.countPodsAfter()
	method := "rollingUpdate"
	if c.is(kinds.Rollout) {
		method = "canary"
	}
	read := func(strategy, field string, fallback intstr.IntOrString, roundUp bool) int {
		switch v := object.Field(c.after, "spec", strategy, method, field).(type) {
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
	case c.deletesPods() || c.isRecreated():
		return 0, total
	case c.keepsAllOldPods():
		return total, 0
	case c.is(kinds.Deployment, kinds.Rollout):
		surge = read("strategy", "maxSurge", quarter, true)
		unavailable = read("strategy", "maxUnavailable", quarter, false)
	case c.is(kinds.DaemonSet):
		surge = read("updateStrategy", "maxSurge", intstr.FromInt32(0), true)
		unavailable = read("updateStrategy", "maxUnavailable", intstr.FromInt32(1), true)
	}
	if surge == 0 {
		unavailable = max(unavailable, 1)
	}
	return surge, unavailable
}

// keepsAllOldPods reports whether a Rollout runs two complete sets of Pods before it stops the old one.
func (c *change) keepsAllOldPods() bool {
	strategy := fields.MapAt(c.after, "spec", "strategy")
	canary := fields.MapAt(strategy, "canary")
	return strategy["blueGreen"] != nil || (canary["trafficRouting"] != nil && canary["dynamicStableScale"] != true)
}

func (c *change) isRecreated() bool {
	return fields.TextAt(c.after, "spec", "strategy", "type") == "Recreate"
}

// resident is a workload that exists before and after the plan, also outside the files.
type resident struct {
	// before and after are its Pod templates. A live Pod stands in for an unknown template.
	before, after map[string]any
	// admitted is after with the changes of webhooks, if a live Pod shows them.
	admitted map[string]any
}

// listResidents returns the workloads of a namespace that will need new Pods at some time. With an error,
// it returns those of the plan.
func (w *world) listResidents(ctx context.Context, namespace string) (map[object.Ref]resident, error) {
	all := map[object.Ref]resident{}
	pods, err := w.listPods(ctx, namespace)
	for _, p := range pods {
		all[p.owner] = resident{p.body, p.body, p.body}
	}
	for _, ref := range w.knownWorkloads()[namespace] {
		body := w.known[ref]
		c := w.changed[ref]
		if c != nil {
			body = c.after
		}
		r := resident{kinds.Template(ref, w.known[ref]), kinds.Template(ref, body), all[ref].admitted}
		if r.admitted == nil || (c != nil && c.changesTemplate()) {
			r.admitted = r.after
		}
		all[ref] = r
		if body == nil || kinds.IsIdle(body) {
			delete(all, ref)
		}
	}
	maps.DeleteFunc(all, func(ref object.Ref, _ resident) bool { return startsOnce(ref) })
	return all, err
}

func startsOnce(ref object.Ref) bool {
	return ref.GroupKind() == kinds.Pod || ref.GroupKind() == kinds.Job
}
