package images

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// RolledBack has the images that the last rollback has removed, and that no good run has deployed since.
type RolledBack struct {
	// RollbackTo is the revision that the rollback has restored, or 0 without a rollback.
	RollbackTo int
	// places has the containers that have lost each image.
	places map[string]sets.Set[place]
	// inUse has the images that the manifest still had in any container.
	inUse sets.Set[string]
}

// FindRolledBack reads a history. An object whose content is lost adds no image.
func FindRolledBack(past *history.History) RolledBack { return newTimeline(past).findRolledBack() }

func (all timeline) findRolledBack() RolledBack {
	revisions := make([]history.Revision, len(all))
	for i, r := range all {
		revisions[i] = r.Revision
	}
	left, since := history.SplitAtLastRollback(revisions)
	if len(since) == 0 {
		return RolledBack{}
	}
	found := RolledBack{RollbackTo: all[since[0]].RollbackTo, places: map[string]sets.Set[place]{}, inUse: sets.New[string]()}
	for _, i := range left {
		for container, image := range all[i].listKnownImages() {
			if found.places[image] == nil {
				found.places[image] = sets.New[place]()
			}
			found.places[image].Insert(container)
		}
	}
	for _, i := range since {
		for container, image := range all[i].listKnownImages() {
			found.places[image].Delete(container)
			found.inUse.Insert(image)
		}
	}
	return found
}

func (r revision) listKnownImages() map[place]string {
	known, _ := r.listImages() // the error only says that further images are unknown
	return known
}

// ListRestored returns the sorted images that the objects get back. A container that has never had an image only
// counts if the rollback has removed that image from all containers, since its workload may have a new name.
func (b RolledBack) ListRestored(objects []*plan.Object) []string {
	restored := sets.New[string]()
	for _, o := range objects {
		for field, image := range listNew(o.Live, o.Desired.Body) {
			isUnused := len(b.places[image]) > 0 && !b.inUse.Has(image)
			if o.Op.Writes() && (isUnused || b.places[image].Has(place{o.Ref, field})) {
				restored.Insert(image)
			}
		}
	}
	return sets.List(restored)
}

// HasNew reports whether a container gets another image. Both bodies may be nil.
func HasNew(before, after map[string]any) bool { return len(listNew(before, after)) > 0 }

// HasUnrecorded reports whether a workload has another image than its record.
func HasUnrecorded(objects []object.Object, rec *state.Record) bool {
	return slices.ContainsFunc(objects, func(o object.Object) bool {
		if !kinds.IsWorkload(o.Ref()) {
			return false
		}
		e, _ := rec.Find(o.Ref())
		return e.HasBody() && !maps.Equal(override.ListImages(o.Body), override.ListImages(e.LastApplied()))
	})
}

func listNew(before, after map[string]any) map[string]string {
	old := override.ListImages(before)
	added := override.ListImages(after)
	maps.DeleteFunc(added, func(field, image string) bool { return old[field] == image })
	return added
}
