package cause

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture/stub"
)

func TestCauseBeginsWithItsRoot(t *testing.T) {
	const set = "---\n{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: s, uid: s}, status: {updateRevision: new}, " +
		"spec: {selector: {matchLabels: {a: b}}, template: {spec: {serviceAccountName: robot}}}}\n"
	core := func(kind, name, meta, rest string) string {
		return fmt.Sprintf("---\n{apiVersion: v1, kind: %s, metadata: {name: %s, uid: %[2]s, %[3]s}, %[4]s}\n", kind, name, meta, rest)
	}
	pod := func(revision, meta, rest string) string {
		return core("Pod", revision, "labels: {a: b, controller-revision-hash: "+revision+"}, ownerReferences: [{uid: s, controller: true}], "+meta, rest)
	}
	event := func(about, rest string) string {
		return core("Event", "e", "", "involvedObject: {uid: "+about+"}, "+rest)
	}
	claim := func(spec string) string {
		return core("PersistentVolumeClaim", "data", "", "status: {phase: Pending}, spec: {"+spec+"}")
	}
	const deleted, placed = "deletionTimestamp: '2026-01-01T00:00:00Z', finalizers: [x/hold]", "spec: {nodeName: one}"
	const unready = "conditions: [{type: Ready, status: 'False', message: silent}]"
	pending := pod("new", "", "spec: {volumes: [{persistentVolumeClaim: {claimName: data}}]}, status: {phase: Pending}")
	blocked := pod("new", "", "status: {conditions: [{type: PodScheduled, status: 'False', message: no free ports}]}")
	lost := pod("new", "", placed+", status: {containerStatuses: [{name: c, ready: true, state: {running: {}}}], "+unready+"}")
	for name, c := range map[string]struct{ objects, forbidden, first, next string }{
		"no claim":       {pending, "", "PersistentVolumeClaim data doesn't exist", "create PersistentVolumeClaim data"},
		"no class":       {pending + claim("storageClassName: ssd"), "", "PVC data gets no volume: StorageClass ssd doesn't exist", "create StorageClass ssd"},
		"no right":       {pending + claim("storageClassName: ssd") + event("data", "type: Warning, message: unknown class"), "StorageClass", "unknown class", "provisioner"},
		"first consumer": {pending + claim("") + event("data", "reason: WaitForFirstConsumer"), "", "not scheduled yet", "nodes"},
		"no account":     {event("s", "reason: FailedCreate, message: robot not found"), "", "ServiceAccount robot doesn't exist", "create ServiceAccount robot"},
		"policy":         {event("s", "reason: FailedCreate, message: 'pods s-0 is forbidden: runs as root'"), "", "created: runs as root", "policy"},
		"finalizer":      {pod("new", deleted, placed), "", "held by finalizer x/hold", "kubectl patch pod/new"},
		"grace period":   {pod("old", deleted+", deletionGracePeriodSeconds: 900", placed), "", "until 2026-01-01T00:00:00Z", "wait"},
		"lost node":      {lost + core("Node", "one", "", "status: {"+unready+"}"), "", "node one of Pod new isn't ready", "node/one"},
		"readiness gate": {lost, "", "the Pod isn't: silent", "describe pod/new"},
		"host port":      {blocked + pod("old", "", placed), "", "Pod old may hold its host port", "stop first"},
	} {
		found := findFirst(t, &stub.Reader{Objects: fixture.Objects(t, set+c.objects), Forbidden: c.forbidden}, "")
		assert.Contains(t, found.Summarize("0 of 1 Pods ready")[0], c.first, name)
		assert.Contains(t, found.Advise(Commands{}).Next, c.next, name)
	}
}
