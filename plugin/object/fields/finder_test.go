package fields

import (
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestFinderAgreesWithLookup(t *testing.T) {
	ports, set := []any{"no map", map[string]any{"port": "7"}}, []any{"1"}
	for i := range int64(3 * maxScannedItems) {
		port := map[string]any{"port": i / 2, "n": i}
		if protocol := []string{"", "TCP", "UDP"}[i%3]; protocol != "" {
			port["protocol"] = protocol
		}
		ports, set = append(ports, port), append(set, i)
	}
	body := map[string]any{"ports": ports, "set": set}
	var finder Finder
	for i := range 4 * maxScannedItems {
		for _, p := range []fieldpath.Path{
			fieldpath.MakePathOrDie("ports", fieldpath.KeyByFields("port", i, "protocol", "TCP"), "n"),
			fieldpath.MakePathOrDie("ports", fieldpath.KeyByFields("port", i, "protocol", "UDP"), "n"),
			fieldpath.MakePathOrDie("ports", fieldpath.KeyByFields("n", i)),
			fieldpath.MakePathOrDie("ports", i, "n"),
			{Name("set"), {Value: PathValue(int64(i))}},
		} {
			require.Equal(t, Lookup(body, p), finder.Lookup(body, p), "%s", p)
		}
	}
	missing := fieldpath.MakePathOrDie("ports", fieldpath.KeyByFields("port", 2, "protocol", "UDP"), "name")
	require.Equal(t, object.Path{"ports", "7"}, finder.Locate(body, missing))
}

func TestTreeFindsValuesAboveAndBelowAPath(t *testing.T) {
	var tree Tree[string]
	tree.Add(Path([]string{"a"}), "parent")
	tree.Add(Path([]string{"a", "b", "c"}), "child")
	tree.Add(Path([]string{"a", "x"}), "sibling")
	at := Path([]string{"a", "b"})
	for value, want := range map[string][2]bool{"parent": {true, true}, "child": {false, true}, "sibling": {false, false}} {
		is := func(v string) bool { return v == value }
		require.Equal(t, want, [2]bool{tree.AnyAbove(at, is), tree.AnyRelated(at, is)}, value)
	}
}
