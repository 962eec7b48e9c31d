package output

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestOlderPatchKeepsNewerValues(t *testing.T) {
	set := func(path string, value any) PatchStep { return PatchStep{Op: OpAdd, Path: path, Value: value} }
	unset := PatchStep{Op: OpRemove, Path: "/m/a"}
	for name, c := range map[string]struct {
		older, newer PatchStep
		want         string
	}{
		"the same path":   {set("/m/a", "old"), set("/m/a", "new"), "map[l:[] m:map[a:new]]"},
		"a longer name":   {set("/m/ab", "old"), set("/m/a", "new"), "map[l:[] m:map[a:new ab:old]]"},
		"a newer parent":  {set("/m/a", "old"), set("/m", map[string]any{}), "map[l:[] m:map[]]"},
		"an older parent": {set("/m", map[string]any{"a": "old", "b": "old"}), set("/m/a", "new"), "map[l:[] m:map[a:new b:old]]"},
		"a newer removal": {set("/m/a", "old"), unset, "map[l:[] m:map[]]"},
		"two removals":    {unset, unset, "map[l:[] m:map[]]"},
		"two appends":     {set("/l/-", "old"), set("/l/-", "new"), "map[l:[new old] m:map[a:first]]"},
	} {
		newer := ValuesPatch{Steps: JSONPatch{c.newer}}
		values, err := newer.Apply(map[string]any{"l": []any{}, "m": map[string]any{"a": "first"}})
		require.NoError(t, err, name)
		values, err = ValuesPatch{Steps: JSONPatch{c.older}}.Under(newer, values).Apply(values)
		require.NoError(t, err, name)
		assert.Equal(t, c.want, fmt.Sprint(values), name)
	}
}

func TestOlderOperationsKeepNewerObjects(t *testing.T) {
	older := []Operation{{Verb: CreateOrUpdate, Name: "a", Number: 1}, {Verb: CreateOrUpdate, Name: "b", Number: 2}}
	for verb, want := range map[Verb][]int{
		CreateOrUpdate:     {2},
		DeleteInBackground: {2},
		MergePatchVerb:     {1, 2, 3},
		CreateIfNotExists:  {1, 2},
	} {
		var numbers []int
		for _, operation := range OperationsUnder(older, []Operation{{Verb: verb, Name: "a", Number: 3}}) {
			numbers = append(numbers, operation.Number)
		}
		assert.Equal(t, want, numbers, verb)
	}
}
