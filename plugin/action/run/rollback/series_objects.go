package rollback

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// OmitMovedIn returns the destinations of steps without the objects that only came to their manifests during the
// series. Each returns with its first manifest, or is new. If that manifest has no step, the object stays where it is.
func (s *Series) OmitMovedIn(steps []Step, destinations []Destination) []Destination {
	covered := s.listNew()
	for _, step := range steps {
		maps.Copy(covered, s.listOwn(step.Manifest, step.To))
	}
	out := slices.Clone(destinations)
	for i, step := range steps {
		omitted := sets.New(s.history(step.Manifest).ListMovedInAfter(step.To.Number)...).Intersection(covered)
		out[i].Entries = slice.Reject(out[i].Entries, func(e state.Entry) bool { return omitted.Has(e.Key.Ref()) })
	}
	return out
}

// listOwn returns the objects that a manifest really had in a revision.
func (s *Series) listOwn(manifest string, r history.Revision) sets.Set[object.Ref] {
	past := s.history(manifest)
	return sets.New(past.ListRefs(r.Number)...).Delete(past.ListMovedInAfter(r.Number)...)
}

// listNew returns the objects that the series has created, and that no manifest had before it.
func (s *Series) listNew() sets.Set[object.Ref] {
	created := sets.New[object.Ref]()
	earlier := sets.New[object.Ref]()
	for _, name := range slice.Filter(slices.Collect(maps.Keys(s.revisions)), s.Has) {
		start, err := s.FindStart(name)
		if err != nil {
			continue
		}
		maps.Copy(earlier, s.listOwn(name, start))
		for _, r := range s.revisions[name] {
			created.Insert(r.Settings.Unfinished.Created...)
		}
	}
	return created.Difference(earlier)
}

// listAdded returns the objects that a rollback with these steps only deletes with --prune.
func (s *Series) listAdded(steps []Step) []object.Ref {
	recorded := sets.New[object.Ref]()
	restored := sets.New[object.Ref]()
	for _, step := range steps {
		past := s.history(step.Manifest)
		restored.Insert(past.ListRefs(step.To.Number)...)
		recorded.Insert(past.ListRecorded()...)
		for _, r := range s.revisions[step.Manifest] {
			if r.Result == history.Interrupted { // a killed run has only announced them
				recorded.Insert(r.Settings.Unfinished.Created...)
			}
		}
	}
	added := recorded.Difference(restored.Difference(s.listNew()))
	return slices.SortedFunc(maps.Keys(added), object.CompareRefs)
}
