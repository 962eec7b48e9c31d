package run

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/target"
)

// checkFrozen refuses a run that would write a selected manifest with the mark of "state lock". It names all
// manifests that have the first mark.
func (ws *workspace) checkFrozen(ctx context.Context) error {
	var first *state.Record
	var locked []target.Target
	for _, name := range slices.Sorted(maps.Keys(ws.records)) {
		rec := ws.records[name]
		if rec.Freeze == nil || ws.findInput(name).Unselected {
			continue
		}
		first = cmp.Or(first, rec)
		if rec.Freeze.IsSame(first.Freeze) {
			locked = append(locked, ws.lookup.Describe(ctx, rec.Address()))
		}
	}
	if first == nil {
		return nil
	}
	return host.Refuse("%s\nnothing was written. To allow deployments again, run: %s",
		describeFreeze(first), strings.Join(target.JoinCommands(locked, "state unlock"), "\nand: "))
}

// warnAboutFreezes is for the runs that a mark doesn't stop, such as a dry run and a rollback.
func warnAboutFreezes(current *plan.Plan) {
	for _, m := range current.Manifests {
		if m.Record != nil && m.Record.Freeze != nil {
			current.Findings.Add(plan.Caution(plan.TypeLock, "%s", describeFreeze(m.Record)).In(m.Name))
		}
	}
}

func describeFreeze(rec *state.Record) string {
	return fmt.Sprintf("manifest %s is %s", rec.Address(), rec.Freeze)
}

// checkHome refuses a second record for a manifest, and objects that a record in its namespace must not list.
func (ws *workspace) checkHome(ctx context.Context, inputs []planner.Input) error {
	for _, in := range inputs {
		if in.Record == nil || in.Unselected || (in.Record.Exists && ws.store.Home == "") {
			continue
		}
		refs := slices.Clone(in.Hooks)
		namespace := ""
		for _, o := range in.Objects {
			refs = append(refs, o.Ref())
			namespace = cmp.Or(namespace, o.Namespace())
		}
		for _, f := range in.Former {
			refs = append(refs, f.Entry.Key.Ref())
		}
		if err := ws.lookup.RefuseIfElsewhere(ctx, in.Record, namespace); err != nil {
			return err
		}
		if err := ws.store.CheckInside(ctx, refs...); err != nil {
			return fmt.Errorf("manifest %s: %w", in.Manifest, err)
		}
	}
	return nil
}
