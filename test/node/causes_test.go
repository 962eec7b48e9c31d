package node

import (
	"cmp"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

const (
	forever = "sleep 9999"
	// neverReady keeps a container unready in the moments in which it runs.
	neverReady = "readinessProbe: {tcpSocket: {port: 9000}, initialDelaySeconds: 999}"
	sidecar    = "restartPolicy: Always"
	failFast   = "--fail-fast"
	timeOut    = "--timeout=50s"
)

// failure is a rollout that fails. before is the Pod of an earlier release, if there is one.
type failure struct {
	kind, before, pod, flag string
	// accepted is the warning that foresees the failure, if there is one.
	accepted string
	// apply and status both name the cause. Only apply prints also.
	cause, also string
}

var failures = map[string]failure{
	"crash": {
		kind: "DaemonSet", pod: runs("echo error: no such queue; exit 3", neverReady), flag: failFast,
		cause: `container app: .*exit code 3`, also: `(?s)keep crashing.*/app: error: no such queue`,
	},
	"termination-message": {
		pod: runs("echo licence expired >/dev/termination-log; exit 1", neverReady), flag: failFast, cause: `exit code 1: licence expired`,
	},
	"start-error": {
		pod: "containers: [{name: app, image: IMAGE, command: [/app/server]}]", flag: failFast, cause: `StartError.*/app/server: no such file`,
	},
	"liveness": {
		pod:  runs("trap 'exit 0' TERM; sleep 9999 & wait", neverReady, "livenessProbe: {httpGet: {port: 9000}, periodSeconds: 2}"),
		flag: failFast, cause: `killed by its liveness probe.*connection refused`,
	},
	"out-of-memory": {
		pod: runs("sleep 2; x=x; while :; do x=$x$x; done", neverReady, "resources: {limits: {memory: 32Mi}}"), flag: failFast, cause: `exit code 137`,
	},
	"missing-image": {
		before: runs(forever), pod: "containers: [{name: app, image: MISSING}]", flag: failFast, cause: `ImagePull.*-missing`, also: `can't pull an image`,
	},
	"bare-pod-image": {
		kind: "Pod", before: runs(forever), pod: strings.Replace(runs(forever), "IMAGE", "MISSING", 1), flag: failFast + " --explain",
		cause: `ImagePull.*-missing`, also: `still runs its old image`,
	},
	"missing-variable": {
		pod: runs(forever, "envFrom: [{secretRef: {name: absent}}]"), flag: failFast, cause: `secret "absent" not found`, also: `can't create a container`,
		accepted: "missing-reference",
	},
	"missing-volume": {
		pod: runs(forever, "volumeMounts: [{name: v, mountPath: /v}]") + ", volumes: [{name: v, configMap: {name: absent}}]", flag: failFast,
		cause: `configmap "absent" not found`, also: `(?s)waiting [^\n]*"absent" not found.*can't mount a volume`,
		accepted: "missing-reference",
	},
	"readiness": {
		pod: runs("httpd -f -p 8080", "readinessProbe: {httpGet: {port: 8080, path: /healthz}, periodSeconds: 2}"), flag: timeOut,
		cause: `statuscode: 404`, also: `waiting .*statuscode: 404`,
	},
	"init-container": {
		pod: runs(forever) + ", initContainers: [" + newContainer("wait-db", "echo waiting for db; "+forever) + "]", flag: timeOut,
		cause: `init container wait-db: still running`, also: `/wait-db: waiting for db`,
	},
	"sidecar": {
		pod:  runs(forever) + ", initContainers: [" + newContainer("proxy", "echo no upstream; "+forever, sidecar, "readinessProbe: {tcpSocket: {port: 9000}}") + "]",
		flag: timeOut, cause: `sidecar proxy: running, but not ready`, also: `/proxy: no upstream`,
	},
	"job-with-sidecar": {
		kind: "Job", pod: runs("echo column exists; exit 4") + ", restartPolicy: Never, initContainers: [" + newContainer("proxy", forever, sidecar) + "]",
		flag: failFast, cause: `container app: exit code 4`, also: `/app: column exists`,
	},
	"job-loses-its-pod": {
		kind: "Job", pod: runs("echo column exists; exit 4") + ", restartPolicy: OnFailure", flag: failFast,
		cause: `BackoffLimitExceeded`, also: `/app: column exists`,
	},
}

func TestApplyAndStatusNameTheCause(t *testing.T) {
	t.Parallel()
	for name, f := range failures {
		t.Run(name, func(t *testing.T) {
			s, kind := newScenario(t), cmp.Or(f.kind, "Deployment")
			if f.before != "" {
				s.apply(0, newWorkload(kind, "web", f.before))
			}
			flags := strings.Fields(f.flag)
			if f.accepted != "" {
				flags = append(flags, "--fail-on=-"+f.accepted)
			}
			out := s.apply(1, newWorkload(kind, "web", f.pod), flags...)
			s.record(kind, name)
			assert.Regexp(t, f.also, out)
			_, end, _ := strings.Cut(out, " failed   ")
			progress, finalError, _ := strings.Cut(end, "\nerror: ")
			cause := regexp.MustCompile(f.cause)
			assert.Len(t, cause.FindAllString(progress, -1), 1, "the progress has the cause once")
			assert.Len(t, cause.FindAllString(finalError, -1), 1, "the final error has the cause once")
			assert.NotRegexp(t, `event (Started|Pulled|ScalingReplicaSet)|log .*: unable to retrieve`, end)
			assert.Regexp(t, f.cause, s.readStatus(kind))
		})
	}
}

func (s *scenario) readStatus(kind string) string {
	return s.tazuna(0, "status", "--manifest", s.namespace, strings.ToLower(kind)+"/web")
}

// The Pod is gone before the second list of Pods, so only the watch of the Job's Pods sees its crash.
func TestJobKeepsItsLogIfItCrashesBetweenTwoLists(t *testing.T) {
	s := newScenario(t)
	pod := runs("echo column exists; sleep 3; exit 4") + ", restartPolicy: OnFailure"
	out := s.apply(1, newWorkload("Job", "web", pod), failFast)
	assert.Contains(t, out, "container app: exit code 4")
	assert.Contains(t, out, "/app: column exists")
}

func TestEvictedPodDoesNotHideTheNextCause(t *testing.T) {
	s := newScenario(t)
	fills := runs("head -c 9000000 /dev/zero >/tmp/full; "+forever, neverReady, "resources: {limits: {ephemeral-storage: 5Mi}}")
	s.apply(0, newWorkload("Deployment", "web", fills), "--wait=false")
	s.waitFor("Evicted", "get", "pods", "-o", "jsonpath={..status.reason}")
	assert.Regexp(t, `Evicted: .*ephemeral`, s.readStatus("Deployment"))
	s.record("Deployment", "evicted")
	out := s.apply(1, newWorkload("Deployment", "web", runs(forever)+", nodeSelector: {disk: none}"), "--timeout=15s", "--fail-on=-no-node")
	s.record("Deployment", "unschedulable-after-eviction")
	assert.Contains(t, out, "nodes are available")
	assert.NotContains(t, out, "Evicted")
}

func TestOldPodBlocksAStatefulSet(t *testing.T) {
	s := newScenario(t)
	s.apply(1, newWorkload("StatefulSet", "web", runs("exit 1", neverReady)), failFast)
	s.apply(0, newWorkload("StatefulSet", "web", runs(forever)), "--wait=false")
	s.waitFor("^2$", "get", "statefulset/web", "-o", "jsonpath={.status.observedGeneration}")
	assert.Contains(t, s.readStatus("StatefulSet"), "delete Pod web-0")
	s.record("StatefulSet", "stuck-statefulset")
	assert.Contains(t, s.apply(0, newWorkload("StatefulSet", "web", runs(forever+" # corrected"))), "deleted Pod web-0")
}
