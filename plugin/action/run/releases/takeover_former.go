package releases

import (
	"context"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/takeover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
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

// ListFinished returns the takeovers that a plan completes.
func ListFinished(current *plan.Plan, takeovers []Takeover) []Takeover {
	return slice.Reject(takeovers, func(t Takeover) bool { return current.Partial(t.Manifest) })
}

// AnnounceTakeovers returns the rule that lists the former objects of releases as left over. It gives a reason for the
// run if that writes no object.
func AnnounceTakeovers(takeovers []Takeover) planner.Rule {
	return func(_ context.Context, d *planner.Draft) (decided planner.Decision, _ error) {
		leftover := slices.Clip(d.Plan.Leftover)
		for _, t := range ListFinished(d.Plan, takeovers) {
			for _, o := range d.Plan.Objects {
				if !o.IsRemovedFromFiles() && o.Manifest == t.Manifest && t.hasFormer(o.Ref) {
					decided = append(decided, planner.SkipWait(o)) // the object may no longer be needed
					leftover = append(leftover, plan.NewLeftover(o.Manifest, o.Key))
				}
			}
			if !d.Plan.FindWrittenManifests().Has(t.Manifest) {
				decided = append(decided, planner.Repair(t.Manifest, "Helm still lists release "+t.Name))
			}
		}
		return append(decided, planner.SetLeftover(leftover)), nil
	}
}
