package obstacle

import (
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// isNamed explains why a finding stops a run that would pass by default.
const isNamed = "--fail-on refuses this."

func findInFindings(p *plan.Review) plan.Obstacles {
	findings := slices.Concat(p.Findings.Effects(), p.Findings.Remarks())
	found := listStopping(report.MaskFindings(p.Plan, slice.Filter(findings, newStopTest(p.FailOn))), p.FailOn)
	return checkEdits(p.FailOn, report.ListEdits(p.Plan), found)
}

// newStopTest returns the test whether a finding stops a run.
func newStopTest(failOn failon.List) func(plan.Finding) bool {
	return func(f plan.Finding) bool {
		isAccepted := f.Accepted || failOn.HasException(f.FailOnValue())
		return !isAccepted && (isRefusedByName(f, failOn) || stopsByDefault(f, failOn))
	}
}

// isRefusedByName reports whether --fail-on names a finding. A failed check may hide a warning.
func isRefusedByName(f plan.Finding, failOn failon.List) bool {
	mayWarn := f.Severity == plan.SeverityWarning ||
		(f.HasFailed && f.Type != failon.StaleConfigEffect && f.Type != failon.NewObjectEffect)
	return !f.IsOptional && (failOn.Has(f.FailOnValue()) || (mayWarn && failOn.Has(failon.Warning)))
}

// stopsByDefault reports whether a default check stops on a finding. It never stops on a check that couldn't run.
func stopsByDefault(f plan.Finding, failOn failon.List) bool {
	stop := failOn.FindDefault(f.FailOnValue())
	if f.Severity == plan.SeverityNotChecked {
		return false
	}
	stopsOnWarning := stop == failon.StopOnWarning || (stop == failon.StopOnDanger && f.IsDanger)
	return stop == failon.StopOnNote || (stopsOnWarning && f.Severity == plan.SeverityWarning)
}

// listStopping returns an obstacle for each masked finding that stops a run. Warnings come first.
func listStopping(findings plan.Findings, failOn failon.List) (found plan.Obstacles) {
	findings = slice.Filter(findings, newStopTest(failOn))
	isWarning := func(f plan.Finding) bool { return f.Severity == plan.SeverityWarning }
	for _, f := range slices.Concat(slice.Filter(findings, isWarning), slice.Reject(findings, isWarning)) {
		found = append(found, describeFinding(f, isRefusedByName(f, failOn)))
	}
	return found
}

func describeFinding(f plan.Finding, hasName bool) plan.Obstacle {
	o := newCheckObstacle(f.FailOnValue(), fmt.Sprintf("%s (%s)", f.Message, f.FailOnValue()))
	o.Manifests = f.ListManifests()
	if f.Object != (plan.EffectObject{}) {
		o.Objects = append([]plan.EffectObject{f.Object}, f.OtherObjects...)
	}
	switch {
	case f.HasFailed:
		o.Message = f.Message
		o.Remedy = fmt.Sprintf("--fail-on needs the check %s, which a failed request prevented: run the command again", f.Type)
		o.Flags = nil
	case !failon.CanAccept(o.Check):
		o.Remedy = "--fail-on warning refuses this, and has no exception for it"
		o.Flags = nil
	case !hasName:
		o.Type = plan.ObstacleWarning
		o.Remedy = ""
	}
	return o
}

func newCheckObstacle(check, message string) plan.Obstacle {
	return plan.Obstacle{
		Type:    plan.ObstacleFailOn,
		Check:   check,
		Message: message,
		Remedy:  isNamed,
		Flags:   []plan.Remedy{plan.AcceptChecks(check)},
	}
}

// checkEdits appends the obstacles of the changes that people have made in the cluster.
func checkEdits(failOn failon.List, edits report.Edits, found plan.Obstacles) plan.Obstacles {
	if len(edits.Overwritten) > 0 && failOn.IsEnforced(failon.Drift) {
		o := newCheckObstacle(failon.Drift, fmt.Sprintf(
			"the plan overwrites changes made in the cluster to %s (drift): to keep them, copy them into the files",
			wording.List(edits.Overwritten, maxNames)))
		found = slice.Reject(found, func(warning plan.Obstacle) bool { return warning.Check == failon.Drift }) // o has its objects
		o.Manifests = edits.ManifestsWithOverwritten
		for _, ref := range edits.Overwritten {
			o.Objects = append(o.Objects, plan.EffectObject(ref))
		}
		found = append(found, o)
	}
	if edits.Added > 0 && failOn.IsEnforced(failon.Added) {
		o := newCheckObstacle(failon.Added, fmt.Sprintf(
			"the cluster keeps %s added by hand (added): copy each one into the files, or remove it",
			wording.Count(edits.Added, "field")))
		o.Manifests = edits.ManifestsWithAdded
		found = append(found, o)
	}
	return found
}
