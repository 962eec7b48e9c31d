package planner

import (
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/apierror"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/check"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// planNew plans an object that doesn't exist.
func planNew(ctx context.Context, s *subject) error {
	readSchema(ctx, s, false)
	desired, status := buildRequest(s)
	s.SetOp(plan.OpCreate, "")
	s.Request.Status = status
	mustExist := s.entry.UID != "" && s.entry.ContentHash != "" && s.Past.JobEnd == ""
	s.Past.Missing = mustExist && s.lastRun().Result != state.ResultRunning // a killed run may have deleted it
	n := s.Strategy.ReplicasOnCreation
	if n != nil {
		s.Request.Send = fields.Set(s.Request.Send, replicasPath(), *n)
	}
	s.comparison = &comparison{desired: desired}
	if err := follow(ctx, s, slices.Concat(s.planner.RuleList.create, s.planner.RuleList.rewrite)); err != nil {
		return err
	}
	desired = s.comparison.desired
	s.Diff.After = desired
	if n != nil {
		s.Diff.After = fields.Set(desired, replicasPath(), *n)
	}
	if err := checkNew(ctx, s, desired); err != nil {
		return err
	}
	if s.previous.live != nil && s.Op == plan.OpCreate {
		diffPreviousVersion(ctx, s, desired)
	}
	return nil
}

// checkNew compares the fields of a new object with the schema of its kind. The server is asked if
// DryRunCreates is set, or if the schema alone can't decide. An object with a fault fails with a
// *plan.InvalidError.
func checkNew(ctx context.Context, s *subject, desired map[string]any) error {
	faults := findFaults(s)
	noDryRun := whyNoDryRun(s)
	switch {
	case len(faults) > 0 && (noDryRun != "" || faults[0].Certain):
		s.Fail(newSchemaError(s, faults))
		return nil
	case s.whyDeferred != "":
		s.DryRun.Unverified = s.whyDeferred
		return nil
	case noDryRun != "" && s.planner.DryRunCreates:
		s.DryRun.Unverified = noDryRun
		s.DryRun.AwaitsParent = true
		return nil
	case noDryRun != "" || (!s.planner.DryRunCreates && len(faults) == 0):
		return nil
	}
	s.hasTriedCreation = true
	result, err := s.planner.RuleList.procedure.dryRunCreate(ctx, s, s.Request.Send)
	switch {
	case isInterrupted(err):
		return err
	case err != nil:
		handleRefusedCreate(s, faults, err)
	default:
		s.Diff.Requested = s.Diff.After
		_, s.Diff.After = compare.Sides(nil, compare.Normalize(result.Object), desired, nil, s.schema, true)
	}
	return nil
}

// dryRunUnchecked asks the server about a new object, unless an earlier step has done so.
func dryRunUnchecked(ctx context.Context, s *subject) error {
	isUnchecked := s.Op == plan.OpCreate && !s.hasTriedCreation && s.DryRun.Unverified == ""
	if !isUnchecked || whyNoDryRun(s) != "" {
		return nil
	}
	s.hasTriedCreation = true
	_, err := s.planner.RuleList.procedure.dryRunCreate(ctx, s, s.Request.Send)
	if isInterrupted(err) {
		return err
	}
	if err != nil {
		handleRefusedCreate(s, nil, err)
	}
	return nil
}

// whyNoDryRun returns the reason why the server can't be asked about a new object yet, or "".
func whyNoDryRun(s *subject) string {
	switch {
	case !s.MappingKnown:
		return "its CustomResourceDefinition is created by the same run"
	case s.newNamespace:
		return "the namespace doesn't exist yet, so only the schema is checked"
	default:
		return ""
	}
}

// handleRefusedCreate handles the server's refusal of a new object. faults are the uncertain faults
// from the schema check.
func handleRefusedCreate(s *subject, faults []check.Fault, err error) {
	unanswered := whyUnanswered(s, err)
	if unanswered == "" {
		s.refusalErr = err
	}
	switch {
	case unanswered != "" && len(faults) > 0:
		s.Fail(newSchemaError(s, faults))
	case unanswered != "":
		s.DryRun.Unverified = unanswered
	case s.definition != nil && (apierrors.IsInvalid(err) || apierrors.IsBadRequest(err)):
		s.DryRun.Unverified = "the server refuses it, but this run also applies its CustomResourceDefinition: " + quoteServer(s, apierror.Message(err))
	case apierror.IsCurable(err): // a hook or a controller may create the missing object
		s.DryRun.Unverified = "the server refuses it for now, but may accept it after other objects are applied: " + quoteServer(s, apierror.Message(err))
	case apierror.IsTimeout(err):
		s.failAfterTimeout(err)
	default:
		s.Fail(newCreateError(s, err))
	}
}

// isRemovedByTTL reports whether a recorded Job has ended, and only stays until Kubernetes has deleted its Pods.
func isRemovedByTTL(s *subject, live *unstructured.Unstructured) bool {
	awaitsOnlyPods := slices.Equal(live.GetFinalizers(), []string{metav1.FinalizerDeleteDependents})
	isOwn := s.entry.UID == string(live.GetUID())
	return isOwn && live.GetDeletionTimestamp() != nil && awaitsOnlyPods && readiness.ReadJobEnd(live.Object) != ""
}

// planAfterRemoval plans a new Job as a replacement, so that the run first waits for the end of the deletion.
func planAfterRemoval(ctx context.Context, s *subject) error {
	s.whyDeferred = "the earlier Job still has its name"
	err := planNew(ctx, s)
	if s.Op == plan.OpCreate {
		s.SetOp(plan.OpReplace, "the earlier Job has ended, and is being deleted")
		s.Past.Missing = false
		s.Strategy.Propagation = metav1.DeletePropagationForeground
	}
	return err
}
