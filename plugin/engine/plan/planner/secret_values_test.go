package planner

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestValuesOfOthersInASecretAreLeftOrReported(t *testing.T) {
	const left, lost, neither = "left", "lost", ""
	secret := func(data string) map[string]any {
		return fixture.Body(t, "{apiVersion: v1, kind: Secret, metadata: {name: a}, data: {"+data+"}}")
	}
	for name, c := range map[string]struct {
		desired, applied, live, owner string
		policy                        Policy
		want                          string
	}{
		"an empty placeholder":         {`k: ""`, `k: ""`, "k: Yg==", "signer/Update", ManifestPolicy(), left},
		"a new empty key":              {`k: ""`, "", "k: Yg==", "signer/Update", ManifestPolicy(), left},
		"the files empty our value":    {`k: ""`, "k: YQ==", "k: YQ==", "tazuna/Apply", ManifestPolicy(), neither},
		"another placeholder":          {"k: YQ==", "k: YQ==", "k: Yg==", "signer/Update", ManifestPolicy(), lost},
		"the files change it too":      {"k: Yw==", "k: YQ==", "k: Yg==", "signer/Update", ManifestPolicy(), lost},
		"others have emptied it":       {"k: YQ==", "k: YQ==", `k: ""`, "signer/Update", ManifestPolicy(), neither},
		"a webhook has changed it":     {"k: YQ==", "k: YQ==", "k: Yg==", "tazuna/Apply", ManifestPolicy(), neither},
		"kubectl apply, a dropped key": {"", "k: YQ==", "k: Yg==", "kubectl-client-side-apply/Update", ManifestPolicy(), left},
		"our own dropped key":          {"", "k: YQ==", "k: YQ==", "tazuna/Apply", ManifestPolicy(), neither},
		"a package":                    {`k: ""`, `k: ""`, "k: Yg==", "signer/Update", PackagePolicy(), neither},
	} {
		t.Run(name, func(t *testing.T) {
			s := &subject{Object: &plan.Object{}, comparison: &comparison{
				policy:    c.policy,
				desired:   secret(c.desired),
				applied:   secret(c.applied),
				live:      secret(c.live),
				ownership: managed(t, map[string]string{c.owner: `{"f:data":{"f:k":{}}}`}),
			}}
			require.NoError(t, runSteps(t.Context(), s, []step{leaveFilledKeys, keepLiveValues, compareWithLive}))
			shown := decide(s.comparison).shown
			assert.Equal(t, c.want == left, len(shown) == 0, "left")
			assert.Equal(t, c.want == lost, slices.ContainsFunc(shown, func(d plan.Difference) bool { return d.LosesSecret }), "lost")
		})
	}
}
