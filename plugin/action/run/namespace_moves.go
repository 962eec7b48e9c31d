package run

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records/edit"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// confineToTargets keeps a run with files away from other environments, and from another installation in
// its own record.
func confineToTargets(ctx context.Context, f *filesInput, policy *planner.Policy) (err error) {
	policy.Preview, err = f.setup.lookup.FindPreviewBounds(ctx)
	if err != nil {
		return err
	}
	if !policy.Prune || policy.ChangeNamespace {
		return nil
	}
	for i, in := range f.planIn.manifests {
		t := f.setup.targets[in.Manifest]
		if in.Record == nil || in.Unselected {
			continue
		}
		followsTypedNamespace := t.TypedNamespace != "" && f.built[in.Manifest].FollowsNamespace
		if !followsTypedNamespace || !leavesNamespace(in) {
			continue
		}
		f.planIn.manifests[i].OnlyNamespace, err = f.setup.lookup.FindOnlyNamespace(ctx, t, in.Record)
		if err != nil {
			return err
		}
	}
	return nil
}

// leavesNamespace reports whether a record has a namespace in which the files have no object.
func leavesNamespace(in planner.Input) bool {
	return !object.CollectNamespaces(in.Objects).HasAll(in.Record.Namespaces()...)
}

// namespaceToRecord returns the default namespace to store in the record. It returns "" to keep the
// recorded namespace while objects remain there. If -n was mistyped, the next run without -n then
// finds these objects again.
func (base *basePlan) namespaceToRecord(m plan.Manifest) string {
	from := base.setup.targets[m.Name].FormerNamespace
	left := slices.ContainsFunc(base.Plan.Leftover, func(l plan.Leftover) bool {
		return l.Manifest == m.Name && l.Namespace == from
	})
	if from != "" && from != m.DefaultNamespace && (left || base.Plan.Partial(m.Name)) {
		return ""
	}
	return m.DefaultNamespace
}

// renameMovedInstallations names each further installation after the namespace that it has moved to.
func (base *basePlan) renameMovedInstallations(ctx context.Context) error {
	for _, m := range base.Plan.Manifests {
		t := base.setup.targets[m.Name]
		hasMoved := t.IsFurtherInstallation() &&
			t.Qualifier == t.FormerNamespace &&
			base.namespaceToRecord(m) == t.Namespace
		isInNamespace := func(at state.Address) bool { return at.Qualifier == t.Namespace }
		if !hasMoved || slices.ContainsFunc(m.Record.Siblings, isInNamespace) {
			continue
		}
		if err := edit.RenameTo(ctx, base.setup.lookup, m.Record.Address(), m.Record.Manifest, t.Namespace); err != nil {
			return err
		}
	}
	return nil
}
