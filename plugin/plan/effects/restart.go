package effects

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// findRestarts reports the Pods that a plan restarts or stops.
func findRestarts(ctx context.Context, w *world) []finding {
	var served cluster.Cache[string, *servedPods]
	var out []finding
	for _, c := range w.changes {
		running := c.countPodsBefore()
		if !runsContinuously(c.Ref) || !c.isEdit() || running == 0 {
			continue
		}
		all := describeAll(running, "Pod")
		restarted := min(running, c.countPodsAfter()) - c.readPartition()
		// Files don't show which of two numbers is running, or what an autoscaler has set.
		isUncounted := w.comparesFiles &&
			!c.is(kinds.Pod) &&
			(c.differsAt("spec", "replicas") || object.Field(c.after, "spec", "replicas") == nil)
		if isUncounted {
			all = "all its Pods"
		}
		_, unavailable := c.readRollout()
		switch {
		case c.countPodsAfter() == 0 && c.differsAt("spec", "replicas"):
			out = append(out, warn(c.Ref, "stops %s: replicas is 0", all).noteIf(w.isRelieved(ctx, c, &served)))
		case c.deletesPods():
			out = append(out, warn(c.Ref, "stops %s before a new one starts: it is replaced", all))
		case !c.RestartsPods() || restarted <= 0:
		case isUncounted && !c.isRecreated() && !stopsAtOnce(running, restarted, unavailable):
			out = append(out, inform(c.Ref, "restarts its Pods").asPlainRestart(0))
		case c.isRecreated():
			out = append(out, warn(c.Ref, "stops %s before a new one starts: its strategy is Recreate", all).noteIf(!c.differsAt("spec", "strategy", "type")))
		case c.is(kinds.StatefulSet) && running == 1 && c.countPodsAfter() == 1:
			out = append(out, inform(c.Ref, "stops %s before a new one starts", all))
		case running == 1 && c.stopsAllPodsFirst():
			out = append(out, warn(c.Ref, "stops %s before a new one is ready: maxUnavailable allows that", all).noteIf(c.withOldStrategy().stopsAllPodsFirst()))
		case stopsAtOnce(running, restarted, unavailable):
			out = append(out, warn(c.Ref, "stops %s at once: maxUnavailable allows that", all))
		case c.isRollingOut(): // its old Pods stay if the plan returns to their template
			out = append(out, inform(c.Ref, "restarts up to %s: its last rollout is unfinished",
				wording.Count(restarted, "Pod")))
		default:
			out = append(out, inform(c.Ref, "restarts %s", wording.Count(restarted, "Pod")).asPlainRestart(restarted))
		}
	}
	return out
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
	workloads sets.Set[*change]
	// programs has describeServer for the Pods that it will select.
	programs sets.Set[string]
}

// isRelieved reports whether the Service of a stopped workload has other ready Pods. Either it selects the
// workload now, or its Pods run the same images on the same ports. The check of endpoints has read both lists.
func (w *world) isRelieved(ctx context.Context, c *change, cache *cluster.Cache[string, *servedPods]) bool {
	served, err := cache.Get(c.Ref.Namespace, func() (*servedPods, error) { return w.findServed(ctx, c.Ref.Namespace) })
	own := readTargetOfSelector(c.Ref, c.before)
	return err == nil && (served.workloads.Has(c) || (len(own.ports) > 0 && served.programs.Has(own.describeServer())))
}

func (w *world) findServed(ctx context.Context, namespace string) (*servedPods, error) {
	served := &servedPods{sets.New[*change](), sets.New[string]()}
	services, err := w.listBefore(ctx, kinds.Service, namespace)
	if err != nil {
		return served, err
	}
	if len(services) == 0 {
		return served, nil
	}
	pods, err := w.listPods(ctx, namespace)
	now, _ := w.predictBackends(namespace, pods)
	for ref, before := range services {
		after := before
		c := w.changed[ref]
		if c != nil {
			after = c.after
		}
		remaining := slices.DeleteFunc(selectBackends(after, now), func(b backend) bool {
			return b.source != nil && b.source.countPodsAfter() == 0
		})
		if len(remaining) > 0 {
			served.workloads.Insert(listCauses(nil, selectBackends(before, now))...)
			served.programs.Insert(remaining[0].describeServer())
		}
	}
	return served, err
}

// describeServer returns the image name and the ports of a Pod's first container.
func (b backend) describeServer() string {
	containers := fields.MapsAt(b.spec, "containers")
	if len(containers) == 0 {
		return ""
	}
	return fmt.Sprint(kinds.ListImageNames(newRef(kinds.Pod, "", ""), map[string]any{"spec": b.spec})[0], sets.List(links.ListPorts(containers[0])))
}
