package planner

import (
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Remark adds findings to the plan.
func Remark(findings ...plan.Finding) func(*Draft) {
	return func(d *Draft) { d.Plan.Remarks.Add(findings...) }
}

// SetOp changes the operation of an object.
func SetOp(o *plan.Object, op plan.Op, reason string) func(*Draft) {
	return func(*Draft) { o.SetOp(op, reason) }
}

// Note adds a remark that the views show with an object.
func Note(o *plan.Object, f plan.Finding) func(*Draft) { return func(*Draft) { o.AddFinding(f) } }

// Recreate replaces an object, whether it differs or not.
func Recreate(o *plan.Object) func(*Draft) {
	return func(*Draft) {
		o.SetOp(plan.OpReplace, "")
		o.Request.Status = nil
	}
}

// TakeOut removes objects from the plan. The run neither writes nor records them.
func TakeOut(objects ...*plan.Object) func(*Draft) {
	return func(d *Draft) { d.Plan.Objects = slice.Reject(d.Plan.Objects, sets.New(objects...).Has) }
}

// SetStrategy changes how the run deletes an object, or waits for it.
func SetStrategy(o *plan.Object, s rules.Strategy) func(*Draft) {
	return func(*Draft) { o.Strategy = s }
}

// SkipWait makes the run go on without waiting for an object.
func SkipWait(o *plan.Object) func(*Draft) { return func(*Draft) { o.Strategy.NoWait = true } }

// SetLoss says what goes with an object.
func SetLoss(o *plan.Object, loss plan.Loss) func(*Draft) { return func(*Draft) { o.Loss = loss } }

// DropNotes removes the remarks of one type from an object.
func DropNotes(o *plan.Object, findingType string) func(*Draft) {
	return func(*Draft) {
		o.Findings = slice.Reject(o.Findings, func(f plan.Finding) bool { return f.Type == findingType })
	}
}

// SetLeftover replaces the list of the objects that stay although they have left the files.
func SetLeftover(all []plan.Leftover) func(*Draft) { return func(d *Draft) { d.Plan.Leftover = all } }

// Repair gives the reason to write the record of a manifest, in place of any other.
func Repair(manifest, reason string) func(*Draft) {
	return func(d *Draft) {
		for i, m := range d.Plan.Manifests {
			if m.Name == manifest {
				d.Plan.Manifests[i].Repair = plan.Repair{Reason: reason}
			}
		}
	}
}

// SuggestRepair is Repair for a record that has no reason yet.
func SuggestRepair(manifest, reason string) func(*Draft) {
	return func(d *Draft) {
		if m := d.manifest(manifest); !m.Repair.IsNeeded() {
			m.Repair.Reason = reason
		}
	}
}

// LeaveJob gives the record a new entry for a Job that the run doesn't write.
func LeaveJob(e state.Entry) func(*Draft) {
	return func(d *Draft) {
		m := d.manifest(e.Key.Manifest)
		m.LeftJobs = append(m.LeftJobs, e)
	}
}

// DescribeDeletedJob sets the fields of plan.Past for the deletion of a Job.
func DescribeDeletedJob(o *plan.Object, earlier *state.Entry, isUnstarted bool) func(*Draft) {
	return func(*Draft) {
		o.Past.Earlier = earlier
		o.Past.IsUnstarted = isUnstarted
	}
}

// FollowHook makes the run plan an object again after the hook that replaces it.
func FollowHook(o *plan.Object) func(*Draft) { return func(*Draft) { o.Hook.Precedes = true } }

// HookWork has additions to the fields of plan.Plan for hooks.
type HookWork struct {
	Diffs, Deletions, Updates []*plan.Object
	Spared                    []object.Ref
	Findings                  plan.Findings
}

// AddHookWork adds the work of hooks to the plan.
func AddHookWork(w HookWork) func(*Draft) {
	return func(d *Draft) {
		p := d.Plan
		p.Hooks = append(p.Hooks, w.Diffs...)
		p.HookDeletions = append(p.HookDeletions, w.Deletions...)
		p.HookUpdates = append(p.HookUpdates, w.Updates...)
		p.SparedHooks = append(p.SparedHooks, w.Spared...)
		p.Remarks.Add(w.Findings...)
	}
}

// Hide masks further values in all views of the plan. secrets may be nil.
func Hide(secrets *mask.Secrets) func(*Draft) { return func(d *Draft) { d.Plan.Hide(secrets) } }
