package rules

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestIsByHand(t *testing.T) {
	parsed, err := Parse([]byte(kappText("byHandManagers: {add: [portal, lens], remove: [kubectl-patch]}\n")+
		"---\n"+kappText("byHandManagers: {remove: [lens]}\n")), "a.yaml")
	require.NoError(t, err)
	custom, err := Parse(parsed.Encode(), "encoded.yaml")
	require.NoError(t, err)
	for _, test := range []struct {
		manager, operation string
		builtIn, withRules bool
	}{
		{"kubectl-set", "Update", true, true},
		{"kubectl-client-side-apply", "Update", true, true},
		{"kubectl", "Update", true, true},
		{"kubectl", "Apply", false, false},
		{"k9s", "Update", true, true},
		{"Mozilla", "Update", true, true},
		{"node-fetch", "Update", false, false},
		{"kubectl-tazuna", "Update", false, false},
		{"kube-controller-manager", "Update", false, false},
		{"kubectl-patch", "Update", true, false},
		{"portal", "Apply", false, true},
		{"lens", "Update", false, false},
	} {
		assert.Equal(t, test.builtIn, (*Config)(nil).IsByHand(test.manager, test.operation), "%+v", test)
		assert.Equal(t, test.withRules, custom.IsByHand(test.manager, test.operation), "%+v", test)
	}
}

func TestByHandManagersRefusesAContradiction(t *testing.T) {
	assert.Equal(t, []string{`3: byHandManagers.remove[0]: "a" is in both add and remove`},
		faults(t, kappText("byHandManagers: {add: [a], remove: [a]}\n")))
}
