package effects

import (
	"cmp"
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// maxPredecessors limits the workloads that a new one is compared with, for each of its traits.
const maxPredecessors = 8

// departures has the workloads that left the files. A new workload may be one of them with another name or namespace.
type departures struct {
	*clusterView
	refs map[place][]object.Ref
	// byTrait has the workloads of a place, sorted by name.
	byTrait  cluster.Cache[place, map[trait][]departed]
	services func() map[moment]map[object.Ref][]string
}

// similarity is the reason to compare the volumes of two workloads.
type similarity int

const (
	sameProgram similarity = iota
	sameRole               // the same name, Pod labels or Service
	sameWorkload
)

// trait is a fact that a workload may share with the one that it replaces.
type trait struct {
	similarity similarity
	text       string
}

// place has an empty namespace for all namespaces of a manifest.
type place struct{ manifest, namespace string }

type departed struct {
	ref        object.Ref
	body       map[string]any
	similarity similarity
}

func (cv *clusterView) indexDeparted() map[place][]object.Ref {
	index := map[place][]object.Ref{}
	add := func(manifest string, ref object.Ref) {
		for _, at := range []place{{manifest, ref.Namespace}, {manifest: manifest}} {
			if view.RunsContinuously(ref) {
				index[at] = append(index[at], ref)
			}
		}
	}
	for _, c := range cv.ListChanges() {
		if c.After == nil {
			add(c.Manifest, c.Ref)
		}
	}
	for _, l := range cv.plan.Leftover {
		add(l.Manifest, l.Ref())
	}
	return index
}

// findPredecessors returns the departed workloads of the same manifest that a new one may replace. One of another
// namespace only counts if its own namespace has none, and needs more than the same program.
func (d *departures) findPredecessors(ctx context.Context, c *view.Change) ([]departed, error) {
	found, err := d.findSimilar(ctx, c, place{c.Manifest, c.Ref.Namespace})
	if len(found) > 0 || err != nil {
		return found, err
	}
	found, err = d.findSimilar(ctx, c, place{manifest: c.Manifest})
	return slice.Filter(found, func(old departed) bool { return old.similarity == sameRole }), err
}

// findSimilar returns the departed workloads of a place that share a trait with a new one. Of many, it returns its
// neighbours in the order of names. With an error, some are missing.
func (d *departures) findSimilar(ctx context.Context, c *view.Change, at place) ([]departed, error) {
	if len(d.refs[at]) == 0 {
		return nil, nil
	}
	index, err := d.byTrait.Get(at, func() (index map[trait][]departed, readErr error) {
		index = map[trait][]departed{}
		for _, ref := range slices.SortedStableFunc(slices.Values(d.refs[at]), func(a, b object.Ref) int { return cmp.Compare(a.Name, b.Name) }) {
			body, err := d.FindBefore(ctx, ref)
			if readErr == nil {
				readErr = err
			}
			for _, t := range d.listTraits(ref, body, beforePlan) {
				index[t] = append(index[t], departed{ref, body, t.similarity})
			}
		}
		return index, readErr
	})
	var found []departed
	for _, t := range d.listTraits(c.Ref, c.After, afterPlan) {
		all := index[t]
		i, _ := slices.BinarySearchFunc(all, c.Ref.Name, func(old departed, name string) int {
			return cmp.Compare(old.ref.Name, name)
		})
		first := max(min(i-maxPredecessors/2, len(all)-maxPredecessors), 0)
		found = append(found, all[first:min(first+maxPredecessors, len(all))]...)
	}
	return found, err
}

// listTraits returns the programs of a workload, its name, the labels of its Pods and its Services in the files.
func (d *departures) listTraits(ref object.Ref, body map[string]any, at moment) []trait {
	all := []trait{{sameRole, "name " + ref.Name}}
	podLabels := readTargetOfSelector(ref, body).Labels
	if len(podLabels) > 0 {
		all = append(all, trait{sameRole, "labels " + podLabels.String()})
	}
	for _, service := range d.services()[at][ref] {
		all = append(all, trait{sameRole, "Service " + service})
	}
	for _, program := range kinds.ListImageNames(ref, body) {
		all = append(all, trait{sameProgram, program})
	}
	return all
}

// indexServices returns the names of the plan's Services that select each changed workload.
func (cv *clusterView) indexServices() map[moment]map[object.Ref][]string {
	found := map[moment]map[object.Ref][]string{beforePlan: {}, afterPlan: {}}
	for namespace, changes := range cv.GroupWorkloadChanges() {
		var workloads kinds.LabelIndex[object.Ref]
		for _, c := range changes {
			body := c.After
			if body == nil {
				body = c.Before
			}
			workloads.Add(readTargetOfSelector(c.Ref, body).Labels, c.Ref)
		}
		for _, service := range cv.ListKnown(kinds.Service, namespace) {
			states := map[moment]map[string]any{beforePlan: cv.FindKnown(service), afterPlan: cv.FindKnown(service)}
			c := cv.FindChange(service)
			if c != nil {
				states[afterPlan] = c.After
			}
			for at, body := range states {
				for _, ref := range workloads.Find(cmp.Or(links.FindSelector(service, body), labels.Nothing())) {
					found[at][ref] = append(found[at][ref], service.Name)
				}
			}
		}
	}
	return found
}
