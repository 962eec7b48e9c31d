package wait

import (
	"strings"
	"testing"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

func TestContainerWithoutAProbeIsWatched(t *testing.T) {
	const second = time.Second
	newScene := func(spec, container, wanted string, later ...event) scene {
		complete := func(available int) string {
			return withSpec(deployment(1, available), spec+"template: {spec: {containers: [{name: app, "+container+"}]}}")
		}
		ready := event{at: second, live: complete(1), pods: pod(0, running), input: Confirm{}}
		for i, e := range later {
			if e.pods != "" {
				later[i].live = complete(0)
			}
		}
		return scene{answer: complete(0), policy: withDefaults(), events: append([]event{ready}, later...), wanted: wanted}
	}
	exitsWell := strings.Replace(pod(1, backOff), "exitCode: 1", "exitCode: 0", 1)
	withTimeout := newScene("", "", "1s ready, 1s doubted, 5s cleared, 5s confirmed")
	withTimeout.change = func(p *Policy, _ *plan.Object) { p.Timeout = 4 * second }
	checkScenes(t, map[string]scene{
		"it keeps running": newScene("", "", "1s ready, 1s doubted, 11s cleared, 11s confirmed"),
		"a probe":          newScene("", "readinessProbe: {}", "1s ready, 1s confirmed"),
		"minReadySeconds":  newScene("minReadySeconds: 1, ", "", "1s ready, 1s confirmed"),
		"it keeps crashing": newScene("", "", "1s ready, 1s doubted, 8s doubted, 13s reopened, 13s failed, 13s confirmed",
			event{at: 7 * second, pods: pod(0, backOff)}, event{at: 12 * second, pods: pod(1, backOff)}),
		"it exits with 0": newScene("", "", "1s ready, 1s doubted, 8s cleared, 8s confirmed", event{at: 7 * second, pods: exitsWell}),
		"the time limit":  withTimeout,
	})
}
