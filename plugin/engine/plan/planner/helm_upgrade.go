package planner

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/deletion"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/takeover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// HelmUpgrade has the facts about a release that decide what helm upgrade --install does. Its methods are
// the procedure of Helm.
type HelmUpgrade struct {
	Release helm.Key
	// FieldManager is the name under which the release is written.
	FieldManager string
	// Deployed has the objects of the revision that Helm starts from, as the chart has rendered them.
	Deployed map[object.Ref]map[string]any
	// IsServerSide makes Helm apply each object. Otherwise it sends patches, which have no conflicts.
	IsServerSide bool
	// HasLaterRevisions is set if a failed run may have written other objects than Deployed.
	HasLaterRevisions bool
	// KeepMarks says for each object that an early hook writes whether it then has Helm's keep annotation.
	KeepMarks map[object.Ref]bool
}

// NewHelmPolicy returns the choices that Helm makes. It takes those that Helm has too from user.
func NewHelmPolicy(upgrade HelmUpgrade, user Policy) Policy {
	return Policy{
		FieldManager:    upgrade.FieldManager,
		ForceConflicts:  user.ForceConflicts,
		Prune:           true,
		PruneProtected:  true,
		PruneDependents: true,
		IgnoreSchema:    !upgrade.IsServerSide, // the server drops the undeclared fields of a patch
		Refresh:         user.Refresh,
		DryRunCreates:   user.DryRunCreates,
		FailOn:          user.FailOn,
	}
}

// HelmRules returns the list that predicts Helm.
func HelmRules(upgrade HelmUpgrade) RuleList {
	return RuleList{
		start:        []objectRule{findJobEnd},
		create:       []objectRule{repeatedItems{}.dropInNew},
		Gate:         deletion.Policy{AdvisesForget: true},
		IsAdopted:    func(compare.Author) bool { return false },
		ReadStrategy: func(map[string]any) (rules.Strategy, error) { return rules.Strategy{}, nil },
		procedure:    &upgrade,
	}
}

func (*HelmUpgrade) canSkipSchema() bool { return false }

// listStages is short, since Helm has no rules, no takeover and no replacement.
func (u *HelmUpgrade) listStages(*RuleList) []step {
	return []step{
		startComparison, u.findDeployed, findAdded, compareWithLive, u.dryRunUpdate, findOverwrittenAdded, decideOp,
		markUnverified, blockRejected, u.noteFailure,
	}
}

// findDeployed makes Helm's revision the last-applied object, and Helm's writes our own.
func (u *HelmUpgrade) findDeployed(_ context.Context, s *subject) error {
	c := s.comparison
	c.ownership.Puts = !u.IsServerSide
	c.userMarks = takeover.MarksIn(c.desired, c.live)
	c.files = c.desired
	c.basis = plan.BasisHelm
	if deployed := u.Deployed[s.Ref]; deployed != nil {
		c.applied = object.Copy(compare.NormalizeApplied(deployed))
		u.Release.AddMarks(c.applied)
	}
	c.last = c.applied
	return nil
}

// noteFailure notes why Helm fails at an object.
func (u *HelmUpgrade) noteFailure(_ context.Context, s *subject) error {
	isDeployed := s.recorded && u.Deployed[s.Ref]["apiVersion"] == s.Desired.Body["apiVersion"]
	isChecked := !isDeployed && u.Release.HasMarked(s.Desired.Body) // Helm neither marks nor checks crds/ and hooks
	switch {
	case isChecked && !u.Release.HasMarked(s.Live):
		s.SetOp(plan.OpRefuse, "the object doesn't belong to release "+u.Release.Name)
		s.DryRun.HelmFailure = plan.ForeignToHelm
	case s.Op == plan.OpRefuse:
		s.Reason = "another manager owns a field that Helm changes"
		s.DryRun.HelmFailure = plan.ConflictForHelm
	case s.Op == plan.OpBlocked:
		s.DryRun.HelmFailure = plan.ImmutableForHelm
	}
	return nil
}

// complete plans no handovers. Helm has only one guard for its deletions.
func (u *HelmUpgrade) complete(ctx context.Context, d *Draft) error {
	if err := deferDryRuns(ctx, d); err != nil {
		return err
	}
	d.Plan.IsOfHelm = true
	for _, s := range d.subjects {
		s.Past.Missing = s.Op == plan.OpCreate && s.recorded && s.Past.JobEnd == "" && !u.HasLaterRevisions
		s.Handover = plan.Handover{}
	}
	listManifests(d)
	planDeletions(d, []prune.Filter{prune.Unread{}, prune.UnservedKind{Asked: true}, keptByHelm{u.KeepMarks}}, nil)
	maskSettings(ctx, d)
	d.Plan.GuardedDeletions = findGuardedDeletions(ctx, d)
	checkDeletions(ctx, d)
	return nil
}

// findGuardedDeletions passes a copy of the plan through the gate, as an apply without further flags would. It returns
// the deletions that the gate refuses.
func findGuardedDeletions(ctx context.Context, d *Draft) (guarded []object.Ref) {
	isDeletion := func(o *plan.Object) bool { return o.Op == plan.OpDelete }
	if !slices.ContainsFunc(d.Plan.Objects, isDeletion) {
		return nil
	}
	ours := plan.Plan{Actor: d.Plan.Actor, Manifests: slices.Clone(d.Plan.Manifests)}
	for _, o := range d.Plan.Objects {
		ours.Objects = append(ours.Objects, new(*o))
	}
	deletions := slice.Filter(ours.Objects, isDeletion)
	gate := d.NewGate()
	gate.Policy = ManifestRules().Gate
	gate.Check(ctx, &ours)
	for _, o := range deletions {
		if o.Op == plan.OpRefuse {
			guarded = append(guarded, o.Ref)
		}
	}
	return guarded
}

// keptByHelm keeps the objects that have Helm's annotation when Helm wants to delete them.
type keptByHelm struct{ afterHooks map[object.Ref]bool }

func (keptByHelm) Name() string { return "resource-policy" }

func (f keptByHelm) Keep(c prune.Candidate) *prune.Kept {
	isMarked, isHook := f.afterHooks[c.Ref]
	if !isHook {
		isMarked = helm.HasKeepMark(c.Live)
	}
	if !isMarked {
		return nil
	}
	return &prune.Kept{Filter: f.Name(), Reason: "Helm keeps it because of " + helm.ResourcePolicyAnnotation}
}
