package run

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

func TestOverridesThatADestroyMustRepeat(t *testing.T) {
	key := []byte("key")
	set := override.Item{Flag: override.FlagSet, Key: "database", Value: "preview"}
	file := override.Item{Flag: override.FlagValues, Key: "values.yaml", Value: "region: eu"}
	recorded := []history.Override{
		{Flag: set.Flag, Key: set.Key, Hash: set.Hash(key)},
		{Flag: file.Flag, Key: file.Key, Hash: file.Hash(key)},
		{Flag: override.FlagImage, Key: "web", Image: "web:2"},
	}
	otherSet := override.Item{Flag: set.Flag, Key: set.Key, Value: "main"}
	otherFile := override.Item{Flag: file.Flag, Key: file.Key, Value: "region: us"}
	for name, c := range map[string]struct {
		given []override.Item
		key   []byte
		want  []string
	}{
		"none":                   {nil, key, []string{"--set database", "--values values.yaml"}},
		"equal":                  {[]override.Item{file, set}, key, nil},
		"other content":          {[]override.Item{otherSet, otherFile}, key, []string{"--set database", "--values values.yaml"}},
		"only names without key": {[]override.Item{otherSet, otherFile}, nil, nil},
		"a variable is no value": {[]override.Item{{Flag: override.FlagVar, Key: set.Key, Value: set.Value}, file}, key, []string{"--set database"}},
		"other flag and path": {
			[]override.Item{{Flag: override.FlagSetString, Key: set.Key, Value: set.Value}, {Flag: file.Flag, Key: "-", Value: file.Value}}, key, nil,
		},
	} {
		assert.Equal(t, c.want, listUnmatchedOverrides(recorded, c.given, c.key), name)
	}
}
