package plan

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"
)

// FindChangedManifests returns the manifests with a changed object or record.
func (p *Plan) FindChangedManifests() sets.Set[string] {
	changed := p.FindWrittenManifests()
	for _, m := range p.Manifests {
		if m.Repair.IsNeeded() {
			changed.Insert(m.Name)
		}
	}
	return changed
}

// FindWrittenManifests returns the manifests of the objects that a plan writes.
func (p *Plan) FindWrittenManifests() sets.Set[string] {
	written := sets.New[string]()
	for _, o := range p.Objects {
		if o.Op.Writes() {
			written.Insert(o.Manifest)
		}
	}
	return written
}

// HasChanges reports whether an object or a hook of a manifest differs from the files.
func (p *Plan) HasChanges(manifest string) bool {
	differs := func(o *Object) bool { return o.Manifest == manifest && o.Op != OpNone }
	isLeftOver := func(l Leftover) bool { return l.Manifest == manifest }
	return slices.ContainsFunc(p.Objects, differs) ||
		slices.ContainsFunc(p.Hooks, differs) ||
		slices.ContainsFunc(p.Leftover, isLeftOver)
}

// ListObjects returns the objects of a manifest, including those that the user didn't select.
func (p *Plan) ListObjects(manifest string) []*Object {
	return slices.DeleteFunc(slices.Concat(p.Objects, p.Omitted), func(o *Object) bool {
		return o.Manifest != manifest
	})
}
