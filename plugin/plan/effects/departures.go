package effects

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// maxPredecessors limits the workloads that a new one is compared with, for each of its programs.
const maxPredecessors = 8

// departures has the workloads that left the files. A new workload may be one of them with another name.
type departures struct {
	*world
	refs map[place][]object.Ref
	// byProgram has the workloads of a place, sorted by name.
	byProgram cluster.Cache[place, map[string][]departed]
}

type place struct{ manifest, namespace string }

type departed struct {
	ref  object.Ref
	body map[string]any
}

func (w *world) indexDeparted() map[place][]object.Ref {
	index := map[place][]object.Ref{}
	add := func(manifest string, ref object.Ref) {
		if at := (place{manifest, ref.Namespace}); runsContinuously(ref) {
			index[at] = append(index[at], ref)
		}
	}
	for _, c := range w.changes {
		if c.after == nil {
			add(c.Manifest, c.Ref)
		}
	}
	for _, l := range w.plan.Leftover {
		add(l.Manifest, l.Ref())
	}
	return index
}

// findPredecessors returns the departed workloads of the same manifest and namespace that run a program
// of a new one. Of many, it returns its neighbours in the order of names. With an error, some are missing.
func (d *departures) findPredecessors(ctx context.Context, c *change) ([]departed, error) {
	at := place{c.Manifest, c.Ref.Namespace}
	index, err := d.byProgram.Get(at, func() (index map[string][]departed, unread error) {
		index = map[string][]departed{}
		for _, ref := range slices.SortedStableFunc(slices.Values(d.refs[at]), func(a, b object.Ref) int { return cmp.Compare(a.Name, b.Name) }) {
			body, err := d.findBefore(ctx, ref)
			unread = cmp.Or(unread, err)
			for _, program := range listPrograms(ref, body) {
				index[program] = append(index[program], departed{ref, body})
			}
		}
		return index, unread
	})
	var found []departed
	for _, program := range listPrograms(c.Ref, c.after) {
		all := index[program]
		i, _ := slices.BinarySearchFunc(all, c.Ref.Name, func(old departed, name string) int { return cmp.Compare(old.ref.Name, name) })
		first := max(min(i-maxPredecessors/2, len(all)-maxPredecessors), 0)
		found = append(found, all[first:min(first+maxPredecessors, len(all))]...)
	}
	return found, err
}

// listPrograms returns the images of the main containers without registry, tag and digest.
func listPrograms(ref object.Ref, body map[string]any) []string {
	var names []string
	for _, container := range fields.MapsAt(kinds.PodSpec(ref, body), "containers") {
		image, _, _ := strings.Cut(fields.TextAt(container, "image"), "@")
		name, _, _ := strings.Cut(path.Base(image), ":")
		names = append(names, name)
	}
	return names
}
