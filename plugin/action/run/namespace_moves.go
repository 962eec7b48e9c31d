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
func confineToTargets(ctx context.Context, f *builtFiles, policy planner.Policy) (err error) {
	f.preview, err = f.conn.lookup.FindPreviewBounds(ctx)
	if err != nil {
		return err
	}
	if !policy.Prune || policy.ChangeNamespace {
		return nil
	}
	for i, in := range f.set.manifests {
		t := f.conn.targets[in.Manifest]
		if in.Record == nil || in.Unselected {
			continue
		}
		followsTypedNamespace := t.TypedNamespace != "" && f.built[in.Manifest].FollowsNamespace
		if !followsTypedNamespace || !leavesNamespace(in) {
			continue
		}
		f.set.manifests[i].OnlyNamespace, err = f.conn.lookup.FindOnlyNamespace(ctx, t, in.Record)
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
func (compared *objectPlan) namespaceToRecord(m plan.Manifest) string {
	from := compared.conn.targets[m.Name].FormerNamespace
	left := slices.ContainsFunc(compared.Plan.Leftover, func(l plan.Leftover) bool {
		return l.Manifest == m.Name && l.Namespace == from
	})
	if from != "" && from != m.DefaultNamespace && (left || compared.Plan.Partial(m.Name)) {
		return ""
	}
	return m.DefaultNamespace
}

// renameMovedInstallations names each further installation after the namespace that it has moved to.
func (compared *objectPlan) renameMovedInstallations(ctx context.Context) error {
	for _, m := range compared.Plan.Manifests {
		t := compared.conn.targets[m.Name]
		hasMoved := t.IsFurtherInstallation() &&
			t.Qualifier == t.FormerNamespace &&
			compared.namespaceToRecord(m) == t.Namespace
		isInNamespace := func(at state.Address) bool { return at.Qualifier == t.Namespace }
		if !hasMoved || slices.ContainsFunc(m.Record.Siblings, isInNamespace) {
			continue
		}
		if err := edit.RenameTo(ctx, compared.conn.lookup, m.Record.Address(), m.Record.Manifest, t.Namespace); err != nil {
			return err
		}
	}
	return nil
}
