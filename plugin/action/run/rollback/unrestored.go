package rollback

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// ListUnrestored returns the selected objects that stay different from the destination, and may keep its Pods from
// working. The plan lacks them, so the selection sees each one as the update that it needs.
func (r *Restoration) ListUnrestored(p *plan.Plan, only report.Selection) (refs []object.Ref) {
	if only.Empty() || len(r.undone) == 0 {
		return r.undone
	}
	mappings := map[schema.GroupKind]cluster.Mapping{} // they have the short names of kinds
	for _, o := range slices.Concat(p.Omitted, p.Objects) {
		mappings[o.Ref.GroupKind()] = o.Mapping
	}
	updates := plan.Plan{Rules: p.Rules}
	for _, ref := range r.undone {
		update := r.destination.describeUpdate(ref)
		update.Mapping = mappings[ref.GroupKind()]
		updates.Objects = append(updates.Objects, &update)
	}
	isSelected, _ := report.New(plan.NewReview(&updates), p.Masker).Matches(only) // the error only says that a criterion matches none of these
	for i, ref := range r.undone {
		if isSelected[i] {
			refs = append(refs, ref)
		}
	}
	return refs
}

// describeUpdate returns an object for a selection. If its earlier content is unknown, its current labels count.
func (d Destination) describeUpdate(ref object.Ref) plan.Object {
	earlier, _ := state.RecordOf("", d.Entries).Find(ref)
	now, _ := d.Record.Find(ref)
	i := slices.IndexFunc(d.Hooks, func(h HookChange) bool { return h.Later.Key.Ref() == ref })
	if i >= 0 && earlier.Key.Name == "" { // no revision has an entry for a hook
		earlier.Key = d.Hooks[i].Later.Key
		now = d.Hooks[i].Later
	}
	o := plan.Object{Manifest: earlier.Key.Manifest, Ref: ref, Key: earlier.Key, Op: plan.OpUpdate, Live: now.LastApplied()}
	for _, body := range d.live[history.FindFamily(ref)] {
		if body != nil && object.RefOf(body) == ref {
			o.Live = body
		}
	}
	o.Desired.Body = earlier.LastApplied()
	if o.Desired.Body == nil {
		o.Desired.Body = o.Live
	}
	return o
}
