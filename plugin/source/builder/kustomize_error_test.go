package builder

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// A rule may mask any field, so the value isn't in a Secret here.
func TestKustomizeErrorsQuoteNoInput(t *testing.T) {
	const (
		settings = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, annotations: {k: otter}}\ndata: {k: otter}\n"
		named    = "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, "
		nameless = "{apiVersion: v1, kind: ConfigMap, metadata: {annotations: {k: otter}}, data: {k: otter}}"
	)
	tests := map[string]struct{ kustomization, want string }{
		"patch without a name":   {"patches: [{patch: '" + nameless + "'}]", "kustomization.yaml:2]"},
		"patch without a target": {`patches: [{patch: '[{"op": "add", "path": "/data/k", "value": "otter"}]'}]`, "must specify a target"},
		"patch and path":         {"patches: [{path: a.yaml, patch: '" + nameless + "'}]", "at the same time"},
		"older patch":            {"patchesStrategicMerge:\n- |\n  " + nameless, ":3] isn't a valid patch"},
		"older patch in a file":  {"patchesStrategicMerge: [p.yaml]\n-- p.yaml --\n" + nameless, "metadata.name"},
		"list for a mapping":     {"patches: [{patch: '" + named + "data: [otter]}'}]", "wrong node kind"},
		"literal without a key":  {"configMapGenerator: [{name: b, literals: [k=otter, otter]}]", "key=value"},
		"list as a key":          {"patches: [{patch: '" + named + "data: {? [1] : otter}}'}]", "wrong node kind"},
		"index out of bounds": {
			"replacements: [{source: {kind: ConfigMap, fieldPath: data.k, options: {delimiter: /, index: 3}}, targets: [{select: {}}]}]",
			"out of bounds",
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			dir := files(t, "-- a.yaml --\n"+settings+"-- kustomization.yaml --\nresources: [a.yaml]\n"+tt.kustomization+"\n")
			text := refused(t, kustomizeAt(dir))
			assert.NotContains(t, text, "otter")
			assert.Contains(t, text, tt.want)
		})
	}
}
