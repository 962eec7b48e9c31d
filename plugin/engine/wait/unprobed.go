package wait

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// A container without a readiness probe is ready at its start, so readiness says nothing about it. The confirmation
// watches it until it has run for Limits.Watch.

const probeAdvice = "without a readiness probe or minReadySeconds, a rollout takes a new Pod as healthy at once, and stops the old one"

// listUnprobed returns the names of the containers to watch.
func (s *subject) listUnprobed() sets.Set[string] {
	names := sets.New[string]()
	if s.config.Limits.Watch == 0 || !s.hasNewPods() || kinds.IsIdle(s.latest.Object) {
		return names
	}
	if seconds, _ := object.Field(s.latest.Object, "spec", "minReadySeconds").(int64); seconds > 0 {
		return names
	}
	spec := kinds.PodSpec(s.Planned.Ref, s.latest.Object)
	isTask := func(c map[string]any) bool { return c["restartPolicy"] != "Always" }
	sidecars := slices.DeleteFunc(slices.Clone(fields.MapsAt(spec, "initContainers")), isTask)
	for _, c := range slices.Concat(sidecars, fields.MapsAt(spec, "containers")) {
		if c["readinessProbe"] == nil {
			names.Insert(fields.TextAt(c, "name"))
		}
	}
	return names
}

// watchUnprobed returns the instability of a subject with a container that is still too young. Only one subject shows
// it, since the watch is the same for all.
func (c *confirmation) watchUnprobed(s *subject, found Pods, now time.Time) (young instability) {
	names := s.listUnprobed()
	for _, pod := range found.All {
		for _, life := range pod.ListLives() {
			if !isCurrentPod(pod) || !names.Has(life.Container) || life.Restarts > 0 || findUptime(life, s.watch.readyAt, now) >= s.config.Limits.Watch {
				continue
			}
			s.containers.find(pod, life.Container).isWatched = true
			if c.announced == nil {
				c.announced = s
			}
			young.reason = "the run watches new containers without a readiness probe for their first " + s.config.Limits.Watch.String()
			young.isYoung = true
			young.isRoutine = c.announced != s
		}
	}
	return young
}

// findUptime returns how long a container has run at least. readyAt is when the run saw its workload ready.
func findUptime(life readiness.ContainerRun, readyAt, now time.Time) time.Duration {
	uptime := life.UntilReady + now.Sub(readyAt)
	if life.Started.IsZero() {
		return uptime
	}
	return max(uptime, now.Sub(life.Started)-maxClockSkew)
}

// hasFinishedWork reports whether a watched container has ended with the exit code 0. Some workers do so after each task.
func (h *history) hasFinishedWork() bool { return h.isWatched && h.last.HasExitedWell }

// adviseOnProbes returns the lines for a failure that has come after the readiness of a subject.
func (s *subject) adviseOnProbes(trouble readiness.Trouble) []string {
	if s.watch == nil || trouble.Ending == readiness.NotEnded || !s.listUnprobed().Has(trouble.Container) {
		return nil
	}
	return []string{probeAdvice}
}
