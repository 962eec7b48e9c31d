package releases

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/takeover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// AddFormerObjects returns the inputs with the objects that only Helm's releases have: as entries that can be deleted, or
// as objects that are recorded as they are. staying has the results of ListStaying.
func (s Set) AddFormerObjects(
	ctx context.Context, inputs []planner.Input, takeovers []Takeover, policy planner.Policy, staying sets.Set[object.Ref],
) ([]planner.Input, error) {
	inputs = slices.Clone(inputs)
	adoptables := takeover.Adoptables{Reader: s.Client}
	for _, t := range takeovers {
		in := &inputs[slices.IndexFunc(inputs, func(in planner.Input) bool { return in.Manifest == t.Manifest })]
		in.TakesOver = true
		in.Dropped = maps.Clone(in.Dropped)
		for _, f := range t.former {
			ref := f.entry.Key.Ref()
			isDropped := t.hasJustDropped(*in, ref) && !staying.Has(ref)
			if isDropped {
				in.Dropped.Insert(ref)
			}
			if policy.Prune || isDropped {
				in.Former = append(slices.Clip(in.Former), planner.Former{Entry: f.entry, Marks: t.listMarks(f, policy.AdoptApplied)})
				continue
			}
			body, err := adoptables.AppliedFieldsWithoutHelmLabel(ctx, f.Mapping, f.Object, f.rendered)
			if err != nil {
				return nil, err
			}
			origin := object.Origin{File: "Helm release " + t.Name}
			in.Objects = append(slices.Clip(in.Objects), object.Object{Body: body, Origin: origin})
		}
	}
	return inputs, nil
}

// hasJustDropped reports whether the last good revision had a former object. That is Helm's revision, until a run of
// the manifest has succeeded.
func (t Takeover) hasJustDropped(in planner.Input, ref object.Ref) bool {
	if in.Dropped == nil {
		return false
	}
	return in.Dropped.Has(ref) || (in.Record.LastSyncedAt.IsZero() && t.stored.HasSucceeded())
}

// ListStaying returns the dropped objects of Helm's releases that a plan leaves over.
func ListStaying(current *plan.Plan, inputs []planner.Input) (refs []object.Ref) {
	left := sets.New[object.Ref]()
	for _, l := range current.Leftover {
		left.Insert(l.Ref())
	}
	for _, in := range inputs {
		for _, f := range in.Former {
			if ref := f.Entry.Key.Ref(); left.Has(ref) && in.Dropped.Has(ref) {
				refs = append(refs, ref)
			}
		}
	}
	return refs
}

// listMarks returns the marks that don't prevent the deletion of a former object. --adopt also takes over from Flux.
func (t Takeover) listMarks(f formerObject, adopts bool) map[string]string {
	marks := t.Annotations()
	flux := helm.FindFlux(f.Object.Object)
	if adopts && flux.Exists && flux == t.stored.Controller {
		marks[helm.FluxNameLabel] = flux.Name
	}
	return marks
}

// AnnounceTakeovers lists the former objects of releases as left over, and gives a reason for the
// run if it writes no object.
func AnnounceTakeovers(current *plan.Plan, takeovers []Takeover) {
	for _, t := range takeovers {
		writes := false
		for _, o := range current.Objects {
			writes = writes || (o.Manifest == t.Manifest && o.Op.Writes())
			if !o.IsRemovedFromFiles() && o.Manifest == t.Manifest && t.hasFormer(o.Ref) {
				o.Strategy.NoWait = true // the object may no longer be needed
				current.Leftover = append(current.Leftover, plan.NewLeftover(o.Manifest, o.Key))
			}
		}
		for i := range current.Manifests {
			m := &current.Manifests[i]
			if m.Name == t.Manifest && !writes {
				m.Repair = plan.Repair{Reason: fmt.Sprintf("Helm still lists release %s", t.Name)}
			}
		}
	}
}
