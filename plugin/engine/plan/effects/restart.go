package effects

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// findRestarts reports the Pods that a plan restarts or stops.
func findRestarts(ctx context.Context, cv *clusterView) (out []finding) {
	var served cluster.Cache[string, *servedPods]
	for _, c := range cv.ListChanges() {
		if !view.RunsContinuously(c.Ref) || !c.IsEdit() || c.CountPodsBefore() == 0 {
			continue
		}
		if f := cv.describeRestart(ctx, c, &served); f != nil {
			out = append(out, f.withRestartReason(c.Restart))
		}
	}
	return out
}

// withRestartReason names the settings for which the run restarts a workload.
func (f finding) withRestartReason(r plan.Restart) finding {
	if r.Count == nil {
		return f
	}
	var names []string
	for _, ref := range r.Sources {
		names = append(names, ref.Kind+" "+ref.Name)
	}
	if len(names) == 0 {
		f.text += ". An unfinished run has changed its settings"
	} else {
		f.text += ". It reads new values of " + wording.List(names, maxNames)
	}
	f.isPlainRestart = false
	f.isRecreate = false
	return f
}

// describeRestart returns nil if the running Pods of a workload stay.
func (cv *clusterView) describeRestart(ctx context.Context, c *view.Change, served *cluster.Cache[string, *servedPods]) *finding {
	running := c.CountPodsBefore()
	all := describeAll(running, "Pod")
	restarted := min(running, c.CountPodsAfter()) - c.ReadPartition()
	// Files don't show which of two numbers is running, or what an autoscaler has set.
	isUncounted := cv.comparesFiles &&
		!c.Is(kinds.Pod) &&
		(c.DiffersAt("spec", "replicas") || object.Field(c.After, "spec", "replicas") == nil)
	counted := running
	if isUncounted {
		all = "all its Pods"
		counted = 0
	}
	_, unavailable := readRollout(c)
	switch {
	case c.CountPodsAfter() == 0 && c.DiffersAt("spec", "replicas"):
		return new(warn(c.Ref, "stops %s: replicas is 0", all).noteIf(cv.isRelieved(ctx, c, served)))
	case c.DeletesPods():
		return new(warn(c.Ref, "stops %s before a new one starts: it is replaced", all))
	case !c.RestartsPods() || restarted <= 0:
		return nil
	case isUncounted && !kinds.IsRecreated(c.After) && !stopsAtOnce(running, restarted, unavailable):
		return new(inform(c.Ref, "restarts its Pods").asPlainRestart(0))
	case c.Is(kinds.StatefulSet) && running == 1 && c.CountPodsAfter() == 1:
		return new(inform(c.Ref, "stops %s before a new one starts", all))
	case kinds.IsRecreated(c.After):
		return new(describeRecreation(c, all, counted))
	case running == 1 && stopsAllPodsFirst(c):
		return new(warn(c.Ref, "stops %s before a new one is ready: maxUnavailable allows that", all).noteIf(stopsAllPodsFirst(withOldStrategy(c))))
	case stopsAtOnce(running, restarted, unavailable):
		return new(warn(c.Ref, "stops %s at once: maxUnavailable allows that", all))
	case plan.IsRollingOut(c.Ref, c.Before):
		return new(inform(c.Ref, "restarts up to %s: its last rollout is unfinished",
			wording.Count(restarted, "Pod")))
	default:
		return new(inform(c.Ref, "restarts %s", wording.Count(restarted, "Pod")).asPlainRestart(restarted))
	}
}

// describeRecreation only warns if the strategy is new, and no remedy for a second writer. pods is 0 if their number is unknown.
func describeRecreation(c *view.Change, all string, pods int) finding {
	const format = "stops %s before a new one starts: its strategy is Recreate"
	if !kinds.IsRecreated(c.Before) {
		isRemedy := kinds.CountReplicas(c.Before) == 1 && len(listSharedWrittenClaims(c.Ref, c.Before)) > 0
		return warn(c.Ref, format, all).noteIf(isRemedy)
	}
	f := inform(c.Ref, format, all).asPlainRestart(pods)
	f.isRecreate = true
	return f
}

func (f finding) asPlainRestart(pods int) finding {
	f.isPlainRestart = true
	f.restartedPods = pods
	return f
}

func stopsAtOnce(running, restarted, unavailable int) bool {
	return running > 1 && restarted > 1 && unavailable >= restarted
}

// describeAll returns "its only Pod" or "all 3 Pods".
func describeAll(n int, noun string) string {
	if n == 1 {
		return "its only " + noun
	}
	return fmt.Sprintf("all %s", wording.Count(n, noun))
}

// servedPods describes the Services of a namespace that will have ready Pods.
type servedPods struct {
	// workloads are the changed ones that such a Service selects now.
	workloads sets.Set[*view.Change]
	// programs has describeServer for the Pods that it will select.
	programs sets.Set[string]
}

// isRelieved reports whether the Service of a stopped workload has other ready Pods. Either it selects the
// workload now, or its Pods run the same images on the same ports. The check of endpoints has read both lists.
func (cv *clusterView) isRelieved(ctx context.Context, c *view.Change, cache *cluster.Cache[string, *servedPods]) bool {
	served, err := cache.Get(c.Ref.Namespace, func() (*servedPods, error) { return cv.findServed(ctx, c.Ref.Namespace) })
	own := readTargetOfSelector(c.Ref, c.Before)
	return err == nil && (served.workloads.Has(c) || (len(own.Ports) > 0 && served.programs.Has(describeServer(own))))
}

func (cv *clusterView) findServed(ctx context.Context, namespace string) (*servedPods, error) {
	served := &servedPods{sets.New[*view.Change](), sets.New[string]()}
	services, err := cv.ListBefore(ctx, kinds.Service, namespace)
	if err != nil {
		return served, err
	}
	if len(services) == 0 {
		return served, nil
	}
	pods, err := cv.ListPods(ctx, namespace, view.Active)
	now, _ := cv.PredictBackends(namespace, pods)
	for ref, before := range services {
		after := before
		c := cv.FindChange(ref)
		if c != nil {
			after = c.After
		}
		remaining := slices.DeleteFunc(view.SelectBackends(after, now), func(b view.Backend) bool {
			return b.Source != nil && b.Source.CountPodsAfter() == 0
		})
		if len(remaining) > 0 {
			served.workloads.Insert(listCauses(nil, view.SelectBackends(before, now))...)
			served.programs.Insert(describeServer(remaining[0]))
		}
	}
	return served, err
}

// describeServer returns the image name and the ports of a Pod's first container.
func describeServer(b view.Backend) string {
	containers := fields.MapsAt(b.Spec, "containers")
	if len(containers) == 0 {
		return ""
	}
	return fmt.Sprint(kinds.ListImageNames(newRef(kinds.Pod, "", ""), map[string]any{"spec": b.Spec})[0], sets.List(links.ListPorts(containers[0])))
}
