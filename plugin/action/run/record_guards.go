package run

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/targeting"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

const takesFrozenObject = "the run takes an object from another manifest"

// findFreezes returns the marks of "state lock" on the selected manifests, and on those that lose an object.
func (compared *objectPlan) findFreezes(ctx context.Context) plan.Obstacles {
	set := compared.set
	var selected []*state.Record
	for _, name := range slices.Sorted(maps.Keys(set.records)) {
		if !set.findInput(name).Unselected {
			selected = append(selected, set.records[name])
		}
	}
	return slices.Concat(set.conn.findFreeze(ctx, selected, ""), set.conn.findFreeze(ctx, compared.formerOwners, takesFrozenObject+": "))
}

// findBusyLocks names the runs that hold the locks of some manifests now.
func (compared *objectPlan) findBusyLocks(ctx context.Context, manifests []plan.Manifest) (found plan.Obstacles) {
	isBusy := cluster.Map(manifests, func(m plan.Manifest) bool {
		return m.Record != nil && compared.conn.store.IsRunning(ctx, m.Record.Address())
	})
	for i, m := range manifests {
		if isBusy[i] {
			text := fmt.Sprintf("another run holds the lock of manifest %s now. --lock-timeout waits for it", m.Record.Address())
			compared.review.Findings.Add(plan.Caution(plan.TypeLock, "%s", text).In(m.Name))
			found = append(found, plan.Obstacle{Type: plan.ObstacleBusyLock, Manifests: []string{m.Name}, Message: text})
		}
	}
	return found
}

// readFormerOwners returns the records outside a plan that lose an object to it.
func (set *manifestSet) readFormerOwners(ctx context.Context, p *plan.Plan) ([]*state.Record, error) {
	var owners []*state.Record
	for _, in := range set.manifests {
		isTaken := func(o *plan.Object) bool { return set.isMovedOut(in, o) }
		if in.Unselected && in.Record != nil && slices.ContainsFunc(p.Objects, isTaken) {
			owners = append(owners, in.Record)
		}
	}
	for _, o := range p.Objects {
		for _, at := range o.Ownership.TakenFrom {
			if slices.ContainsFunc(owners, func(rec *state.Record) bool { return rec.Address() == at }) {
				continue
			}
			rec, err := set.conn.store.Read(ctx, at)
			if err != nil {
				return nil, fmt.Errorf("%s: check whether manifest %s is locked: %w", o.Ref, at, err)
			}
			owners = append(owners, rec)
		}
	}
	return owners, nil
}

// isMovedOut reports whether a write takes an object from another manifest of the files. An unchanged object that
// both have in their files is only shared.
func (set *manifestSet) isMovedOut(former planner.Input, o *plan.Object) bool {
	if !o.Op.Writes() {
		return false
	}
	theirs, _ := former.Record.Find(o.Ref)
	own, _ := cmp.Or(set.records[o.Manifest], &state.Record{}).Find(o.Ref)
	if theirs.ContentHash == "" || own.ContentHash != "" {
		return false
	}
	isInFiles := slices.ContainsFunc(former.Objects, func(kept object.Object) bool { return kept.Ref() == o.Ref })
	return !isInFiles || theirs.ContentHash != o.ContentHash
}

// findFreeze returns an obstacle if a record has a mark. Its remedy names all manifests that have the first mark.
func (conn *connection) findFreeze(ctx context.Context, written []*state.Record, prefix string) plan.Obstacles {
	var first *state.Record
	var locked []targeting.Target
	for _, rec := range written {
		if rec.Freeze == nil {
			continue
		}
		first = cmp.Or(first, rec)
		if rec.Freeze.IsSame(first.Freeze) {
			locked = append(locked, conn.lookup.Describe(ctx, rec.Address()))
		}
	}
	if first == nil {
		return nil
	}
	remedy := "To allow deployments again, run: " + strings.Join(targeting.JoinCommands(locked, "state unlock"), "\nand: ")
	return plan.Obstacles{{Type: plan.ObstacleFreeze, Message: prefix + describeFreeze(first), Remedy: remedy}}
}

// warnAboutFreezes is for the runs that a mark doesn't stop, such as a dry run and a rollback.
func warnAboutFreezes(current *plan.Plan, formerOwners []*state.Record) (findings plan.Findings) {
	for _, m := range current.Manifests {
		if m.Record != nil && m.Record.Freeze != nil {
			findings.Add(plan.Caution(plan.TypeLock, "%s", describeFreeze(m.Record)).In(m.Name))
		}
	}
	for _, rec := range formerOwners {
		if rec.Freeze != nil {
			findings.Add(plan.Caution(plan.TypeLock, "%s: %s", takesFrozenObject, describeFreeze(rec)))
		}
	}
	return findings
}

func describeFreeze(rec *state.Record) string {
	return fmt.Sprintf("manifest %s is %s", rec.Address(), rec.Freeze)
}

// checkRecordNamespace refuses a second record for a manifest, and objects that a record in its namespace must not list.
func (conn *connection) checkRecordNamespace(ctx context.Context, inputs []planner.Input) error {
	for _, in := range inputs {
		if in.Record != nil && !in.Unselected && !in.Record.Exists {
			conn.lookup.ListElsewhereAhead(ctx, findFirstNamespace(in.Objects))
		}
	}
	for _, in := range inputs {
		if in.Record == nil || in.Unselected || (in.Record.Exists && conn.store.RecordNamespace == "") {
			continue
		}
		refs := slices.Clone(in.Hooks)
		for _, o := range in.Objects {
			refs = append(refs, o.Ref())
		}
		for _, f := range in.Former {
			refs = append(refs, f.Entry.Key.Ref())
		}
		if err := conn.lookup.RefuseIfElsewhere(ctx, in.Record, findFirstNamespace(in.Objects)); err != nil {
			return err
		}
		if err := conn.lookup.CheckMayCreate(in.Record); err != nil {
			return err
		}
		if err := conn.store.CheckInside(ctx, refs...); err != nil {
			return fmt.Errorf("manifest %s: %w", in.Manifest, err)
		}
	}
	return nil
}

// findFirstNamespace returns "" if all objects are cluster-scoped.
func findFirstNamespace(objects []object.Object) string {
	for _, o := range objects {
		if o.Namespace() != "" {
			return o.Namespace()
		}
	}
	return ""
}
