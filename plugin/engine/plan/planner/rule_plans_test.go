package planner

import (
	"context"
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture/stub"
)

const scaledSet = "{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db, namespace: shop}, spec: {replicas: %d, " +
	"persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}, volumeClaimTemplates: [{metadata: {name: data}}]}}"

func TestRulesOfThePhaseRevise(t *testing.T) {
	set := object.Ref{Group: "apps", Kind: "StatefulSet", Namespace: "shop", Name: "db"}
	decide := func(changes ...func(*Draft)) Rule {
		return func(context.Context, *Draft) (Decision, error) { return changes, nil }
	}
	selectNone := func(context.Context, *plan.Object, []string) ([]string, error) { return nil, nil }
	for name, c := range map[string]struct {
		rule     Rule
		replicas int
		// want has the operation, the sent policy, that of the Input, and the retained PVCs.
		want string
	}{
		"a scale-down":   {ClaimRetention{}.Decide, 1, "update Retain Retain [data-db-1]"},
		"a scale-up":     {ClaimRetention{}.Decide, 3, "update Delete Delete []"},
		"an unbound PVC": {ClaimRetention{Select: selectNone}.Decide, 1, "update Delete Delete []"},
		"a refusal":      {decide(RefuseUncompared(set, "no")), 1, "refuse  Delete []"},
		"a withdrawal":   {decide(Withdraw(set)), 1, ""},
	} {
		inputs := withRules(Input{Manifest: "m", Objects: fixture.Objects(t, fmt.Sprintf(scaledSet, c.replicas))})
		inputs.RuleList.Revise = []Rule{c.rule}
		reader := &stub.Cluster{Objects: fixture.Objects(t, fmt.Sprintf(scaledSet, 2))}
		result, err := Planner{Cluster: reader, Policy: ManifestPolicy()}.Plan(t.Context(), inputs)
		require.NoError(t, err, name)
		readPolicy := func(body map[string]any) string {
			return fields.TextAt(body, "spec", "persistentVolumeClaimRetentionPolicy", "whenScaled")
		}
		var got string
		for _, o := range result.Objects {
			revised := result.Planner.Manifests[0].Objects[0].Body
			got = fmt.Sprintf("%s %s %s %v", o.Op, readPolicy(o.Request.Send), readPolicy(revised), o.Loss.RetainedClaims)
		}
		assert.Equal(t, c.want, got, name)
		assert.Equal(t, "Delete", readPolicy(inputs.Manifests[0].Objects[0].Body), "the caller's inputs stay")
	}
}

func TestRulesThatReadAPlan(t *testing.T) {
	newObject := func(manifest string, op plan.Op, metadata string) *plan.Object {
		o := fixture.Objects(t, "{"+configMapKind+", metadata: {name: "+manifest+", namespace: shop, "+metadata+"}}")[0]
		return &plan.Object{Manifest: manifest, Ref: o.Ref(), Op: op, Desired: o, Request: plan.Request{Send: o.Body}}
	}
	ownedBy := func(uid string) string {
		return "ownerReferences: [{apiVersion: v1, kind: Secret, name: owner, uid: " + uid + "}]"
	}
	reader := &stub.Cluster{Objects: fixture.Objects(t, "{"+secretKind+", metadata: {name: owner, namespace: shop, uid: live}}")}
	deletion := &plan.Object{Ref: object.Ref{Kind: "Secret", Name: "old"}, Op: plan.OpDelete}
	inOrder := func(stages ...order.Stage) Rule { return CheckStages(func(*plan.Plan) []order.Stage { return stages }) }
	for name, c := range map[string]struct {
		rule    Rule
		objects []*plan.Object
		// op is that of the first object.
		op      plan.Op
		remarks int
	}{
		"a live owner":           {RefuseWrites(checkOwners), []*plan.Object{newObject("a", plan.OpCreate, ownedBy("live"))}, plan.OpCreate, 0},
		"a lost owner":           {RefuseWrites(checkOwners), []*plan.Object{newObject("a", plan.OpCreate, ownedBy("lost"))}, plan.OpRefuse, 0},
		"an adoption":            {RefuseWrites(checkAdoption), []*plan.Object{newObject("a", plan.OpAdopt, "")}, plan.OpAdopt, 0},
		"an adoption's update":   {RefuseWrites(checkAdoption), []*plan.Object{newObject("a", plan.OpUpdate, "")}, plan.OpRefuse, 0},
		"a blocked deletion":     {NoteBlockedDeletions, []*plan.Object{newObject("a", plan.OpRefuse, ""), deletion}, plan.OpRefuse, 1},
		"an unhindered deletion": {NoteBlockedDeletions, []*plan.Object{newObject("a", plan.OpUpdate, ""), deletion}, plan.OpUpdate, 0},
		"stages in order": {
			inOrder(order.Stage{Manifest: "a"}, order.Stage{Manifest: "b", After: []string{"a"}}),
			[]*plan.Object{newObject("a", plan.OpCreate, ""), newObject("b", plan.OpCreate, "")},
			plan.OpCreate, 0,
		},
		"stages in a cycle": {
			inOrder(order.Stage{Manifest: "a", After: []string{"b"}}, order.Stage{Manifest: "b", After: []string{"a"}}),
			[]*plan.Object{newObject("a", plan.OpCreate, ""), newObject("b", plan.OpCreate, "")},
			plan.OpCreate, 1,
		},
	} {
		p, err := Planner{Cluster: reader}.Finish(t.Context(), plan.Plan{Objects: c.objects}, Inputs{RuleList: RuleList{Finish: []Rule{c.rule}}})
		require.NoError(t, err, name)
		assert.Equal(t, c.op, p.Objects[0].Op, name)
		assert.Len(t, p.Remarks, c.remarks, name)
	}
}
