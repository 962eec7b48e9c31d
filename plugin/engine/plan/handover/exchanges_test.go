package handover_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/handover"
)

func TestNodePortOnlyMovesIfItsQuotaHasRoom(t *testing.T) {
	service := func(name, ports string) string {
		return newObject("v1", "Service", name, "spec: {type: NodePort, ports: ["+ports+"]}")
	}
	move := func(hard, want string) scenario {
		return scenario{
			before: service("a", "{port: 1}, {port: 2}"),
			after:  service("a", "{port: 1}") + service("b", "{port: 2}"),
			others: newObject("v1", "ResourceQuota", "q", "spec: {hard: {services.nodeports: '"+hard+"'}}, status: {used: {services.nodeports: '2'}}"),
			adjust: func(p *plan.Plan, settings *handover.Planner) {
				settings.Exchanges = []handover.Exchange{{CurrentHolder: p.Objects[0].Ref, NextHolder: p.Objects[1], Value: "the port"}}
			},
			want: lines(want),
		}
	}
	checkScenarios(t, map[string]scenario{
		"room": move("3", "Service a stops first: only one may have the port"),
		"full": move("2", "Service b is refused. Raise its services.nodeports to 3, or move the port in two runs."),
	})
}

func TestRefusalHoldsAWholeChainOfExchanges(t *testing.T) {
	var s scenario
	for _, name := range []string{"a", "b", "c", "d"} {
		s.before += newObject("v1", "Service", name, "spec: {ports: [{port: 1}]}")
		s.after += newObject("v1", "Service", name, "spec: {ports: [{port: 2}]}")
	}
	var all []*plan.Object
	s.adjust = func(p *plan.Plan, settings *handover.Planner) {
		all = p.Objects
		all[2].SetOp(plan.OpRefuse, "conflict")
		settings.Exchanges = []handover.Exchange{
			{CurrentHolder: all[1].Ref, NextHolder: all[0]},
			{CurrentHolder: all[3].Ref, NextHolder: all[0]},
			{CurrentHolder: all[2].Ref, NextHolder: all[1]},
		}
	}
	s.run(t)
	for _, o := range all {
		assert.Equal(t, plan.OpRefuse, o.Op, o.Ref.Name)
	}
}

func TestPlanNamesTheSecretOfACurrentHolderWithoutPermissionForPods(t *testing.T) {
	const secret = `---
{apiVersion: v1, kind: Secret, metadata: {name: tls, namespace: x, ownerReferences: [{apiVersion: v1, kind: Service, name: a, uid: a}]}}`
	var currentHolder *plan.Object
	scenario{
		before:    newObject("v1", "Service", "a", "spec: {ports: [{port: 1}]}"),
		after:     newObject("v1", "Service", "b", "spec: {ports: [{port: 1}]}"),
		others:    secret,
		forbidden: "Pod",
		adjust: func(p *plan.Plan, settings *handover.Planner) {
			currentHolder = p.Objects[1]
			currentHolder.UID = "a"
			settings.Exchanges = []handover.Exchange{{CurrentHolder: currentHolder.Ref, NextHolder: p.Objects[0], Value: "the port"}}
		},
	}.run(t)
	assert.True(t, currentHolder.Handover.StopsFirst())
	assert.Contains(t, currentHolder.Findings.Messages(), "deleting it also deletes Secret x/tls")
}
