package effects

import (
	"context"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/wording"
)

// findRestarts reports the Pods that a plan restarts or stops. It needs no request.
func findRestarts(_ context.Context, w *world) []finding {
	var out []finding
	for _, c := range w.changes {
		running := c.countPodsBefore()
		if !runsContinuously(c.Ref) || !c.isEdit() || running == 0 {
			continue
		}
		all, restarted := describeAll(running, "Pod"), min(running, c.countPodsAfter())-c.readPartition()
		// Files don't show which of two numbers is running, or what an autoscaler has set.
		isUncounted := w.comparesFiles && !c.is(kinds.Pod) && (c.differsAt("spec", "replicas") || object.Field(c.after, "spec", "replicas") == nil)
		if isUncounted {
			all = "all its Pods"
		}
		switch _, unavailable := c.readRollout(); {
		case c.countPodsAfter() == 0 && c.differsAt("spec", "replicas"):
			out = append(out, warn(c.Ref, "stops %s: replicas is 0", all))
		case c.deletesPods():
			out = append(out, warn(c.Ref, "stops %s before a new one starts: it is replaced", all))
		case !c.RestartsPods() || restarted <= 0:
		case isUncounted && !c.isRecreated() && !stopsAtOnce(running, restarted, unavailable):
			out = append(out, inform(c.Ref, "restarts its Pods"))
		case c.isRecreated():
			out = append(out, warn(c.Ref, "stops %s before a new one starts: its strategy is Recreate", all))
		case stopsAtOnce(running, restarted, unavailable):
			out = append(out, warn(c.Ref, "stops %s at once: maxUnavailable allows that", all))
		case c.isRollingOut(): // its old Pods stay if the plan returns to their template
			out = append(out, inform(c.Ref, "restarts up to %s: its last rollout is unfinished", wording.Count(restarted, "Pod")))
		default:
			out = append(out, inform(c.Ref, "restarts %s", wording.Count(restarted, "Pod")))
		}
	}
	return out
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
