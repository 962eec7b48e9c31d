package planner

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestValuesOfOthersInASecretAreLeftOrReported(t *testing.T) {
	const left, lost, neither = "left", "lost", ""
	secret := func(data string) map[string]any {
		return fixture.Body(t, "{apiVersion: v1, kind: Secret, metadata: {name: a}, data: {"+data+"}}")
	}
	for name, c := range map[string]struct {
		desired, applied, live, owner string
		isGenerated                   bool
		want                          string
	}{
		"an empty placeholder":         {`k: ""`, `k: ""`, "k: Yg==", "signer/Update", false, left},
		"a new empty key":              {`k: ""`, "", "k: Yg==", "signer/Update", false, left},
		"the files empty our value":    {`k: ""`, "k: YQ==", "k: YQ==", "tazuna/Apply", false, neither},
		"another placeholder":          {"k: YQ==", "k: YQ==", "k: Yg==", "signer/Update", false, lost},
		"the files change it too":      {"k: Yw==", "k: YQ==", "k: Yg==", "signer/Update", false, lost},
		"others have emptied it":       {"k: YQ==", "k: YQ==", `k: ""`, "signer/Update", false, neither},
		"a webhook has changed it":     {"k: YQ==", "k: YQ==", "k: Yg==", "tazuna/Apply", false, neither},
		"kubectl apply, a dropped key": {"", "k: YQ==", "k: Yg==", "kubectl-client-side-apply/Update", false, left},
		"our own dropped key":          {"", "k: YQ==", "k: YQ==", "tazuna/Apply", false, neither},
		"a generated Secret":           {`k: ""`, `k: ""`, "k: Yg==", "signer/Update", true, neither},
	} {
		t.Run(name, func(t *testing.T) {
			s := &subject{Object: &plan.Object{Strategy: rules.Strategy{Authoritative: c.isGenerated}}, comparison: &comparison{
				procedure: ownProcedure{},
				desired:   secret(c.desired),
				applied:   secret(c.applied),
				live:      secret(c.live),
				ownership: managed(t, map[string]string{c.owner: `{"f:data":{"f:k":{}}}`}),
			}}
			require.NoError(t, runSteps(t.Context(), s, []step{phase([]objectRule{leaveFilledKeys}), keepLiveValues, compareWithLive}))
			shown := decide(s.comparison).shown
			assert.Equal(t, c.want == left, len(shown) == 0, "left")
			assert.Equal(t, c.want == lost, slices.ContainsFunc(shown, func(d plan.Difference) bool { return d.LosesSecret }), "lost")
		})
	}
}
