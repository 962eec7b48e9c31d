package planner

import (
	"cmp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestBothNamesOfAnAccountFollowTheFiles(t *testing.T) {
	const (
		name      = "serviceAccountName: one"
		empty     = `serviceAccountName: "", serviceAccount: ""`
		ownsName  = `{"f:spec": {"f:serviceAccountName": {}}}`
		ownsAlias = `{"f:spec": {"f:serviceAccount": {}}}`
	)
	pod := func(spec string) map[string]any {
		return fixture.Body(t, "{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {"+spec+"}}")
	}
	for title, test := range map[string]struct {
		applied, files, live, sent string
		owners                     map[string]string
		op                         plan.Op
	}{
		"the name is dropped":  {applied: name, sent: empty, op: plan.OpUpdate},
		"the name is emptied":  {applied: name, files: `serviceAccountName: ""`, sent: empty, op: plan.OpUpdate},
		"the alias is dropped": {applied: "serviceAccount: one", sent: empty, op: plan.OpUpdate},
		"the alias changes": {
			applied: "serviceAccount: one", files: "serviceAccount: two", sent: "serviceAccountName: two, serviceAccount: two", op: plan.OpUpdate,
		},
		"the name changes":         {applied: name, files: "serviceAccountName: two", sent: "serviceAccountName: two", op: plan.OpUpdate},
		"a forgotten account":      {},
		"default is no account":    {applied: "serviceAccountName: default", live: "default", op: plan.OpUpdate},
		"a killed run has set it":  {owners: map[string]string{"tazuna/Apply": ownsName}, sent: empty, op: plan.OpUpdate},
		"another manager keeps it": {applied: name, owners: map[string]string{"kubectl-set/Update": ownsName}, op: plan.OpUpdate},
		"another manager only owns the alias": {
			applied: name, owners: map[string]string{"terraform/Update": ownsAlias}, sent: empty, op: plan.OpUpdate,
		},
		"another manager has changed it": {
			applied: "serviceAccount: one", files: "serviceAccount: two", live: "three", owners: map[string]string{"other/Apply": ownsName},
			sent: "serviceAccountName: two, serviceAccount: two", op: plan.OpRefuse,
		},
	} {
		t.Run(title, func(t *testing.T) {
			live := cmp.Or(test.live, "one")
			s := &subject{
				Object: &plan.Object{Ref: object.Ref{Kind: "Pod"}, Request: plan.Request{Send: pod(test.files)}},
				comparison: &comparison{
					procedure: ownProcedure{},
					desired:   pod(test.files),
					applied:   pod(test.applied),
					live:      pod("serviceAccountName: " + live + ", serviceAccount: " + live),
					ownership: managed(t, test.owners),
				},
			}
			require.NoError(t, runSteps(t.Context(), s, []step{phase([]objectRule{deriveAccount}), compareWithLive}))
			assert.Equal(t, pod(test.sent), s.Request.Send)
			assert.Equal(t, test.op, decide(s.comparison).op)
		})
	}
}
