package wait

import (
	"strings"
	"testing"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

func TestFailedPullEndsTheWaitOfAStoppedWriter(t *testing.T) {
	stopsFirst := func(policy *Policy, o *plan.Object) {
		policy.CanRestore = true
		o.Request.AddsRecreate = true
		o.Differences = []plan.Difference{{RestartsPods: true}}
	}
	rollout := func(change func(*Policy, *plan.Object), wanted string, events ...event) scene {
		return scene{before: deployment(1, 1), answer: deployment(2, 0), change: change, events: events, wanted: wanted}
	}
	failing := event{pods: strings.Replace(pod(0, noImage), ", lastState: {terminated: {exitCode: 1}}", "", 1)}
	checkScenes(t, map[string]scene{
		"the pull keeps failing": rollout(stopsFirst, "33s failed", failing),
		"the image comes late":   rollout(stopsFirst, "5m0s failed", failing, event{at: 20 * time.Second, pods: pod(0, running)}),
		"a container has run":    rollout(stopsFirst, "5m0s failed", event{pods: pod(1, noImage)}),
		"an earlier Pod has run": rollout(stopsFirst, "5m0s failed", event{pods: pod(0, running)}, event{at: 5 * time.Second, pods: failing.pods}),
		"the files' own strategy": rollout(func(policy *Policy, o *plan.Object) {
			stopsFirst(policy, o)
			o.Request.AddsRecreate = false
		}, "5m0s failed", failing),
		"the caller can't restore": rollout(func(policy *Policy, o *plan.Object) {
			stopsFirst(policy, o)
			policy.CanRestore = false
		}, "5m0s failed", failing),
	})
}
