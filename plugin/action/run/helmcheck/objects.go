package helmcheck

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// CheckObjects reports the objects that Helm can't write. mayBeDeleted reports whether a hook may remove the live
// object first. Some charts get past an immutable field in this way.
func CheckObjects(objects []*plan.Object, mayBeDeleted func(*plan.Object) bool) (failures []Failure) {
	for _, o := range objects {
		f := Failure{Object: o.Ref}
		switch o.DryRun.HelmFailure {
		case plan.ForeignToHelm:
			f.Cause = "an object of another owner has that name"
			f.Remedy = "Give the chart's object another name"
			f.FlagRemedy = "If the release is meant to own the existing one, pass --take-ownership to Helm"
		case plan.ConflictForHelm:
			f.Cause = "a field conflicts with another manager"
			f.FlagRemedy = "If Helm gets --force-conflicts, pass that flag here too"
		case plan.ImmutableForHelm:
			f.Cause = "the server refuses to change an immutable field"
		default:
			continue
		}
		if o.DryRun.HelmFailure != plan.ForeignToHelm && mayBeDeleted(o) { // Helm checks the owners before its hooks
			f.Unless = "unless a hook deletes the object first"
		}
		failures = append(failures, f)
	}
	return failures
}

// NoteUnverified returns one finding for the updates that had no dry run, or none.
func NoteUnverified(objects []*plan.Object) plan.Findings {
	var refs []object.Ref
	for _, o := range objects {
		if o.Op == plan.OpUpdate && o.DryRun.Unverified != "" {
			refs = append(refs, o.Ref)
		}
	}
	if len(refs) == 0 {
		return nil
	}
	names := wording.List(listBriefly(refs), maxNames)
	return plan.Findings{plan.NotChecked(failon.TypeHelmFailure, "not checked: whether Helm fails at an immutable field of %s", names).About(refs...)}
}
