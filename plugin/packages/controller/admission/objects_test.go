package admission

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// Both policies ignore objects with the maintenance label, which has the same name as on
// Deckhouse. The script packages-admission tests that in a cluster.
func TestMaintenanceLabelLiftsTheProtection(t *testing.T) {
	assert.Equal(t, "maintenance.deckhouse.io/no-resource-reconciliation", api.LabelMaintenance)
	found := 0
	for _, body := range Policies("me", nil) {
		if body["kind"] != "ValidatingAdmissionPolicy" {
			continue
		}
		conditions, _, err := unstructured.NestedSlice(body, "spec", "matchConditions")
		require.NoError(t, err)
		for _, c := range conditions {
			if m := c.(map[string]any); m["name"] == "not-in-maintenance" {
				assert.Contains(t, m["expression"], "'maintenance.deckhouse.io/no-resource-reconciliation'")
				found++
			}
			if m := c.(map[string]any); m["name"] == "not-trusted" {
				assert.Contains(t, m["expression"], "'me'")
			}
		}
	}
	assert.Equal(t, 3, found)
}
