package planner

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

func TestDeletionsFollowReverseApplyOrder(t *testing.T) {
	entry := func(name string, order int) state.Entry {
		return state.Entry{Key: state.Key{Manifest: "m", Version: "v1", Kind: "ConfigMap", Name: name}, Order: order}
	}
	entries := []state.Entry{entry("a", 2), entry("b", 0), entry("c", 3), entry("d", 0), entry("e", 1)}
	var names []string
	for _, e := range sortLastFirst(entries) {
		names = append(names, e.Key.Name)
	}
	require.Equal(t, []string{"c", "a", "e", "b", "d"}, names, "entries with an unknown apply order come last")
	require.Equal(t, "a", entries[0].Key.Name, "the record is not changed")
}

func TestSentence(t *testing.T) {
	ref := object.Ref{Kind: "ConfigMap", Namespace: "x", Name: "a"}
	require.Equal(t, "ConfigMap x/a moves from manifest a to manifest b", prune.Forget("moves from manifest a to manifest b").Describe(ref))
	require.Equal(t, "ConfigMap x/a is not deleted: its annotation protects it", (&prune.Kept{Reason: "its annotation protects it"}).Describe(ref))
}
