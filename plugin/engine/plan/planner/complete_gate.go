package planner

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/deletion"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// checkDeletions passes all deletions and replacements through the gate of package deletion.
func checkDeletions(ctx context.Context, d *Draft) {
	gate := d.NewGate()
	for _, e := range d.removed {
		if kinds.IsWorkload(e.ref) && d.live[e.ref] == nil && e.isDeletedIfMissing() {
			gate.Missing = append(gate.Missing, &plan.Object{Manifest: e.manifest, Ref: e.ref, Live: e.entry.LastApplied()})
		}
	}
	gate.Check(ctx, d.Plan)
}

// FindGatePolicy adds the user's choices to the options of the caller.
func (p Planner) FindGatePolicy() deletion.Policy {
	policy := p.RuleList.Gate
	policy.PruneProtected = p.PruneProtected
	policy.PruneDependents = p.PruneDependents
	return policy
}

// NewGate returns the gate for the deletions of the run.
func (d *Draft) NewGate() deletion.Gate {
	p := d.planner
	gate := deletion.Gate{
		Cluster:       p.Cluster,
		Pods:          d.Pods,
		Policy:        p.FindGatePolicy(),
		FieldManager:  p.FieldManager,
		Stages:        p.Stages,
		PreviewClaims: p.PreviewClaims,
		Commands:      p.Commands,
		SparesClaim:   p.RuleList.SparesClaim,
		Selector:      p.Selector,
		IsByHand:      p.Rules.IsByHand,
	}
	for _, in := range p.Manifests {
		gate.Desired = append(gate.Desired, in.Objects...)
		gate.Hooks = append(gate.Hooks, in.Hooks...)
		created := in.ListCreatedNamespaces()
		if p.isPreviewRecord(in.Record) { // the mark is optional in format 5
			created = state.MarkPreview(created)
		}
		gate.Created = append(gate.Created, created...)
	}
	gate.FindHolder = func(ctx context.Context, ref object.Ref) (string, error) {
		if p.Claims == nil {
			return "", nil
		}
		claim, err := p.Claims.FindOutside(ctx, ref)
		return claim.Manifest, err
	}
	return gate
}

func (p Planner) isPreviewRecord(rec *state.Record) bool {
	return rec != nil && !rec.IsInstallation && p.IsPreview != nil && p.IsPreview(rec.Qualifier)
}
