package compare

import (
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestOwnersRefusesInvalidManagedFields(t *testing.T) {
	_, err := Owners(map[string]any{"metadata": map[string]any{"managedFields": []any{
		map[string]any{"manager": "m", "operation": "Update", "fieldsV1": map[string]any{"k:no json": map[string]any{}}},
	}}})
	require.ErrorContains(t, err, `manager "m"`)
}

func TestRestrictShowsOwnedAndChangedFields(t *testing.T) {
	s := fixture.Schema(t)
	live := fixture.Thing(t, "spec: {replicas: 3, paused: false, ports: [{port: 1, protocol: TCP}, {port: 9, protocol: TCP}]}")
	result := fixture.Thing(t, "metadata: {name: x, annotations: {hook: '1'}}\nspec: {replicas: 1, paused: false, ports: [{port: 1, protocol: TCP}, {port: 9, protocol: TCP}]}")
	d := fixture.Thing(t, "spec: {replicas: 1, ports: [{port: 1}]}")
	before, after := Sides(live, result, d, d, s, true)
	require.Equal(t, fixture.Thing(t, "spec: {replicas: 3, ports: [{port: 1}]}"), before)
	require.Equal(t, fixture.Thing(t, "metadata: {name: x, annotations: {hook: '1'}}\nspec: {replicas: 1, ports: [{port: 1}]}"), after)
}

// Keys of other managers aren't shown, and their mapping isn't shown as empty.
func TestRestrictNeverShowsFilledMappingsAsEmpty(t *testing.T) {
	tests := map[string]struct{ live, after, d, before, want string }{
		"live mapping has only foreign keys": {
			live: "labels: {theirs: '1'}", after: "labels: {theirs: '1', ours: '2'}", d: "labels: {ours: '2'}",
			before: "{}", want: "labels: {ours: '2'}",
		},
		"no live keys": {
			live: "labels: {}", after: "labels: {ours: '2'}", d: "labels: {ours: '2'}",
			before: "labels: {}", want: "labels: {ours: '2'}",
		},
		"no owned keys on either side": {
			live: "labels: {theirs: '1'}", after: "labels: {theirs: '1'}", d: "labels: {}",
			before: "labels: {}", want: "labels: {}",
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			before, after := Sides(fixture.Thing(t, tt.live), fixture.Thing(t, tt.after), fixture.Thing(t, tt.d), nil, nil, true)
			require.Equal(t, fixture.Thing(t, tt.before), before)
			require.Equal(t, fixture.Thing(t, tt.want), after)
		})
	}
}

func TestLookupFollowsKeysAndDefaults(t *testing.T) {
	b := fixture.Thing(t, "spec: {ports: [{port: 1}, {port: 2, protocol: UDP}]}")
	p := fieldpath.MakePathOrDie("spec", "ports", fieldpath.KeyByFields("port", 2, "protocol", "UDP"), "port")
	require.Equal(t, fields.Some(int64(2)), fields.Lookup(b, p))
	require.False(t, fields.Lookup(b, fieldpath.MakePathOrDie("spec", "none")).OK)
}

func TestZeroScalarsAreGuesses(t *testing.T) {
	files := map[string]any{"a": "", "b": false, "c": int64(0), "d": "x", "e": true}
	guessed := map[string]bool{}
	for _, f := range Bodies(files, nil, map[string]any{}, nil, false, nil).Findings {
		guessed[f.Path.String()] = f.Guessed
	}
	require.Equal(t, map[string]bool{".a": true, ".b": true, ".c": true, ".d": false, ".e": false}, guessed)
	for _, f := range Bodies(files, nil, map[string]any{}, nil, true, nil).Findings {
		require.False(t, f.Guessed, "custom resources keep zero values: %s", f.Path)
	}
}

func TestNewValuesShowOnlyFieldsInTheFiles(t *testing.T) {
	files := fixture.Thing(t, "spec: {tasks: {new: {run: x, list: [{a: 1}]}}}")
	result := fixture.Thing(t, "spec: {tasks: {new: {run: x, mode: default, list: [{a: 1, b: default}]}, added: {by: webhook}}}")
	live := fixture.Thing(t, "spec: {tasks: {}}")
	before, after := Sides(live, result, files, nil, nil, true)
	require.Equal(t, live, before)
	require.Equal(t, fixture.Thing(t, "spec: {tasks: {new: {run: x, list: [{a: 1}]}, added: {by: webhook}}}"), after)
}

func TestChangedPortKeepsItsDefaults(t *testing.T) {
	live := fixture.Thing(t, "spec: {ports: [{name: http, port: 80, protocol: TCP, targetPort: 80, nodePort: 30080}]}")
	applied := fixture.Thing(t, "spec: {ports: [{name: http, port: 80}]}")
	desired := fixture.Thing(t, "spec: {ports: [{name: http, port: 90}, {name: new, port: 1}]}")
	const stored = "{name: http, port: 90, protocol: TCP, targetPort: 90, nodePort: 30080}"
	result := fixture.Thing(t, "spec: {ports: ["+stored+", {name: new, port: 1, protocol: TCP, targetPort: 1, nodePort: 30000}]}")
	before, after := Sides(live, result, desired, applied, fixture.Schema(t), true)
	require.Equal(t, live, before)
	require.Equal(t, result, after)
}
