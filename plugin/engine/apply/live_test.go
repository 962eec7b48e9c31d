package apply

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture/stub"
)

// One run applies objects that the files list in the worst order.
func TestLiveWorstOrder(t *testing.T) {
	w := newTestbed(t)
	text := `
{apiVersion: dID.example/v1, kind: Order, metadata: {name: first, namespace: NS}, spec: {count: 1}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop, namespace: NS}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop}}
    spec:
      serviceAccountName: shop
      containers: [{name: main, image: "registry.example/demo:1"}]
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: shop, namespace: NS}}
---
{apiVersion: v1, kind: Pod, metadata: {name: bare, namespace: NS}, spec: {containers: [{name: main, image: a}]}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: orders.dID.example}
spec:
  group: dID.example
  scope: Namespaced
  names: {plural: orders, singular: order, kind: Order, listKind: OrderList}
  versions:
    - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
---
` + w.namespace()
	begun := time.Now()
	r := w.apply(text)
	require.Equal(t, VerdictDone, r.Verdict, "%+v", r.Objects)
	assert.Equal(t, Counts{Created: 6}, r.Counts)
	assert.Less(t, time.Since(begun), time.Minute)
	w.requireEmpty(text)

	record, err := w.store.Read(t.Context(), state.Address{Manifest: w.manifest})
	require.NoError(t, err)
	require.Len(t, record.Entries, 6)
	for _, e := range record.Entries {
		assert.Len(t, e.ContentHash, 64)
		assert.NotEmpty(t, e.UID)
		assert.NotZero(t, e.Order)
	}
	assert.False(t, record.LastSyncedAt.IsZero())

	// One run also deletes them all.
	r = w.apply("")
	require.Equal(t, VerdictDone, r.Verdict, "%+v", r.Objects)
	assert.Equal(t, 6, r.Counts.Deleted)
	record, err = w.store.Read(t.Context(), state.Address{Manifest: w.manifest})
	require.NoError(t, err)
	assert.Empty(t, record.Entries)
}

// A webhook without a server blocks only the objects that it checks.
func TestLiveWebhookWithoutAServer(t *testing.T) {
	w := newTestbed(t)
	text := `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: loop.ID.example}
webhooks:
  - name: loop.ID.example
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Fail
    timeoutSeconds: 2
    clientConfig: {url: "https://127.0.0.1:10/check"}
    rules: [{apiGroups: [dID.example], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [ponds]}]
---
{apiVersion: dID.example/v1, kind: Pond, metadata: {name: main, namespace: NS}, spec: {size: 3}}
---
{apiVersion: v1, kind: Service, metadata: {name: gate, namespace: NS}, spec: {selector: {app: gate}, ports: [{port: 443, targetPort: 8443}]}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: ponds.dID.example}
spec:
  group: dID.example
  scope: Namespaced
  names: {plural: ponds, singular: pond, kind: Pond, listKind: PondList}
  versions:
    - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
---
` + w.namespace()
	w.policy.Timeout = w.policy.ObjectTimeout
	hooks := w.mapping("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration")
	unhook := func() {
		_ = w.client.Delete(context.Background(), hooks, "", w.docs("loop.ID.example"), cluster.DeleteOptions{})
	}
	t.Cleanup(unhook)
	r := w.applyUntil(map[string]string{"main": "failed calling webhook", "gate": "Ready"}, text)
	assert.Equal(t, VerdictFailed, r.Verdict)
	assert.Equal(t, Counts{Created: 4, Failed: 1}, r.Counts)
	reason := of(r, "main").Reason
	assert.Contains(t, reason, "failed calling webhook")
	assert.Contains(t, reason, w.docs("loop.ID.example"))

	record, err := w.store.Read(t.Context(), state.Address{Manifest: w.manifest})
	require.NoError(t, err)
	e, ok := record.Find(object.Ref{Group: w.docs("dID.example"), Kind: "Pond", Namespace: w.ns, Name: "main"})
	require.True(t, ok, "the record has an unfinished entry")
	assert.Empty(t, e.ContentHash)

	unhook()
	w.policy.Timeout = 0
	p := w.plan(text)
	var rest []*plan.Object
	for _, o := range p.Objects {
		if o.Ref.Kind != "ValidatingWebhookConfiguration" {
			rest = append(rest, o)
		}
	}
	p.Objects = rest
	r = w.run(t.Context(), p)
	assert.Equal(t, VerdictDone, r.Verdict, "%+v", r.Objects)
	assert.Equal(t, 1, r.Counts.Created)
}

// A terminating namespace accepts no new objects.
func TestLiveTerminatingNamespace(t *testing.T) {
	w := newTestbed(t)
	w.make(w.namespace()+"\n---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: stuck, namespace: NS, finalizers: [demo.example/never]}}", "kubectl")
	require.NoError(t, w.client.Delete(t.Context(), w.mapping("v1", "Namespace"), "", w.ns, cluster.DeleteOptions{}))
	t.Cleanup(func() {
		_, _ = w.client.Patch(context.Background(), w.mapping("v1", "ConfigMap"), w.ns, "stuck", types.MergePatchType,
			[]byte(`{"metadata":{"finalizers":null}}`), cluster.WriteOptions{Manager: "another"})
	})
	begun := time.Now()
	r := w.apply(w.namespace() + `
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: wanted, namespace: NS}, data: {a: "1"}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: stuck, namespace: NS}, data: {a: "1"}}
`)
	assert.Less(t, time.Since(begun), time.Minute)
	assert.Equal(t, VerdictRefused, r.Verdict)
	assert.Equal(t, Counts{Refused: 1, Skipped: 2}, r.Counts)
	assert.Contains(t, of(r, w.ns).Reason, "it is being deleted (held by finalizers kubernetes")

	// A run that doesn't list the namespace learns it from the server's answer.
	r = w.apply("{apiVersion: v1, kind: ConfigMap, metadata: {name: wanted, namespace: NS}, data: {a: \"1\"}}")
	assert.Equal(t, OutcomeFailed, of(r, "wanted").Outcome)
	assert.Contains(t, of(r, "wanted").Reason, "being terminated")
}

// While a finalizer blocks a deletion, the dependencies of the object are kept.
func TestLiveHeldDeletion(t *testing.T) {
	w := newTestbed(t)
	text := w.namespace() + `
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: worker, namespace: NS}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: boats.dID.example}
spec:
  group: dID.example
  scope: Namespaced
  names: {plural: boats, singular: boat, kind: Boat, listKind: BoatList}
  versions:
    - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
---
{apiVersion: dID.example/v1, kind: Boat, metadata: {name: b, namespace: NS, finalizers: [demo.example/dock]}, spec: {sails: 1}}
`
	require.Equal(t, VerdictDone, w.apply(text).Verdict)
	r := w.applyUntil(map[string]string{"b": "held by finalizer"}, "")
	assert.Equal(t, VerdictFailed, r.Verdict)
	assert.Equal(t, "not deleted after 2m0s: held by finalizer demo.example/dock", of(r, "b").Reason)
	assert.Equal(t, Counts{Deleted: 1, Failed: 1, Skipped: 2}, r.Counts)
	assert.NotNil(t, w.get("v1", "Namespace", w.ns))

	w.patch(w.docs("dID.example/v1"), "Boat", "b", "", `{"metadata":{"finalizers":null}}`)
	r = w.apply("")
	assert.Equal(t, VerdictDone, r.Verdict, "%+v", r.Objects)
}

// A Job that fails ends the wait with its reason.
func TestLiveFailedJob(t *testing.T) {
	w := newTestbed(t)
	w.executor = func(e *Executor) {
		e.Logs = stub.Log("the last words of main\n")
	}
	begun := time.Now()
	r := w.apply(w.namespace() + `
---
apiVersion: batch/v1
kind: Job
metadata: {name: doomed, namespace: NS}
spec:
  backoffLimit: 0
  template:
    metadata: {annotations: {standin.tazuna.dev/fail: "3"}}
    spec: {restartPolicy: Never, containers: [{name: main, image: a}]}
---
apiVersion: batch/v1
kind: Job
metadata: {name: fine, namespace: NS}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: a}]}}}
`)
	assert.Less(t, time.Since(begun), 40*time.Second)
	assert.Equal(t, OutcomeFailed, of(r, "doomed").Outcome)
	assert.Contains(t, of(r, "doomed").Reason, "BackoffLimitExceeded: ")
	details := strings.Join(of(r, "doomed").Details, "\n")
	assert.NotContains(t, details, "BackoffLimitExceeded")
	assert.Equal(t, 1, strings.Count(of(r, "doomed").Reason+details, "exit code 3"))
	assert.Contains(t, details, "the last words of main")
	assert.True(t, of(r, "fine").Ready)
}

// A Job that is deleted by its TTL counts as finished.
func TestLiveJobWithTTL(t *testing.T) {
	w := newTestbed(t)
	r := w.apply(w.namespace() + `
---
apiVersion: batch/v1
kind: Job
metadata: {name: brief, namespace: NS}
spec:
  ttlSecondsAfterFinished: 0
  template: {spec: {restartPolicy: Never, containers: [{name: main, image: a}]}}
`)
	assert.Equal(t, VerdictDone, r.Verdict, "%+v", r.Objects)
}

// Workloads become ready with real controllers.
func TestLiveWorkloadsGetReady(t *testing.T) {
	w := newTestbed(t)
	text := w.namespace() + `
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: NS}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}, annotations: {standin.tazuna.dev/ready-after: 2s}}
    spec: {containers: [{name: main, image: "a:1"}]}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: ondelete, namespace: NS}
spec:
  updateStrategy: {type: OnDelete}
  selector: {matchLabels: {app: ondelete}}
  template: {metadata: {labels: {app: ondelete}}, spec: {containers: [{name: main, image: "a:1"}]}}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: nowhere, namespace: NS}
spec:
  selector: {matchLabels: {app: nowhere}}
  template: {metadata: {labels: {app: nowhere}}, spec: {nodeSelector: {none: "true"}, containers: [{name: main, image: "a:1"}]}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: part, namespace: NS}
spec:
  replicas: 2
  serviceName: part
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 1}}
  selector: {matchLabels: {app: part}}
  template: {metadata: {labels: {app: part}}, spec: {containers: [{name: main, image: "a:1"}]}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: zero, namespace: NS}
spec:
  replicas: 0
  serviceName: zero
  selector: {matchLabels: {app: zero}}
  template: {metadata: {labels: {app: zero}}, spec: {containers: [{name: main, image: "a:1"}]}}
`
	r := w.apply(text)
	require.Equal(t, VerdictDone, r.Verdict, "%+v", r.Objects)
	assert.Equal(t, 6, r.Counts.Created)
	assert.GreaterOrEqual(t, of(r, "web").Elapsed, 2*time.Second)

	second := strings.ReplaceAll(text, "a:1", "a:2")
	r = w.apply(second)
	require.Equal(t, VerdictDone, r.Verdict, "%+v", r.Objects)
	assert.Equal(t, 5, r.Counts.Updated)
	assert.Contains(t, strings.Join(of(r, "ondelete").Notes, ""), "until they are deleted")
	old, err := w.client.List(t.Context(), pods.Mapping(), cluster.ListOptions{Namespace: w.ns, LabelSelector: "app=web"})
	require.NoError(t, err)
	for _, pod := range old {
		if pod.GetDeletionTimestamp() == nil {
			image, _, _ := unstructured.NestedSlice(pod.Object, "spec", "containers")
			assert.Contains(t, fmt.Sprint(image), "a:2", "no old Pod is left")
		}
	}
	w.requireEmpty(second)
}

// A CRD whose names are already in use fails quickly.
func TestLiveDefinitionWithConflictingNames(t *testing.T) {
	w := newTestbed(t)
	crd := func(plural string) string {
		return `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: ` + plural + `.dID.example}
spec:
  group: dID.example
  scope: Namespaced
  names: {plural: ` + plural + `, singular: clock, kind: Clock, listKind: ClockList}
  versions:
    - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
`
	}
	require.Equal(t, VerdictDone, w.apply(crd("clocks")).Verdict)
	begun := time.Now()
	r := w.apply(crd("clocks") + "---" + crd("watches"))
	assert.Less(t, time.Since(begun), time.Minute)
	assert.Equal(t, OutcomeFailed, of(r, w.docs("watches.dID.example")).Outcome)
	assert.Contains(t, of(r, w.docs("watches.dID.example")).Reason, "already in use")
	w.apply("")
}

// The failure of a Deployment includes the problems of its Pods.
func TestLivePodsThatCannotStart(t *testing.T) {
	w := newTestbed(t)
	w.apply(w.namespace())
	w.make(`{apiVersion: v1, kind: ResourceQuota, metadata: {name: none, namespace: NS}, spec: {hard: {requests.cpu: "1"}}}`, "admin")
	w.patch("v1", "ResourceQuota", "none", "status", `{"status":{"hard":{"requests.cpu":"1"},"used":{"requests.cpu":"0"}}}`) // only its status is enforced
	r := w.applyUntil(map[string]string{"pulls": "container main: ImagePullBackOff", "starved": "exceeded quota"}, w.namespace()+`
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: pulls, namespace: NS}
spec:
  selector: {matchLabels: {app: pulls}}
  template:
    metadata: {labels: {app: pulls}, annotations: {standin.tazuna.dev/waiting: ImagePullBackOff}}
    spec: {containers: [{name: main, image: missing, resources: {requests: {cpu: 100m}}}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: starved, namespace: NS}
spec:
  selector: {matchLabels: {app: starved}}
  template: {metadata: {labels: {app: starved}}, spec: {containers: [{name: main, image: a, resources: {requests: {cpu: 2}}}]}}
`)
	assert.Equal(t, 2, r.Counts.Failed)
	assert.Contains(t, of(r, "pulls").Reason, "container main: ImagePullBackOff")
	assert.Contains(t, of(r, "starved").Reason, "exceeded quota")
}
