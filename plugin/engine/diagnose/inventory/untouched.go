package inventory

import (
	"context"
	"fmt"
	"maps"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// FindUntouched returns the objects that haven't been written since the record found them
// unchanged. It only reads metadata, so it is cheap even for a large record. Objects
// that aren't in the result may or may not have changed. The function only fails if the
// context ends.
func FindUntouched(ctx context.Context, c Client, rec *state.Record, config *rules.Config) (map[object.Ref]bool, error) {
	best := map[state.Key]state.Entry{}
	var entries []state.Entry
	for _, e := range rec.Entries {
		// If an object is listed in two versions, only the entry that Find returns
		// counts.
		found, _ := rec.Find(e.Key.Ref())
		if found.Key == e.Key && e.InputKey != "" {
			best[e.Key] = e
			entries = append(entries, e)
		}
	}
	kinds, _ := byKind(ctx, c, entries)
	options := cluster.ListOptions{MetadataOnly: true}
	live := readKinds(maps.Values(kinds), func(k *kind) map[state.Key]Found {
		if len(k.keys) <= fewObjects {
			return nil // few objects are read completely later
		}
		found, _ := k.list(ctx, c, options)
		return found
	})
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("read the metadata of the recorded objects: %w", err)
	}
	out := map[object.Ref]bool{}
	for key, found := range live {
		if planner.IsUntouched(best[key], found.Object, config) {
			out[key.Ref()] = true
		}
	}
	return out, nil
}
