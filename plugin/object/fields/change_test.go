package fields

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestApplyMakesAllEditsInOneCopy(t *testing.T) {
	at := fieldpath.MakePathOrDie
	const text = "list: [{name: a}, {name: b}, {name: c}]\nnone: null\ntext: x"
	for name, c := range map[string]struct {
		edits []Edit
		want  string
	}{
		"positions don't shift": {[]Edit{{Path: at("list", 0)}, {Path: at("list", 1)}}, "list: [{name: c}]\nnone: null\ntext: x"},
		"the later edit wins": {
			[]Edit{{at("list", 0, "name"), Some("z")}, {at("list"), Some(map[string]any{"a": "1"})}, {at("list", "b"), Some("2")}},
			"list: {a: '1', b: '2'}\nnone: null\ntext: x",
		},
		"missing maps are created": {
			[]Edit{{at("none", "a"), Some("1")}, {at("list", fieldpath.KeyByFields("name", "b"), "m", "a"), Some("2")}},
			"list: [{name: a}, {name: b, m: {a: '2'}}, {name: c}]\nnone: {a: '1'}\ntext: x",
		},
		"paths that lead nowhere": {
			[]Edit{{at("list", 7, "a"), Some("1")}, {at("text", "a"), Some("1")}, {Path: at("none", "a")}, {Path: at("missing", "a")}}, text,
		},
	} {
		body := fixture.Thing(t, text)
		assert.Equal(t, fixture.Thing(t, c.want), Apply(body, c.edits), name)
		assert.Equal(t, fixture.Thing(t, text), body, name)
	}
}

func TestPathsCoverTheirChildren(t *testing.T) {
	for _, n := range []int{2, 2 * maxScannedItems} {
		var list []fieldpath.Path
		for i := range n {
			list = append(list, fieldpath.MakePathOrDie("list", i))
		}
		paths := NewPaths(list)
		assert.True(t, paths.Covers(list[1]))
		assert.True(t, paths.Covers(fieldpath.MakePathOrDie("list", 1, "a")))
		assert.False(t, paths.Covers(fieldpath.MakePathOrDie("list")))
		assert.False(t, paths.Covers(fieldpath.MakePathOrDie("list", n)))
	}
}
