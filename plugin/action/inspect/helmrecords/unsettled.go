package helmrecords

import (
	"context"
	"math"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm/storage"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// chooseObjects returns the version of each object that Helm has written last. Helm doesn't store how far a failed run
// came, so the live objects decide. releases start with the newest. unwritten are the objects that Helm may never
// have created.
func (s *Source) chooseObjects(
	ctx context.Context, releases []storage.Release, lastGood int,
) (chosen []object.Object, unwritten map[object.Ref]bool, err error) {
	if releases[0].Revision == lastGood {
		return releases[0].Objects, nil, nil
	}
	versions := map[object.Ref][]object.Object{}
	wasDeployed := map[object.Ref]bool{}
	var entries []state.Entry
	for _, r := range releases {
		for _, o := range r.Objects {
			if versions[o.Ref()] == nil {
				entries = append(entries, state.Entry{Key: state.KeyOf("", o)})
			}
			versions[o.Ref()] = append(versions[o.Ref()], o)
			wasDeployed[o.Ref()] = r.Revision == lastGood
		}
	}
	live, err := inventory.Live(ctx, s.Client, entries)
	if err != nil {
		return nil, nil, err
	}
	unwritten = map[object.Ref]bool{}
	for i, e := range entries {
		ref := e.Key.Ref()
		found := live[e.Key]
		isInNewest := i < len(releases[0].Objects)
		switch {
		case found.Object != nil:
			chosen = append(chosen, findClosest(versions[ref], found.Object.Object))
		case isInNewest || found.Err != nil:
			chosen = append(chosen, versions[ref][0])
			unwritten[ref] = !wasDeployed[ref]
		}
	}
	return chosen, unwritten, nil
}

// findClosest returns the version with the fewest differences from a live object. Among equal ones it returns the
// oldest, which is the last.
func findClosest(versions []object.Object, live map[string]any) (closest object.Object) {
	live = compare.Normalize(live)
	fewest := math.MaxInt
	for _, o := range versions {
		body := compare.NormalizeApplied(o.Body)
		count := len(compare.Bodies(body, body, live, nil, false, nil).Findings)
		if count <= fewest {
			fewest = count
			closest = o
		}
	}
	return closest
}
