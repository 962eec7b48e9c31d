package rollback

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// A run may add an API version to a definition, and apply objects in that version. The planner can't read them, so it
// plans them as new. They may exist in another version, and a rollback must know that.

// ListInNewVersions returns entries with which these objects can be read.
func ListInNewVersions(p *plan.Plan) (entries []state.Entry) {
	defined := sets.New[schema.GroupKind]()
	for _, o := range p.Objects {
		if kinds.IsDefinition(o.Ref) && o.Live != nil {
			defined.Insert(kinds.ReadDefinition(o.Desired.Body).GroupKind)
		}
	}
	for _, o := range p.Objects {
		if o.Op == plan.OpCreate && !o.MappingKnown && defined.Has(o.Ref.GroupKind()) {
			entries = append(entries, state.Entry{Key: o.Key})
		}
	}
	return entries
}

// WithLiveObjects returns a copy of a plan in which these objects have their live state, or the error of reading it.
// The copy only describes the start of the run, and must not be applied.
func WithLiveObjects(p *plan.Plan, live map[object.Ref]Live) *plan.Plan {
	out := *p
	out.Objects = slices.Clone(p.Objects)
	for i, planned := range p.Objects {
		found := live[planned.Ref]
		if found.isMissing() {
			continue
		}
		o := *planned
		out.Objects[i] = &o
		if found.Err != nil {
			o.Fail(found.Err)
			continue
		}
		o.Live = found.Body
		o.Key.Version = object.GVKOf(found.Body).Version
		o.Diff.Before = compare.Normalize(found.Body)
		o.Untracked = !hasRecordLabel(found.Body)
	}
	return &out
}
