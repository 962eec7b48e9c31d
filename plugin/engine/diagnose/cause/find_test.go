package cause

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/podlog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture/stub"
)

func findFirst(t *testing.T, c *stub.Reader, log string) Cause {
	t.Helper()
	live := c.Objects[0].Unstructured()
	f := Finder{Pods: pods.NewReader(c), Logs: podlog.NewReader(stub.Log(log), mask.New(nil)), ShowsLogs: log != ""}
	return f.Find(t.Context(), live, readiness.Of(live).Reason)
}

// test/node has recorded the files from a real kubelet.
func TestCausesOnARealNode(t *testing.T) {
	for name, want := range map[string]struct{ brief, fault, next string }{
		"crash":               {`container app: .*exit code 3$`, "keep crashing", "tazuna logs pod/"},
		"termination-message": {`exit code 1: licence expired$`, "keep crashing", "tazuna logs pod/"},
		"start-error":         {`\(StartError\): exec: "/app/server": .* no such file or directory$`, "keep crashing", "check the command"},
		"liveness":            {`exit code 0, killed by its liveness probe: .* connection refused$`, "keep crashing", "delay of the probe"},
		"out-of-memory":       {`exit code 137 \(OOMKilled\)$`, "keep crashing", "raise the memory limit"},
		"missing-image":       {`ImagePull.*not found$`, "can't pull an image", "tag of the image"},
		"bare-pod-image":      {`^$`, "can't pull an image", "tag of the image"},
		"missing-variable":    {`secret "absent" not found$`, "can't create a container", "create Secret absent"},
		"missing-volume":      {`configmap "absent" not found$`, "can't mount a volume", "create ConfigMap absent"},
		"readiness":           {`Readiness probe failed: .* 404$`, "", "-c app --follow"},
		"init-container":      {`init container wait-db: still running$`, "", "-c wait-db --follow"},
		"sidecar":             {`sidecar proxy: running, but not ready: .* connection refused$`, "", "-c proxy --follow"},
		"job-with-sidecar":    {`container app: exit code 4$`, "", "-c app"},
		"job-loses-its-pod":   {`^$`, "", "kubectl describe job"},
		"evicted":             {`Evicted: .*ephemeral`, "", "pod/"},
		"stuck-statefulset":   {`delete Pod web-0$`, "keep crashing", "kubectl delete pod/web-0"},

		"unschedulable-after-eviction": {`^Pod \S+ Unschedulable: 0/1 nodes are available.*$`, "", "kubectl describe nodes"},
	} {
		t.Run(name, func(t *testing.T) {
			text, err := os.ReadFile(filepath.Join("testdata", name+".jsonl"))
			require.NoError(t, err)
			objects := fixture.Objects(t, strings.ReplaceAll(string(text), "\n", "\n---\n"))
			c := findFirst(t, &stub.Reader{Objects: objects}, "")
			assert.Regexp(t, want.brief, strings.Join(c.Brief, "\n"))
			assert.Equal(t, want.fault, c.Trouble.Fault.Text)
			assert.Contains(t, c.Advise(Commands{Builder: shell.Builder{Program: "tazuna"}}).Next, want.next)
			assert.NotRegexp(t, `event (Started|Pulled|Scaling|Successful|Back[oO]ff|Failed:)`, strings.Join(c.Details, "\n"))
		})
	}
}

func TestOutputOfAPodIsMaskedOrWithheld(t *testing.T) {
	const stamp, objects = "2026-01-01T00:00:00Z ", `
apiVersion: v1
kind: Pod
metadata: {name: p, uid: p}
spec: {containers: [{name: c, terminationMessagePolicy: FallbackToLogsOnError, envFrom: [{secretRef: {name: db}}]}]}
status: {containerStatuses: [{name: c, state: {terminated: {exitCode: 1, message: message Kq7vXw2LpR9s}}}]}
---
{apiVersion: v1, kind: Secret, metadata: {name: db}, stringData: {password: Kq7vXw2LpR9s}}
---
{apiVersion: v1, kind: Event, metadata: {name: e}, involvedObject: {uid: p}, type: Warning, reason: Unhealthy, message: "failed: probe Kq7vXw2LpR9s"}`
	const exit, probe = "container c: exit code 1", "event Unhealthy: failed: probe <hidden>"
	for name, c := range map[string]struct {
		forbidden, log string
		want           []string
	}{
		"masked":       {"", stamp + "line Kq7vXw2LpR9s\n", []string{exit + ": message <hidden>", probe, "log p/c: line <hidden>"}},
		"without logs": {"", "", []string{probe}},
		"withheld": {"Secret", stamp + "line Kq7vXw2LpR9s\n", []string{
			exit + ": <hidden>", "event Unhealthy: failed: <hidden>", "the log isn't shown: it may quote Secret db, which can't be read for masking",
		}},
		"text of the kubelet": {"", "unable to retrieve container logs", []string{
			exit + ": message <hidden>", probe, "the log can't be read: the kubelet reports: unable to retrieve container logs",
		}},
	} {
		found := findFirst(t, &stub.Reader{Objects: fixture.Objects(t, objects), Forbidden: c.forbidden}, c.log)
		assert.Equal(t, c.want, found.Details, name)
		assert.NotContains(t, fmt.Sprint(found.Headline, found.Brief, found.Summary), "Kq7v", name)
	}
}

func TestSummaryStartsWithTheMostTellingLine(t *testing.T) {
	trouble := readiness.Trouble{Pod: readiness.Pod{Unstructured: &unstructured.Unstructured{}}, Ending: readiness.Exited}
	trouble.Pod.SetName("p")
	summarize := func(log ...string) []string {
		return summarizePod(trouble, "exit code 2", nil, newExcerpt(trouble, log, false))
	}
	assert.Equal(t, []string{"exit code 2: panic: boom", "other lines in the log of Pod p:", "  start", "  \terror.go:1"},
		summarize("start", "panic: boom", "", "\terror.go:1"))
	assert.Equal(t, "exit code 2: KeyError: 'x'", summarize("Traceback", "KeyError: 'x'", "INFO bye")[0])
	assert.Equal(t, []string{"exit code 2: bye", "in Pod p"}, summarize("bye"))
	assert.Equal(t, []string{"exit code 2", "in Pod p"}, summarize(" "))
	trouble.Ending = readiness.KilledByProbe
	assert.Equal(t, []string{"exit code 2", "log: bye", "in Pod p"}, summarize("bye"))
}

func TestApplicationIsExplainedByItsBrokenWorkload(t *testing.T) {
	const workload = `
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: %[1]s, namespace: shop, uid: %[1]s, labels: {%[2]s: app}}
spec: {replicas: 1, selector: {matchLabels: {app: %[1]s}}}
---
apiVersion: v1
kind: Pod
metadata:
  name: %[1]s-0
  namespace: shop
  labels: {app: %[1]s}
  ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: %[1]s, uid: %[1]s, controller: true}]
spec: {containers: [{name: c}]}
status: {phase: Pending, containerStatuses: [{name: c, state: {waiting: {reason: %[3]s}}}]}`
	objects := "{apiVersion: deckhouse.io/v1alpha1, kind: Application, metadata: {name: app, namespace: shop}}" +
		fmt.Sprintf(workload, "api", kinds.InstanceLabel, "ContainerCreating") +
		fmt.Sprintf(workload, "store", kinds.InstanceLabel, "ImagePullBackOff")
	found := findFirst(t, &stub.Reader{Objects: fixture.Objects(t, objects)}, "")
	assert.Regexp(t, "store-0.*ImagePullBackOff", found.Headline)
}
