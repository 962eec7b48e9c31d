package runtime

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/schedule"
)

// TestFactsModules: the scheduler gets the requirements of modules. A module with invalid
// requirements counts as disabled.
func TestFactsModules(t *testing.T) {
	f := ClusterInfo{
		Bootstrapped: true,
		Modules:      map[string]string{"a": "v1.0.0", "b": "v2.1.0", "c": "v1.0.0", "odd": "v1.0.0"},
		Needs:        map[string]map[string]string{"a": {"b": ">= 2.0", "c": ""}, "odd": {"a": "newest"}},
	}
	s := schedule.New()
	s.SetClusterInfo(schedule.ClusterInfo{Bootstrapped: f.Bootstrapped})
	_, err := s.SetModules(f.nodes())
	require.NoError(t, err)
	all := s.Dump().Nodes
	assert.Equal(t, schedule.Active, all["a"].State)
	assert.Equal(t, map[string]schedule.DependencyDump{"b": {Constraint: ">= 2.0"}, "c": {}}, all["a"].Dependencies)
	assert.Equal(t, schedule.Disable, all["odd"].Decision.Kind)
	assert.Contains(t, all["odd"].Decision.Message, "properties.requirements.modules.a: wanted a version range")

	delete(f.Modules, "b")
	_, err = s.SetModules(f.nodes())
	require.NoError(t, err)
	assert.Equal(t, "dependency 'b' not enabled (wanted >= 2.0)", s.Dump().Nodes["a"].Decision.Message)
}
