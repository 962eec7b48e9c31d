package readiness

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// The tests of package cause judge statuses that a real kubelet has written.

func aWorkload(version, kind, rest string) string {
	return "{apiVersion: " + version + ", kind: " + kind + ", metadata: {name: w, generation: 2}, " + rest + "}"
}

func TestJudgePod(t *testing.T) {
	const creating = "containerStatuses: [{name: m, state: {waiting: {reason: ContainerCreating}}}]"
	ended := func(how string) string {
		return "containerStatuses: [{name: ok, state: {running: {}}}, {name: m, state: {waiting: {reason: CrashLoopBackOff}}, lastState: {terminated: {" + how + "}}}]"
	}
	warning := func(reason, message string) Event { return Event{Type: "Warning", Reason: reason, Message: message} }
	noSecret, noLife := warning("FailedMount", `secret "s" not found`), warning("Unhealthy", "Liveness probe failed: its output")
	for name, c := range map[string]struct {
		status string
		events []Event
		want   string
	}{
		"succeeded":         {"phase: Succeeded", nil, ""},
		"invalid status":    {"containerStatuses: text", nil, ""},
		"unschedulable":     {`conditions: [{type: PodScheduled, status: "False", reason: Unschedulable, message: no room}]`, nil, "Unschedulable: no room"},
		"evicted":           {"phase: Failed, reason: Evicted, message: disk, " + ended("exitCode: 143"), nil, "Evicted: disk"},
		"preempted":         {`phase: Failed, conditions: [{type: DisruptionTarget, status: "True", reason: Preempted}]`, nil, "Evicted: Preempted"},
		"missing volume":    {creating, []Event{warning("FailedMount", "timed out"), noSecret}, `container m: ContainerCreating: secret "s" not found`},
		"mounted at last":   {creating, []Event{{Reason: "Pulling"}, noSecret}, "container m: ContainerCreating"},
		"scheduled at last": {creating, []Event{warning("FailedScheduling", "no room")}, "container m: ContainerCreating"},
		"out of memory":     {ended("exitCode: 137, reason: OOMKilled"), []Event{noLife}, "container m: CrashLoopBackOff, last exit code 137 (OOMKilled)"},
		"crash, not a kill": {ended("exitCode: 2"), []Event{noLife}, "container m: CrashLoopBackOff, last exit code 2"},
		"killed": {
			ended("exitCode: 143"), []Event{noLife}, "container m: CrashLoopBackOff, last exit code 143, killed by its liveness probe: Liveness probe failed",
		},
		"another container was killed": {
			ended("exitCode: 143"), []Event{{Reason: "Killing", Message: "failed liveness probe", Container: "ok"}}, "container m: CrashLoopBackOff, last exit code 143",
		},
		"restarted and not ready": {
			"containerStatuses: [{name: m, restartCount: 3, state: {running: {}}, lastState: {terminated: {exitCode: 2}}}]", nil,
			"container m: restarted 3 times, last exit code 2",
		},
		"restarted long ago": {
			`containerStatuses: [{name: m, restartCount: 1, state: {running: {startedAt: "2026-01-01T00:00:00Z"}}, lastState: {terminated: {exitCode: 2}}}]`,
			[]Event{{Reason: "Unhealthy", Message: "Readiness probe failed", Last: time.Date(2026, 2, 1, 0, 0, 0, 0, time.UTC)}},
			"container m: running, but not ready: Readiness probe failed",
		},
		"init container": {"initContainerStatuses: [{name: i, state: {terminated: {exitCode: 1}}}], " + creating, []Event{noSecret}, "init container i: exit code 1"},
	} {
		pod := live(t, aWorkload("v1", "Pod", "status: {"+c.status+"}"))
		assert.Equal(t, c.want, JudgePod(Pod{Unstructured: pod, Events: c.events}).Reason, name)
	}
}

func TestOldPodIsNamedOnlyIfItHoldsUpTheRollout(t *testing.T) {
	const broken = "status: {containerStatuses: [{name: m, state: {terminated: {exitCode: 1}}}]}}"
	all := []Pod{
		{Unstructured: live(t, "{apiVersion: v1, kind: Pod, metadata: {name: broken}, "+broken), Age: Old},
		{Unstructured: live(t, `{apiVersion: v1, kind: Pod, metadata: {name: ending, deletionTimestamp: "2026-01-01T00:00:00Z"}, `+broken), Age: Old},
		{Unstructured: live(t, "{apiVersion: v1, kind: Pod, metadata: {name: new}, status: {containerStatuses: [{name: m, state: {running: {}}}]}}")},
	}
	for _, c := range []struct{ kind, rest, want string }{
		{"Deployment", "", "new"},
		{"Deployment", "spec: {strategy: {type: Recreate}}", "new ending"},
		{"DaemonSet", "", "new broken ending"},
		{"DaemonSet", "spec: {updateStrategy: {type: OnDelete}}", "new broken (delete it) ending"},
		{"StatefulSet", "", "new broken (delete it) ending"},
		{"StatefulSet", "status: {observedGeneration: 1}", ""},
	} {
		var words []string
		for _, trouble := range JudgePods(live(t, aWorkload("apps/v1", c.kind, c.rest)), all) {
			if words = append(words, trouble.Pod.GetName()); trouble.NeedsDeletion {
				words = append(words, "(delete it)")
			}
		}
		assert.Equal(t, c.want, strings.Join(words, " "), "%s %s", c.kind, c.rest)
	}
}

func TestBarePodIsNotReadyWhileItsOldContainerRuns(t *testing.T) {
	pod := func(image, id string) *unstructured.Unstructured {
		return live(t, aWorkload("v1", "Pod", "spec: {containers: [{name: m, image: "+image+`}]}, status: {phase: Running,
  conditions: [{type: Ready, status: "True"}], containerStatuses: [{name: m, image: alias, ready: true, state: {running: {}}, containerID: `+id+"}]}"))
	}
	rule := NewImagesRun(pod("old", "first").Object)
	assert.Equal(t, waiting("container m still runs its old image"), Of(pod("new", "first"), rule))
	assert.Equal(t, ready(""), Of(pod("new", "second"), rule))
	assert.Equal(t, ready(""), Of(pod("old", "first"), rule))
}

func TestFaultsOfPods(t *testing.T) {
	const crashLoop = "restartCount: 3, state: {waiting: {reason: CrashLoopBackOff}}"
	const ofJob = "labels: {of: job}"
	crashes, noImage := Fault{Text: "keep crashing"}, Fault{Text: "can't pull an image", Grace: pullGrace}
	for name, c := range map[string]struct {
		metadata, status string
		want             Fault
	}{
		"crash loop":            {"", crashLoop, crashes},
		"just crashed again":    {"", "restartCount: 3, state: {terminated: {exitCode: 1}}", crashes},
		"one restart":           {"", "restartCount: 1, state: {waiting: {reason: CrashLoopBackOff}}", Fault{}},
		"runs again":            {"", "restartCount: 5, state: {running: {}}", Fault{}},
		"succeeded at last":     {"", "restartCount: 5, state: {terminated: {exitCode: 0}}", Fault{}},
		"is being deleted":      {`deletionTimestamp: "2026-01-01T00:00:00Z"`, crashLoop, Fault{}},
		"a Job retries":         {ofJob, crashLoop, Fault{}},
		"a Job lacks its image": {ofJob, "state: {waiting: {reason: ErrImagePull}}", noImage},
		"pull back-off":         {"", "state: {waiting: {reason: ImagePullBackOff}}", noImage},
		"short image name":      {"", "state: {waiting: {reason: ImageInspectError}}", Fault{Text: noImage.Text}},
		"invalid image":         {"", "state: {waiting: {reason: InvalidImageName}}", Fault{Text: noImage.Text, IsFinal: true}},
		"missing Secret":        {"", "state: {waiting: {reason: CreateContainerConfigError}}", Fault{Text: "can't create a container", Grace: createGrace}},
		"slow pull":             {"", "state: {waiting: {reason: ContainerCreating}}", Fault{}},
	} {
		for _, field := range []string{"containerStatuses", "initContainerStatuses"} {
			workload := live(t, aWorkload("apps/v1", "Deployment", ""))
			if c.metadata == ofJob {
				workload = live(t, aWorkload("batch/v1", "Job", ""))
			}
			pod := live(t, "{apiVersion: v1, kind: Pod, metadata: {name: p, "+c.metadata+"}, status: {"+field+": [{"+c.status+"}]}}")
			assert.Equal(t, c.want, append(JudgePods(workload, []Pod{{Unstructured: pod}}), Trouble{})[0].Fault, name)
		}
	}
}

func TestCountFailures(t *testing.T) {
	begin := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	waiting := func(reason string) map[string]any { return map[string]any{"waiting": map[string]any{"reason": reason}} }
	exited := func(code int64) map[string]any { return map[string]any{"terminated": map[string]any{"exitCode": code}} }
	pod := func(field string, restarts int64, state map[string]any) *unstructured.Unstructured {
		return &unstructured.Unstructured{Object: map[string]any{
			"metadata": map[string]any{"creationTimestamp": begin.Format(time.RFC3339)},
			"status":   map[string]any{field: []any{map[string]any{"restartCount": restarts, "state": state}}},
		}}
	}
	for name, c := range map[string]struct {
		restarts int64
		state    map[string]any
		failures int
	}{
		"first crash":       {0, exited(1), 0},
		"third crash":       {2, exited(1), 2},
		"crash loop":        {3, waiting("CrashLoopBackOff"), 3},
		"early back-off":    {0, waiting("CrashLoopBackOff"), 1},
		"running again":     {3, map[string]any{"running": map[string]any{}}, 0},
		"succeeded at last": {3, exited(0), 0},
		"failed pull":       {0, waiting("ErrImagePull"), 1},
		"pull back-off":     {0, waiting("ImagePullBackOff"), 2},
		"missing Secret":    {0, waiting("CreateContainerConfigError"), 0},
	} {
		for _, field := range []string{"containerStatuses", "initContainerStatuses"} {
			assert.Equal(t, c.failures, Pod{Unstructured: pod(field, c.restarts, c.state)}.CountFailures(), name)
		}
	}
	failed, deleted := pod("containerStatuses", 2, exited(1)), pod("containerStatuses", 2, exited(1))
	assert.NoError(t, unstructured.SetNestedField(failed.Object, "Failed", "status", "phase"))
	assert.NoError(t, unstructured.SetNestedField(deleted.Object, begin.Format(time.RFC3339), "metadata", "deletionTimestamp"))
	assert.Zero(t, Pod{Unstructured: failed}.CountFailures()+Pod{Unstructured: deleted}.CountFailures())
}

func TestProbeFailureBeforeReadinessIsDropped(t *testing.T) {
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	const ready, neverReady = `status: "True", lastTransitionTime: "2026-01-01T00:01:00Z"`, `status: "False", lastTransitionTime: "2026-01-01T00:00:00Z"`
	const wasReady = `status: "False", lastTransitionTime: "2026-01-01T00:01:00Z"`
	for name, c := range map[string]struct {
		condition, probe string
		second           int
		stays            bool
	}{
		"before it became ready":   {ready, "Readiness", 50, false},
		"in the same second":       {ready, "Startup", 60, false},
		"since it is ready":        {ready, "Readiness", 61, true},
		"liveness probe":           {ready, "Liveness", 50, true},
		"it was never ready":       {neverReady, "Startup", 5, true},
		"it was ready afterwards":  {wasReady, "Readiness", 5, false},
		"it has ended a readiness": {wasReady, "Readiness", 59, true},
	} {
		pod := live(t, aWorkload("v1", "Pod", `status: {startTime: "2026-01-01T00:00:00Z", conditions: [{type: Ready, `+c.condition+`}],
			containerStatuses: [{name: m, state: {running: {}}}]}`))
		events := []Event{{Reason: "Unhealthy", Message: c.probe + " probe failed", Last: start.Add(time.Duration(c.second) * time.Second)}}
		assert.Equal(t, c.stays, len(DropPastProbes(pod, events)) == 1, name)
		assert.Equal(t, c.stays, strings.Contains(JudgePod(Pod{Unstructured: pod, Events: events}).Reason, "probe failed"), name)
	}
}

func TestUnscheduledPodShowsWhatTheSchedulerNames(t *testing.T) {
	const spec = `spec: {nodeSelector: {disk: gold, arch: arm}, initContainers: [{name: i, resources: {requests: {memory: 9Gi}}}],
		containers: [{name: a, resources: {requests: {cpu: 2, memory: 1Gi, example.org/gpu: 1}}}, {name: b, resources: {requests: {cpu: 500m}}}],
		affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [
		{matchExpressions: [{key: zone, operator: In, values: [a, b]}, {key: spot, operator: DoesNotExist}]},
		{matchFields: [{key: metadata.name, operator: In, values: [big]}]}]}}}}`
	for message, want := range map[string]string{
		"1 Insufficient cpu.":             " The Pod has the request cpu=2500m",
		"1 Insufficient example.org/gpu.": " The Pod has the request example.org/gpu=1",
		"1 Insufficient memory, 2 Insufficient cpu. preemption: 1 Insufficient cpu.": " The Pod has the request cpu=2500m and the request memory=9Gi",
		"1 node(s) didn't match Pod's node affinity/selector.": " The Pod has the node selector arch=arm,disk=gold and the node affinity " +
			"zone In (a, b), spot DoesNotExist or metadata.name In (big)",
		"1 node(s) had untolerated taint(s).": "",
	} {
		pod := live(t, aWorkload("v1", "Pod", spec+`, status: {conditions: [{type: PodScheduled, status: "False", message: "`+message+`"}]}`))
		assert.Equal(t, message+want, JudgePod(Pod{Unstructured: pod}).Reason)
	}
}
