package override

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestFlattenSpellsValuesOfFilesAndFlagsAlike(t *testing.T) {
	fromFlags, err := ParseValues(Flags{Set: []string{`size=1000000,a\.b.on=true,list={x,y},gone=null`}}, nil)
	require.NoError(t, err)
	values, err := fromFlags.Apply(nil)
	require.NoError(t, err)
	fromFile := map[string]any{"size": 1e6, "a.b": map[string]any{"on": true}, "list": []any{"x", "y"}}
	assert.Equal(t, map[string]string{
		"size": "1000000", `a\.b`: "{…}", `a\.b.on`: "true", "list": "[2 items]", "list[0]": "x", "list[1]": "y",
	}, Flatten(values))
	assert.Equal(t, Flatten(values), Flatten(fromFile))
	assert.Equal(t, []string{`a\.b.on`, "list[0]", "list[1]", "size"}, ListKeys(fromFile))
}

func TestKeysOverlapIfOneContainsTheOther(t *testing.T) {
	for pair, overlaps := range map[string]bool{
		"a a": true, "a a.b": true, "a[0].b a": true, "a ab": false, "a.b a.c": false, "a[1] a[10]": false, `a a\.b`: false,
	} {
		a, b, _ := strings.Cut(pair, " ")
		assert.Equal(t, overlaps, Overlap(a, b), pair)
	}
}
