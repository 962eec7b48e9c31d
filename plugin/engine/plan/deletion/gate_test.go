package deletion

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// testbed is a cluster that only lists.
type testbed struct {
	pods.Client
	t         *testing.T
	objects   []*unstructured.Unstructured
	forbidden string
	failing   string
	mu        sync.Mutex
	requests  int
}

func (w *testbed) Mapping(_ context.Context, gk schema.GroupKind, _ string) (cluster.Mapping, error) {
	return cluster.Mapping{GVK: gk.WithVersion("v1"), Namespaced: true}, nil
}

func (w *testbed) List(_ context.Context, m cluster.Mapping, _ cluster.ListOptions) ([]*unstructured.Unstructured, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.requests++; m.GVK.Kind == w.forbidden {
		denial := apierrors.NewForbidden(schema.GroupResource{}, "", errors.New("no"))
		return nil, &cluster.Error{Verb: "list", GroupKind: schema.GroupKind{Kind: m.GVK.Kind}, Err: denial}
	}
	if m.GVK.Kind == w.failing {
		return nil, apierrors.NewInternalError(errors.New("broken"))
	}
	return slices.DeleteFunc(slices.Clone(w.objects), func(u *unstructured.Unstructured) bool { return u.GetKind() != m.GVK.Kind }), nil
}

func (w *testbed) RefreshNamespacedKinds(context.Context) ([]cluster.Mapping, []error) {
	return []cluster.Mapping{{GVK: schema.GroupVersionKind{Kind: "ConfigMap"}}, {GVK: schema.GroupVersionKind{Kind: "Secret"}}}, nil
}

// add creates an object in namespace x from "Kind/name", its owners and more YAML fields. Its uid is
// its name.
func (w *testbed) add(kindName, more string, owners ...string) *plan.Object {
	kind, name, _ := strings.Cut(kindName, "/")
	u := &unstructured.Unstructured{Object: fixture.Body(w.t, fmt.Sprintf(`{apiVersion: %s, kind: %s, metadata: {name: %s, namespace: x, uid: %[3]s}, %s}`, apiVersion(kind), kind, name, more))}
	for _, owner := range owners {
		kind, name, _ := strings.Cut(owner, "/")
		ref := metav1.OwnerReference{APIVersion: apiVersion(kind), Kind: kind, Name: name, UID: types.UID(name), Controller: new(true)}
		u.SetOwnerReferences(append(u.GetOwnerReferences(), ref))
	}
	w.objects = append(w.objects, u)
	o := &plan.Object{Ref: object.RefOf(u.Object), Live: u.Object, UID: u.GetUID(), Op: plan.OpDelete}
	o.Key = state.KeyOf("m", object.Object{Body: u.Object})
	return o
}

func apiVersion(kind string) string {
	return cmp.Or(map[string]string{
		"StatefulSet": "apps/v1", "Deployment": "apps/v1", "ReplicaSet": "apps/v1", "Database": "db.example/v1",
		"CustomResourceDefinition": "apiextensions.k8s.io/v1", "Application": "deckhouse.io/v1alpha1",
		"Kustomization": "kustomize.toolkit.fluxcd.io/v1",
	}[kind], "v1")
}

func (w *testbed) check(policy Policy, p *plan.Plan, desired ...object.Object) {
	Gate{Cluster: w, Pods: pods.NewReader(w), Policy: policy, Desired: desired, FieldManager: "tazuna", FindHolder: func(_ context.Context, ref object.Ref) (string, error) {
		return map[string]string{"theirs": "shop"}[ref.Name], nil
	}}.Check(w.t.Context(), p)
}

// write turns a deletion into another operation with the same content.
func write(o *plan.Object, op plan.Op) *plan.Object {
	o.Op, o.Desired, o.Request.Send = op, object.Object{Body: object.Copy(o.Live)}, object.Copy(o.Live)
	return o
}

const (
	ownsClaims = `spec: {volumeClaimTemplates: [{}], persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}}`
	claimSpec  = `spec: {resources: {requests: {storage: 1Gi}}}`
	mounts     = `spec: {volumes: [{configMap: {name: old}}]}`
)

func TestClaimsThatGoWithTheirOwner(t *testing.T) {
	const one = "deleting it also deletes 1 PVC: data (1Gi)"
	const unlisted = " in namespace x: ask for that permission\nthis change may delete PVCs; allow it with --prune-protected"
	for name, test := range map[string]struct {
		deleted, forbidden string
		claimOwners        []string
		policy             Policy
		reason, note       string
	}{
		"a StatefulSet":                 {deleted: "db", claimOwners: []string{"StatefulSet/db"}, reason: one + "; allow it with --prune-protected"},
		"with the flag":                 {deleted: "db", claimOwners: []string{"StatefulSet/db"}, policy: Policy{PruneProtected: true}, note: one},
		"the owner of a StatefulSet":    {deleted: "top", claimOwners: []string{"StatefulSet/db"}, reason: one + "; allow it with --prune-protected"},
		"a claim without an owner":      {deleted: "db"},
		"a claim with a second owner":   {deleted: "db", claimOwners: []string{"StatefulSet/db", "Database/other"}},
		"the ephemeral claim of a Pod":  {deleted: "db", claimOwners: []string{"Pod/db-0"}},
		"claims that can't be listed":   {deleted: "db", forbidden: kinds.PersistentVolumeClaim.Kind, reason: "you may not list PVCs" + unlisted},
		"an operator's unlisted claims": {deleted: "top", forbidden: kinds.PersistentVolumeClaim.Kind, reason: "you may not list PVCs" + unlisted},
		"an unlisted owner on the way":  {deleted: "top", claimOwners: []string{"StatefulSet/db"}, forbidden: "StatefulSet", reason: "you may not list the kind StatefulSet, which owns PVCs," + unlisted},
		"unlisted claims with the flag": {
			deleted: "top", forbidden: kinds.PersistentVolumeClaim.Kind, policy: Policy{PruneProtected: true},
			note: "not checked: PVCs that are deleted with their owner in namespace x, because you may not list them",
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := &testbed{t: t, forbidden: test.forbidden}
			o := map[string]*plan.Object{"top": w.add("Database/top", ""), "db": w.add("StatefulSet/db", ownsClaims, "Database/top")}[test.deleted]
			w.add("Database/other", "")
			w.add("Pod/db-0", "", "StatefulSet/db")
			w.add("PersistentVolumeClaim/data", claimSpec, test.claimOwners...)
			p := &plan.Plan{Objects: []*plan.Object{o}}
			w.check(test.policy, p)
			assert.Equal(t, test.reason, o.Reason)
			assert.Equal(t, test.reason != "", o.Op == plan.OpRefuse)
			assert.Equal(t, test.note, strings.Join(append(o.Findings.Notes().Messages(), p.Remarks.Notes().Messages()...), "\n"))
		})
	}
}

func TestFluxObjectsNeedTheFlagUnlessFluxDeletesNothing(t *testing.T) {
	for spec, want := range map[string]plan.Op{
		"{prune: true}":                         plan.OpRefuse,
		"{deletionPolicy: Delete}":              plan.OpRefuse,
		"{prune: false}":                        plan.OpDelete,
		"{prune: true, suspend: true}":          plan.OpDelete,
		"{prune: true, deletionPolicy: Orphan}": plan.OpDelete,
	} {
		for policy, want := range map[Policy]plan.Op{{}: want, {PruneProtected: true}: plan.OpDelete} {
			w := &testbed{t: t}
			o := w.add("Kustomization/db", "spec: "+spec)
			w.check(policy, &plan.Plan{Objects: []*plan.Object{o}})
			assert.Equal(t, want, o.Op, "%s with %+v", spec, policy)
		}
	}
}

func TestOnlyARollbackNeedsTheFlagToScaleClaimsAway(t *testing.T) {
	const spec = `spec: {replicas: 2, volumeClaimTemplates: [{metadata: {name: data}}], persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}}`
	for policy, want := range map[Policy]plan.Op{
		{}:                    plan.OpUpdate,
		{GuardsUpdates: true}: plan.OpRefuse,
		{GuardsUpdates: true, PruneProtected: true}: plan.OpUpdate,
	} {
		w := &testbed{t: t}
		db := write(w.add("StatefulSet/db", spec), plan.OpUpdate)
		fields.MapAt(db.Request.Send, "spec")["replicas"] = int64(1)
		db.Diff.FullAfter = db.Request.Send
		w.check(policy, &plan.Plan{Objects: []*plan.Object{db}})
		assert.Equal(t, want, db.Op, "%+v", policy)
	}
}

func TestObjectsInUseStay(t *testing.T) {
	const byPod = "it is still used by Pod x/web-0"
	rolled := func(o *plan.Object) {
		d := plan.Difference{At: fields.Path([]string{"spec", "template", "spec"})}
		d.RestartsPods = plan.RestartsPods(o.Live, d)
		write(o, plan.OpUpdate).Differences = []plan.Difference{d}
	}
	for name, test := range map[string]struct {
		pod, workload string
		plan          func(web *plan.Object)
		reason        string
		recheck       string
	}{
		"an unchanged workload": {plan: func(o *plan.Object) { write(o, plan.OpNone) }, reason: byPod, recheck: byPod},
		"a rolled workload":     {plan: rolled, recheck: byPod},
		"a partition":           {workload: `spec: {updateStrategy: {rollingUpdate: {partition: 1}}}`, plan: rolled, reason: byPod, recheck: byPod},
		"a paused workload":     {workload: `spec: {paused: true}`, plan: rolled, reason: byPod, recheck: byPod},
		"a deleted workload":    {plan: func(*plan.Object) {}},
		"a finished Pod":        {pod: `, status: {phase: Succeeded}`, plan: func(o *plan.Object) { write(o, plan.OpNone) }},
		"a refused deletion": {
			workload: `spec: {template: {` + mounts + `}}`, plan: func(o *plan.Object) { o.Op = plan.OpRefuse },
			reason: "it is still used by Deployment.apps x/web", recheck: byPod,
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := &testbed{t: t}
			old, web := w.add("ConfigMap/old", ""), w.add("Deployment/web", test.workload)
			w.add("ReplicaSet/web-1", "", "Deployment/web")
			w.add("Pod/web-0", mounts+test.pod, "ReplicaSet/web-1")
			test.plan(web)
			p := &plan.Plan{Objects: []*plan.Object{web, old}}
			assert.Equal(t, test.recheck, cmp.Or(Recheck(w, p, Policy{}, time.Now)(t.Context(), old), &prune.Kept{}).Reason)
			w.check(Policy{KeepUsed: true}, p)
			assert.Equal(t, test.reason == "", slices.Contains(p.Objects, old))
			if test.reason != "" {
				require.Len(t, p.Leftover, 1)
				assert.Equal(t, test.reason, p.Leftover[0].Reason)
			}
		})
	}
}

func TestUnlistedPodsAreReportedAndKeepNothing(t *testing.T) {
	w := &testbed{t: t, forbidden: "Pod"}
	p := &plan.Plan{Objects: []*plan.Object{w.add("ConfigMap/old", "")}}
	w.check(Policy{KeepUsed: true}, p)
	assert.Len(t, p.Objects, 1)
	assert.Equal(t, []string{"not checked: whether Pods in namespace x use the deleted objects, because you may not list them"}, p.Remarks.Notes().Messages())
}

func TestAPlanWithoutDeletionsSendsNoRequest(t *testing.T) {
	w := &testbed{t: t}
	w.check(Policy{KeepUsed: true}, &plan.Plan{Objects: []*plan.Object{write(w.add("StatefulSet/db", ownsClaims), plan.OpUpdate)}})
	assert.Zero(t, w.requests)
}

func TestAStatefulSetIsReplacedByOrphaning(t *testing.T) {
	for serviceName, deletedPods := range map[string]int{"": 0, "other": 1} {
		w := &testbed{t: t}
		db := write(w.add("StatefulSet/db", ownsClaims), plan.OpReplace)
		fields.MapAt(db.Request.Send, "spec")["serviceName"] = serviceName
		w.add("Pod/db-0", "", "StatefulSet/db")
		w.add("Pod/foreign", "")
		w.add("PersistentVolumeClaim/data", claimSpec, "StatefulSet/db")
		w.check(Policy{}, &plan.Plan{Objects: []*plan.Object{db}})
		assert.Equal(t, plan.OpReplace, db.Op)
		assert.Equal(t, metav1.DeletePropagationOrphan, db.Strategy.Propagation)
		assert.Len(t, db.Loss.Dependents, deletedPods)
	}
}

func TestLostFieldsHaveNoValues(t *testing.T) {
	entry := metav1.ManagedFieldsEntry{FieldsV1: metav1.NewFieldsV1(`{"f:metadata": {"f:finalizers": {"v:\"hunter2\"": {}}},
		"f:spec": {"f:replicas": {}, "f:env": {"k:{\"name\":\"PROXY\"}": {".": {}, "f:name": {}, "f:value": {}}}}}`)}
	assert.Equal(t, []string{"metadata.finalizers", `spec.env[name="PROXY"]`}, findLostFields(entry, map[string]any{"spec": map[string]any{"replicas": 1}}))
}

func TestCascadesIntoObjectsThatMustStay(t *testing.T) {
	const flag = "; allow it with --prune-dependents"
	const definition = `spec: {group: db.example, names: {kind: Database}}`
	for want, arrange := range map[string]func(w *testbed) (deleted *plan.Object, others []*plan.Object){
		"deleting it also deletes ConfigMap x/b, which the files still contain" + flag: func(w *testbed) (*plan.Object, []*plan.Object) {
			return w.add("ConfigMap/a", ""), []*plan.Object{write(w.add("ConfigMap/b", "", "ConfigMap/a"), plan.OpNone)}
		},
		"": func(w *testbed) (*plan.Object, []*plan.Object) {
			return w.add("ConfigMap/a", ""), []*plan.Object{write(w.add("ConfigMap/b", "", "ConfigMap/a", "ConfigMap/stays"), plan.OpNone)}
		},
		"deleting it also deletes ConfigMap x/c, which the files still contain": func(w *testbed) (*plan.Object, []*plan.Object) {
			return w.add("Namespace/x", ""), []*plan.Object{write(w.add("ConfigMap/c", ""), plan.OpNone)}
		},
		"deleting it also deletes Database.db.example x/theirs of manifest shop" + flag: func(w *testbed) (*plan.Object, []*plan.Object) {
			w.add("Database/theirs", "")
			o := w.add("CustomResourceDefinition/databases", definition)
			return o, nil
		},
	} {
		w := &testbed{t: t}
		deleted, others := arrange(w)
		var desired []object.Object
		for _, o := range others {
			desired = append(desired, o.Desired)
		}
		w.check(Policy{}, &plan.Plan{Objects: append(others, deleted)}, desired...)
		assert.Equal(t, want, deleted.Reason)
	}
}

func TestObjectsOfTheClusterAreNotUntracked(t *testing.T) {
	w := &testbed{t: t, forbidden: "Secret"}
	w.add("ConfigMap/stray", "")
	w.add("ConfigMap/kube-root-ca.crt", "")
	w.add("ConfigMap/made", "", "Database/a")
	o := w.add("Namespace/x", "")
	w.check(Policy{}, &plan.Plan{Objects: []*plan.Object{o}})
	assert.Equal(t, []string{"deleting it also deletes at least 1 untracked object"}, o.Findings.Notes().Messages())
	assert.Len(t, o.Loss.Dependents, 1)
}

func TestAReferenceOutsideTheFilesKeepsItsObject(t *testing.T) {
	for name, test := range map[string]struct {
		op            plan.Op
		keepsMount    bool
		isStillNeeded bool
	}{
		"an update keeps the reference":   {plan.OpUpdate, true, true},
		"an update removes the reference": {plan.OpUpdate, false, false},
		"an adoption":                     {plan.OpAdopt, true, true},
		"a replacement":                   {plan.OpReplace, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			w := &testbed{t: t}
			old := w.add("ConfigMap/old", "")
			web := write(w.add("Deployment/web", `spec: {template: {`+mounts+`}}`), test.op)
			delete(web.Desired.Body, "spec")
			delete(web.Request.Send, "spec")
			web.Differences = []plan.Difference{{}}
			web.Diff.FullAfter = web.Request.Send
			if test.keepsMount {
				web.Diff.FullAfter = web.Live
			}
			p := &plan.Plan{Objects: []*plan.Object{web, old}}
			w.check(Policy{KeepUsed: true}, p, web.Desired)
			assert.Equal(t, test.isStillNeeded, len(p.Leftover) == 1)
		})
	}
}
