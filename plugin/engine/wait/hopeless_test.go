package wait

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

func withDefaults() Policy { return Policy{Stuck: WarnIfStuck, Limits: DefaultLimits()} }

func waitsFor(reason string) string { return pod(0, "{waiting: {reason: "+reason+"}}") }

func withLabel(pod, label string) string {
	return strings.Replace(pod, "metadata: {", "metadata: {labels: {"+label+"}, ", 1)
}

func withSpec(workload, fields string) string {
	return strings.Replace(workload, " spec: {", " spec: {"+fields+", ", 1)
}

func TestHopelessRunEnds(t *testing.T) {
	const second = time.Second
	unready := deployment(1, 0)
	crashes := event{pods: pod(3, backOff)}
	unpulled := event{pods: waitsFor("ImagePullBackOff")}
	withOwnLimit := func(p *Policy, _ *plan.Object) { p.Limits.Fault = 0 }
	scenes := map[string]scene{
		"a crash loop": {events: []event{crashes}, wanted: "3s stuck, 3m23s failed", reason: "its new Pods keep crashing (for 3m20s)"},
		"it runs between its crashes": {
			events: []event{{pods: pod(1, backOff)}, {at: 70 * second, pods: pod(3, running)}, {at: 90 * second, pods: pod(4, backOff)}},
			wanted: "1m33s stuck, 3m23s failed",
		},
		"its reason flips": {
			events: []event{unpulled, {at: 70 * second, pods: waitsFor("ErrImagePull")}, {at: 90 * second, pods: unpulled.pods}},
			wanted: "2m3s stuck, 3m23s failed",
		},
		"another fault starts again": {events: []event{unpulled, {at: 60 * second, pods: crashes.pods}}, wanted: "1m3s stuck, 4m23s failed"},
		"a late image":               {events: []event{unpulled, {at: 195 * second, live: deployment(1, 1)}}, wanted: "2m3s stuck, 3m15s ready"},
		"a slow pull after failures": {
			events: []event{unpulled, {at: 190 * second, pods: withLabel(unpulled.pods, "event: Pulling")}}, wanted: "2m3s stuck, 5m0s failed",
		},
		"a slow start":          {events: []event{{pods: waitsFor("ContainerCreating")}}, wanted: "5m0s failed"},
		"other work":            {activity: Activity{IsBusy: true}, events: []event{crashes}, wanted: "5m0s failed"},
		"an invalid name":       {events: []event{{pods: waitsFor("InvalidImageName")}}, change: withOwnLimit, wanted: "3s failed"},
		"a node lacks an image": {events: []event{{pods: waitsFor("ErrImageNeverPull")}}, wanted: "3s stuck, 3m23s failed"},
		"a flag":                {events: []event{crashes}, change: withOwnLimit, wanted: "3s stuck, 5m0s failed"},
		"an annotation": {
			events: []event{crashes}, change: func(_ *Policy, o *plan.Object) { o.Strategy.WaitTimeout = 4 * time.Minute }, wanted: "3s stuck, 4m0s failed",
		},
		"its own deadline":     {answer: withSpec(unready, "progressDeadlineSeconds: 900"), events: []event{crashes}, wanted: "3s stuck, 5m0s failed"},
		"the default deadline": {answer: withSpec(unready, "progressDeadlineSeconds: 600"), events: []event{crashes}, wanted: "3s stuck, 3m23s failed"},
		"a Job":                {answer: job(""), events: []event{crashes}, wanted: "5m0s failed"},
		"broken before the run": {
			isUnchanged: true, events: []event{crashes}, change: func(p *Policy, _ *plan.Object) { p.AwaitsUnchanged = true },
			wanted: "3s stuck, 3m23s note, 3m23s tolerated",
		},
	}
	for name, s := range scenes {
		s.answer = cmp.Or(s.answer, unready)
		s.policy = withDefaults()
		scenes[name] = s
	}
	checkScenes(t, scenes)
}

func TestStartedPodsCountAsStalled(t *testing.T) {
	for name, c := range map[string]struct {
		events []event
		wanted time.Duration
	}{
		"it runs":            {[]event{{pods: pod(0, running)}}, 123 * time.Second},
		"it crashes":         {[]event{{pods: pod(2, backOff)}}, 123 * time.Second},
		"no Pod":             {nil, 0},
		"a failed pull":      {[]event{{pods: waitsFor("ErrImagePull")}}, 0},
		"a missing Secret":   {[]event{{pods: waitsFor("CreateContainerConfigError")}}, 0},
		"a late first start": {[]event{{pods: waitsFor("ErrImagePull")}, {at: time.Minute, pods: pod(0, running)}}, 183 * time.Second},
	} {
		assert.Equal(t, c.wanted, scene{answer: deployment(1, 0), policy: withDefaults(), events: c.events}.play(t).stalledAt, name)
	}
}
