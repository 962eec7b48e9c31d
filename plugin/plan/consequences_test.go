package plan

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestDeletionOfDesiredDependentsIsRefused(t *testing.T) {
	live := func(text string) *Object {
		body := fixture.Body(t, text)
		return &Object{Ref: object.RefOf(body), Live: body, UID: (&unstructured.Unstructured{Object: body}).GetUID()}
	}
	desired := func(text string) *Object {
		o := live(text)
		o.Desired = object.Object{Body: o.Live}
		return o
	}
	const owner = `{apiVersion: v1, kind: ConfigMap, metadata: {name: owner, namespace: x, uid: u1}}`
	const owned = `{apiVersion: v1, kind: ConfigMap, metadata: {name: owned, namespace: x, ownerReferences: [{uid: u1}]}}`
	const twice = `{apiVersion: v1, kind: ConfigMap, metadata: {name: owned, namespace: x, ownerReferences: [{uid: u1}, {uid: u2}]}}`
	for name, c := range map[string]struct {
		deleted, desired string
		reason           string
	}{
		"owned object":                         {owner, owned, "deleting it also deletes ConfigMap x/owned, which the files still contain; allow it with --prune-dependents"},
		"object with another owner that stays": {owner, twice, ""},
		"object in the deleted Namespace":      {`{apiVersion: v1, kind: Namespace, metadata: {name: x, uid: u}}`, owner, "deleting it also deletes ConfigMap x/owner, which the files still contain; allow it with --prune-dependents"},
		"object in another Namespace":          {`{apiVersion: v1, kind: Namespace, metadata: {name: other, uid: u}}`, owner, ""},
		"object of the deleted definition": {
			`{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: a.b, uid: u}, spec: {group: b, names: {kind: A}}}`,
			`{apiVersion: b/v1, kind: A, metadata: {name: a, namespace: x}}`,
			"deleting it also deletes A.b x/a, which the files still contain; allow it with --prune-dependents",
		},
	} {
		t.Run(name, func(t *testing.T) {
			deleted, kept := live(c.deleted), desired(c.desired)
			deleted.Op = OpDelete
			out := &Plan{Objects: []*Object{deleted, kept}}
			lost := newConsequences(out, []Input{{Objects: []object.Object{kept.Desired}}})
			Planner{}.refuseCascade(deleted, lost.of(deleted), nil)
			assert.Equal(t, c.reason, deleted.Reason)
			assert.Equal(t, c.reason != "", deleted.Op == OpRefuse)
		})
	}
}

func TestPruneDependentsAllowsTheDeletion(t *testing.T) {
	o := &Object{Op: OpDelete}
	Planner{Policy: Policy{PruneDependents: true}}.refuseCascade(o, []object.Ref{{Kind: "A", Name: "a"}}, []object.Ref{{Kind: "B", Name: "b"}})
	assert.Equal(t, OpDelete, o.Op)
	assert.Equal(t, []string{"deleting it also deletes A a, which the files still contain, and B b, which an annotation keeps"}, o.Notes)
}
