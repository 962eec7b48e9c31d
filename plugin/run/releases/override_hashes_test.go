package releases

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// newOverriddenSet returns a release whose templates get these values. Each override has the form NAME=KEY.
func newOverriddenSet(values map[string]any, overrides ...string) Set {
	r := build.Release{
		Name:            "web",
		OverriddenKeys:  map[string][]string{},
		FindFinalValues: func() (map[string]any, error) { return values, nil },
	}
	for _, text := range overrides {
		name, key, _ := strings.Cut(text, "=")
		r.OverriddenKeys[name] = append(r.OverriddenKeys[name], key)
	}
	return Set{
		Results: []build.Result{{Manifest: "web", Releases: []build.Release{r}}},
		Hasher:  mask.Hasher{Key: []byte("key")},
	}
}

func TestDroppedValuesAreThoseThatChange(t *testing.T) {
	type values = map[string]any
	last := newOverriddenSet(values{"timeout": "60s", "db": values{"pool": 5}}, "hotfix=timeout", "hotfix=db.pool", "hotfix=removed")
	recorded := map[string]*state.Record{"web": {Renderings: last.Renderings("web")}}
	stored, err := json.Marshal(recorded["web"].Renderings)
	require.NoError(t, err)
	assert.NotContains(t, string(stored), "60s")

	otherKey := newOverriddenSet(nil)
	otherKey.Hasher.Key = []byte("other")
	for name, c := range map[string]struct {
		now    Set
		wanted map[string][]string
	}{
		"copied into the files":   {newOverriddenSet(values{"timeout": "60s", "db": values{"pool": 5.0}, "colour": "blue"}), map[string][]string{"hotfix": nil}},
		"copied partly":           {newOverriddenSet(values{"timeout": "60s", "db": values{"pool": 1}}), map[string][]string{"hotfix": {"db.pool"}}},
		"set by another flag":     {newOverriddenSet(values{"timeout": "90s", "db": "off"}, "other=timeout", "other=db"), map[string][]string{"hotfix": nil}},
		"missing in the files":    {newOverriddenSet(values{}), map[string][]string{"hotfix": {"db.pool", "timeout"}}},
		"a null loses its effect": {newOverriddenSet(values{"timeout": "60s", "db": values{"pool": 5}, "removed": values{"a": 1}}), map[string][]string{"hotfix": {"removed"}}},
		"another key can't tell":  {otherKey, map[string][]string{}},
	} {
		c.now.Records = recorded
		assert.Equal(t, c.wanted, c.now.FindDroppedValues("web", nil), name)
	}
}
