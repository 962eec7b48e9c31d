package planner

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/apierror"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/check"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// planNew plans an object that doesn't exist.
func planNew(ctx context.Context, t *target) error {
	readSchema(ctx, t, false)
	desired, status := buildRequest(t)
	t.repeats = findRepeats(t.Ref, desired)
	if len(t.repeats) > 0 {
		desired = fields.Apply(desired, removals(t.repeats))
		t.Send = fields.Apply(t.Send, removals(t.repeats))
	}
	t.SetOp(plan.OpCreate, "")
	t.Status = status
	t.Diff.After = desired
	wasApplied := t.entry.UID != "" && t.entry.ContentHash != ""
	t.Missing = wasApplied && t.lastRun().Result != state.ResultRunning // a killed run may have deleted it
	n := t.Strategy.ReplicasOnCreation
	if n != nil {
		t.Send = fields.Set(t.Send, replicasPath(), *n)
		t.Diff.After = fields.Set(desired, replicasPath(), *n)
	}
	if err := checkNew(ctx, t, desired); err != nil {
		return err
	}
	if t.previous.live != nil && t.Op == plan.OpCreate {
		diffPreviousVersion(ctx, t, desired)
	}
	return nil
}

// checkNew compares the fields of a new object with the schema of its kind. The server is asked if
// DryRunCreates is set, or if the schema alone can't decide. An object with a fault fails with a
// *plan.InvalidError.
func checkNew(ctx context.Context, t *target, desired map[string]any) error {
	faults := findFaults(t)
	noDryRun := whyNoDryRun(t)
	switch {
	case len(faults) > 0 && (noDryRun != "" || faults[0].Certain):
		t.Fail(newSchemaError(t, faults))
		return nil
	case noDryRun != "" && t.planner.DryRunCreates:
		t.Unverified = noDryRun
		return nil
	case noDryRun != "" || (!t.planner.DryRunCreates && len(faults) == 0):
		return nil
	}
	result, err := dryRunCreate(ctx, t, t.Send)
	switch {
	case isInterrupted(err):
		return err
	case err != nil:
		handleRefusedCreate(t, faults, err)
	default:
		t.Diff.Requested = t.Diff.After
		_, t.Diff.After = compare.Sides(nil, compare.Normalize(result.Object), desired, nil, t.schema, true)
	}
	return nil
}

// whyNoDryRun returns the reason why the server can't be asked about a new object yet, or "".
func whyNoDryRun(t *target) string {
	switch {
	case !t.MappingKnown:
		return "its CustomResourceDefinition is created by the same run"
	case t.newNamespace:
		return "the namespace doesn't exist yet, so only the schema is checked"
	default:
		return ""
	}
}

// handleRefusedCreate handles the server's refusal of a new object. faults are the uncertain faults
// from the schema check.
func handleRefusedCreate(t *target, faults []check.Fault, err error) {
	unanswered := whyUnanswered(t, err)
	switch {
	case unanswered != "" && len(faults) > 0:
		t.Fail(newSchemaError(t, faults))
	case unanswered != "":
		t.Unverified = unanswered
	case t.definition != nil && (apierrors.IsInvalid(err) || apierrors.IsBadRequest(err)):
		t.Unverified = "the server refuses it, but this run also applies its CustomResourceDefinition: " + quoteServer(t, apierror.Message(err))
	case apierror.IsCurable(err):
		t.Unverified = "the server refuses it for now, but may accept it after other objects are applied: " + quoteServer(t, apierror.Message(err))
	default:
		t.Fail(newCreateError(t, err))
	}
}
