package planner

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/admission"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/apierror"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// A dry run sees the cluster from before the run. If its refusal may depend on other objects of the run, the object
// is planned again without it, and waits for those objects.

// dryRunCreations asks the server about the new objects of a run that also updates others. A refusal would otherwise
// leave half a release.
func dryRunCreations(ctx context.Context, d *Draft) error {
	changesLive := func(s *subject) bool {
		return s.Live != nil && (s.Op == plan.OpUpdate || s.Op == plan.OpReplace || s.Op == plan.OpError || s.Op.IsRefusal())
	}
	if !d.planner.RuleList.ChecksCreations || !slices.ContainsFunc(d.subjects, changesLive) {
		return nil
	}
	return cluster.RunUntilError(ctx, d.planner.concurrency(), d.subjects, func(_ int, s *subject) error {
		return dryRunUnchecked(ctx, s)
	})
}

// deferDryRuns lifts the refusals that the run itself may resolve.
func deferDryRuns(ctx context.Context, d *Draft) error {
	if err := findCurrentHolders(ctx, d); err != nil {
		return err
	}
	// An object only counts as a cause after its own refusal is lifted. So the waits have no cycle.
	for again := true; again; {
		again = false
		for _, s := range d.subjects {
			if s.refusalErr == nil || s.whyDeferred != "" || s.Op == plan.OpReplace {
				continue
			}
			waits := findWaitsAfterRefusal(ctx, d, s)
			if len(waits) == 0 {
				continue
			}
			if err := deferDryRun(ctx, s, d.live[s.Ref], waits); err != nil {
				return err
			}
			again = true
		}
	}
	return nil
}

func findWaitsAfterRefusal(ctx context.Context, d *Draft, s *subject) (waits []plan.Wait) {
	if len(s.currentHolders) > 0 {
		return listWaitsForCurrentHolders(s)
	}
	refusal := admission.Refusal{Object: s.Object, Err: s.refusalErr}
	causes, err := refusal.FindCauses(ctx, slices.Concat(d.Plan.Objects, listDepartingRules(d, s)), d.Pods)
	if err != nil && len(causes) == 0 {
		remark(newSkippedCheck("whether this run changes the server of the refusing webhook: " + s.Scrub(err.Error())))(s)
	}
	for _, cause := range causes {
		wait := plan.Wait{For: cause.Ref, Until: plan.UntilWritten, Purpose: plan.ForAdmission}
		if kinds.IsWorkload(cause.Ref) && cause.Ref.GroupKind() != kinds.Pod { // it serves a webhook
			wait.Until = plan.UntilReady
		}
		if cause.Op == plan.OpDelete {
			wait.Until = plan.UntilDeleted
		}
		waits = append(waits, wait)
	}
	return waits
}

// listDepartingRules returns the admission rules that the run may delete before it writes an object. Package handover
// refuses that object if they stay.
func listDepartingRules(d *Draft, s *subject) (deletions []*plan.Object) {
	if !d.planner.RuleList.deletesGovernorsFirst() {
		return nil
	}
	for _, e := range listPruned(d, kinds.IsAdmissionRule) {
		o := newDeletion(d, e)
		o.Handover.Governed = []*plan.Object{s.Object}
		deletions = append(deletions, o)
	}
	return deletions
}

// maxCausesNamed limits the objects in the reason for a deferred dry run.
const maxCausesNamed = 3

func explainDeferral(s *subject, waits []plan.Wait) string {
	var names []string
	for _, w := range waits {
		names = append(names, w.For.Brief())
	}
	return fmt.Sprintf("the server refuses it for now, but this run first changes %s: %s",
		wording.List(names, maxCausesNamed), quoteServer(s, apierror.Message(s.refusalErr)))
}

func deferDryRun(ctx context.Context, s *subject, live *unstructured.Unstructured, waits []plan.Wait) error {
	s.whyDeferred = explainDeferral(s, waits)
	s.refusalErr = nil
	*s.Object = *s.unplanned
	if err := planObject(ctx, s, live); err != nil {
		return err
	}
	if s.Op.Writes() {
		s.Handover.Waits = waits
	}
	return nil
}
