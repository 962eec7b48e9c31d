package releases

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// newOverriddenSet returns a release whose templates get these values. Each override has the form NAME=KEY.
func newOverriddenSet(values map[string]any, overrides ...string) Set {
	r := builder.Release{
		Name:            "web",
		OverriddenKeys:  map[string][]string{},
		FindFinalValues: func() (map[string]any, error) { return values, nil },
	}
	for _, text := range overrides {
		name, key, _ := strings.Cut(text, "=")
		r.OverriddenKeys[name] = append(r.OverriddenKeys[name], key)
	}
	return Set{
		Results: []builder.Result{{Manifest: "web", Releases: []builder.Release{r}}},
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
		dropped, reverted := c.now.FindDroppedValues("web", nil)
		assert.Equal(t, c.wanted, dropped, name)
		assert.Empty(t, reverted, name)
	}
}

func TestRemainingFileRevertsADroppedValue(t *testing.T) {
	const prod = "--values prod.yaml=timeout"
	const hotfix = "--values hotfix.yaml=timeout"
	last := newOverriddenSet(map[string]any{"timeout": "60s"}, prod, hotfix)
	for name, c := range map[string]struct {
		timeout   string
		overrides []string
		wanted    []string
	}{
		"forgotten":              {"30s", []string{prod}, []string{"timeout"}},
		"copied into the file":   {"60s", []string{prod}, nil},
		"edited":                 {"90s", []string{prod, hotfix}, nil},
		"replaced by a new file": {"90s", []string{prod, "--values next.yaml=timeout"}, nil},
		"replaced by --set":      {"90s", []string{prod, "--set timeout=timeout"}, nil},
	} {
		now := newOverriddenSet(map[string]any{"timeout": c.timeout}, c.overrides...)
		now.Records = map[string]*state.Record{"web": {Renderings: last.Renderings("web")}}
		given := slices.Collect(maps.Keys(now.Results[0].Releases[0].OverriddenKeys))
		dropped, reverted := now.FindDroppedValues("web", given)
		assert.Empty(t, dropped["--values hotfix.yaml"], name)
		assert.Equal(t, c.wanted, reverted["--values hotfix.yaml"], name)
	}
}
