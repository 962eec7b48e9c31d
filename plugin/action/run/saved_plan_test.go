package run

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/saved"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

func TestPlanKey(t *testing.T) {
	cluster, none, environment := saved.KeyCluster, saved.KeyNone, saved.KeyEnvironment
	for name, c := range map[string]struct {
		variable string
		hashKey  []byte
		source   *saved.KeySource
		want     saved.KeySource
		fails    string
	}{
		"nothing":                               {"", nil, nil, none, ""},
		"key of the cluster":                    {"", []byte("k"), nil, cluster, ""},
		"the environment overrides the cluster": {"0123456789abcdef", []byte("k"), nil, environment, ""},
		"too short":                             {"0123456789", nil, nil, environment, "at least 16 bytes, found 10"},
		"saved without a key":                   {"0123456789abcdef", []byte("k"), &none, none, ""},
		"saved with the cluster's key":          {"0123456789abcdef", []byte("k"), &cluster, cluster, ""},
		"the cluster's key is missing":          {"", nil, &cluster, cluster, "can't be read now"},
		"saved with the environment's key":      {"0123456789abcdef", nil, &environment, environment, ""},
		"the environment's key is missing":      {"", []byte("k"), &environment, environment, PlanKeyVariable},
	} {
		loader := &input.Loader{Host: host.Host{Getenv: func(string) string { return c.variable }}}
		key, from, err := planKey(loader, mask.Hasher{Key: c.hashKey}, c.source)
		if c.fails != "" {
			require.ErrorContains(t, err, c.fails, name)
			continue
		}
		require.NoError(t, err, name)
		assert.Equal(t, c.want, from, name)
		assert.Equal(t, c.want != none, len(key) > 0, name)
	}
}
