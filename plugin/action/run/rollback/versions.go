package rollback

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Reader returns a live object.
type Reader func(object.Ref) Live

// versions has objects before and after a plan. It reads those that the plan lacks. A missing or unreadable one is nil.
type versions struct {
	plan    *plan.Plan
	planned map[object.Ref]*plan.Object
	read    Reader
}

func newVersions(p *plan.Plan, read Reader) versions {
	return versions{plan: p, planned: indexObjects(p), read: read}
}

func (v versions) before(ref object.Ref) map[string]any {
	if o := v.planned[ref]; o != nil {
		return o.ReadCurrent()
	}
	if i := slices.IndexFunc(v.plan.Lingering, func(o *plan.Object) bool { return o.Ref == ref && !o.HasOnlyMetadata() }); i >= 0 {
		return v.plan.Lingering[i].Live
	}
	return v.read(ref).Body
}

func (v versions) after(ref object.Ref) map[string]any {
	if o := v.planned[ref]; o != nil && o.Op.Writes() {
		return o.PredictResult()
	}
	return v.before(ref)
}
