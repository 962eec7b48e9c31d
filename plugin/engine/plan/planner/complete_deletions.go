package planner

import (
	"context"

	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/added"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// newGuards returns the filters that a removed entry must pass before its object is deleted.
func newGuards(ctx context.Context, d *Draft) []prune.Filter {
	claims := d.planner.Claims
	policy := d.planner.Policy
	claimed := func(c prune.Candidate) (string, error) {
		claim, err := claims.findByLabel(ctx, c.Ref, c.Live, c.Entry.Label, nil)
		isUnclaimed := claim.Manifest == "" && err == nil
		mayDelete := policy.Prune || c.Entry.IsDropped
		if isUnclaimed && claims != nil && (mayDelete || len(d.manifest(c.Entry.Manifest).Record.Siblings) > 0) {
			// Another record may list the object even if it has our label.
			claim, err = claims.FindOutside(ctx, c.Ref)
		}
		return claim.String(), err
	}
	var hooks prune.Hook
	confined := prune.OtherNamespace{}
	for _, in := range d.planner.Manifests {
		confined[in.Manifest] = in.OnlyNamespace
		hooks.Refs = append(hooks.Refs, in.Hooks...)
	}
	desired := map[types.UID]object.Ref{}
	for _, s := range d.subjects {
		if s.UID != "" {
			desired[s.UID] = s.Ref
		}
	}
	guards := append([]prune.Filter{confined, hooks}, prune.EntryFilters(desired, policy.FieldManager, claimed, policy.Prune)...)
	if own := d.planner.RuleList.Guards; own != nil {
		return append(guards, own...)
	}
	if !policy.PruneProtected {
		outliving := prune.Outlives{}
		for _, in := range d.planner.Manifests {
			outliving[in.Manifest] = in.ListOutliving()
		}
		guards = append(guards, outliving)
	}
	return append(guards, prune.DefaultFilters(policy.PruneProtected)...)
}

// planDeletions deletes, refuses, forgets or keeps each entry that was removed from the files.
func planDeletions(d *Draft, guards []prune.Filter, spared map[object.Ref]string) {
	for _, e := range d.removed {
		m := d.manifest(e.manifest)
		live := d.live[e.ref]
		if live == nil && e.isDeletedIfMissing() {
			m.Gone = append(m.Gone, e.entry.Key)
			continue
		}
		candidate := e.candidate(live)
		candidate.Entry.WhySpared = spared[e.ref]
		kept := prune.First(guards, candidate)
		switch {
		case kept == nil:
			d.Plan.Objects = append(d.Plan.Objects, newDeletion(d, e))
		case kept.Refused:
			o := newDeletion(d, e)
			o.SetOp(plan.OpRefuse, kept.Reason)
			if kept.Filter == (prune.ProtectedKinds{}).Name() {
				o.Remedy = plan.PruneProtected
			}
			d.Plan.Objects = append(d.Plan.Objects, o)
		case kept.Forget:
			e.whyForgotten = kept.Reason
			m.NoteKept(e.ref, kept.Reason)
			d.Plan.Remarks.Add(plan.Caution(plan.TypeDeletion, "%s", d.describeForgotten(e.ref, kept)).About(e.ref))
			m.Gone = append(m.Gone, e.entry.Key)
			if e.movedTo != "" {
				m.Moved++
				d.dropMovesNote(e.ref)
			}
			if live != nil && kept.Filter == (prune.OtherRecord{}).Name() {
				m.Shared = append(m.Shared, newShared(d, e, guards))
			}
		default:
			stays := plan.NewLeftover(e.manifest, e.entry.Key)
			stays.Reason = kept.Reason
			stays.Outlives = kept.Filter == (prune.Outlives{}).Name()
			stays.Unchecked = kept.ReadErr != nil && d.planner.Prune && candidate.Entry.WhySpared == ""
			stays.IsHeld = stays.Unchecked && cluster.IsFailedRead(kept.ReadErr)
			d.Plan.Leftover = append(d.Plan.Leftover, stays)
		}
	}
}

func (d *Draft) describeForgotten(ref object.Ref, kept *prune.Kept) string {
	if kept.Advice == "" || len(d.planner.Commands) == 0 {
		return kept.Describe(ref)
	}
	return kept.Describe(ref) + ". " + kept.Advice
}

func (d *Draft) dropMovesNote(ref object.Ref) {
	for _, s := range d.subjects {
		if s.Ref == ref {
			s.Findings = slice.Reject(s.Findings, func(f plan.Finding) bool { return f.IsMove })
		}
	}
}

// newShared describes an object that is left to another record, and whether the other guards keep
// it too.
func newShared(d *Draft, e *removedEntry, guards []prune.Filter) plan.Shared {
	others := slice.Filter(guards, func(f prune.Filter) bool { return f.Name() != (prune.OtherRecord{}).Name() })
	return plan.Shared{Object: newDeletion(d, e), Entry: e.entry, Kept: prune.First(others, e.candidate(d.live[e.ref]))}
}

func newDeletion(d *Draft, e *removedEntry) *plan.Object {
	o := &plan.Object{
		Manifest:     e.manifest,
		Ref:          e.ref,
		Key:          e.entry.Key,
		Mapping:      e.mapping,
		MappingKnown: true,
		Masking:      newMasking(d.planner, e.entry),
		Ownership:    plan.Ownership{Marks: e.marks},
		Strategy:     rules.Strategy{WaitTimeout: e.waitTimeout},
		IsOptional:   e.isDropped,
		Restart:      e.restart,
	}
	o.SetOp(plan.OpDelete, "")
	setLive(o, d.live[e.ref])
	o.Diff.Before = object.StripServerFields(compare.WithoutStatus(o.Live))
	var err error
	search := added.Search{
		Live:        o.Live,
		Rules:       d.planner.Rules,
		Manager:     d.planner.FieldManager,
		RecordedUID: e.entry.UID,
	}
	o.Added, err = search.Find()
	if err != nil {
		o.Masking.Unknown = true
	}
	for i := range o.Added {
		o.Added[i].Overwritten = true // they go with the object, so only their values matter
	}
	return o
}

// describeLeftovers adds the facts of the run to the left-over objects.
func describeLeftovers(d *Draft) {
	for i, l := range d.Plan.Leftover {
		if l.Reason == "" {
			d.Plan.Leftover[i].Reason = d.planner.Unpruned.Reason
			d.Plan.Leftover[i].HasEmptyFile = d.planner.Unpruned.HasEmptyFile
		}
	}
}
