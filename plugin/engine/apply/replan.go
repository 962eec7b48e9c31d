package apply

import (
	"errors"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
)

// isOutdated reports whether an error means that the live object isn't the one that the plan saw:
// it was changed, deleted, recreated or created since.
func (a attempt) isOutdated(o *plan.Object, err error) bool {
	switch {
	case isQuotaConflict(err):
		return false
	case isFieldConflict(err):
		// The plan saw no conflict, so the other manager wrote its field since.
		return a.mustCreate(o) || a.exec.Planner != nil
	case apierrors.IsConflict(err), apierrors.IsAlreadyExists(err):
		return true
	default:
		return !a.mustCreate(o) && isObjectMissing(err, o)
	}
}

// isObjectMissing reports whether the object is missing, and not its namespace or kind.
func isObjectMissing(err error, o *plan.Object) bool {
	if !apierrors.IsNotFound(err) || isUnserved(err) {
		return false
	}
	details := serverStatus(err).Details
	return details == nil || (details.Name == o.Ref.Name && details.Kind != "namespaces")
}

// replan plans an object again that another user or a controller has changed. It returns true,
// with rep filled in, if the attempt is over.
func (a attempt) replan(rep *attemptReport, conflictErr error) bool {
	if a.stopping.Load() {
		rep.done = doneStopped
		return true
	}
	if a.exec.Planner == nil || a.step == stepCreate {
		rep.done = doneFailed
		rep.err = conflictErr
		rep.reason = "changed since the diff: " + a.texts.describeError(rep.planned, conflictErr)
		return true
	}
	next, err := a.exec.Planner.Replan(a.requests, rep.planned)
	if errors.Is(err, errStopped) {
		rep.done = doneStopped
		return true
	}
	if err != nil {
		rep.done = doneFailed
		rep.err = fmt.Errorf("changed since the diff, and planning it again failed: %w", err)
		return true
	}
	return a.acceptReplanned(rep, next)
}

// acceptReplanned decides whether the new plan of an object may be applied. Only a change that the user has
// seen is applied, unless --replan allows others. A newly planned replacement is never applied. It
// returns true, with rep filled in, if the attempt is over.
func (a attempt) acceptReplanned(rep *attemptReport, next *plan.Object) bool {
	before := rep.planned
	switch {
	case next.Op == plan.OpNone && next.Live != nil && (a.mayBeWritten || rep.mayBeWritten):
		*rep = a.finishWrite(*rep, &unstructured.Unstructured{Object: next.Live})
		return true
	case next.Op == plan.OpNone:
		rep.planned = next
		rep.done = doneUnchanged
		rep.notes = append(rep.notes, "another user or a controller made the same change in the meantime")
		return true
	case plan.SameChange(before, next), before.Request.Patch != nil && next.Op == plan.OpAdopt:
		// If a patch's response was lost, the content is written and only the ownership is missing.
		rep.planned = next
		return false
	case (before.Op == plan.OpCreate || before.Op == plan.OpNone) && next.Op == plan.OpAdopt && next.Request.Patch == nil:
		rep.planned = next // another manifest has created or recorded it with the same content
		return false
	case before.Op == plan.OpCreate && before.Strategy.Create != rules.CreateUsual && mayReplan(next.Op):
		rep.planned = next
		rep.notes = append(rep.notes, "another user or a controller created the object in the meantime; it is updated according to its create strategy")
		return false
	case a.exec.Policy.Replan && mayReplan(next.Op):
		rep.planned = next
		// The user hasn't seen this change.
		rep.warnings = append(rep.warnings, "changed since the diff and planned again: "+describeReplanned(before, next))
		return false
	default:
		rep.done = doneFailed
		rep.reason = "changed since the diff: " + describeReplanned(before, next)
		if next.Op == plan.OpRefuse || next.Op == plan.OpBlocked {
			rep.done = doneRefused
		}
		return true
	}
}

// followHook plans an object again that a hook has replaced or deleted. The plan has announced this,
// and the desired object is the same, so any operation is accepted.
func (a attempt) followHook() attemptReport {
	asPlanned := *a.planned
	asPlanned.Hook.Precedes = false
	next := &asPlanned
	var err error
	if next.MappingKnown { // otherwise the plan creates it, which also works after a hook
		next, err = a.exec.Planner.Replan(a.requests, a.planned)
	}
	if err != nil {
		return a.reportFailure(attemptReport{planned: a.planned, step: a.step}, err)
	}
	return attemptReport{done: donePlanned, planned: next, step: firstStep(next.Op)}
}

func mayReplan(op plan.Op) bool {
	return op == plan.OpCreate || op == plan.OpUpdate || op == plan.OpAdopt
}

// describeReplanned describes how the new plan differs, without values.
func describeReplanned(before, after *plan.Object) string {
	switch {
	case before.Op == plan.OpCreate:
		return strings.TrimSuffix("the object already exists: "+after.Reason, ": ")
	case after.Op == plan.OpCreate:
		return "the object was deleted"
	case after.Op != before.Op && after.Reason != "":
		return fmt.Sprintf("it would now be %s (%s)", opWord(after.Op), after.Reason)
	case after.Op == plan.OpRefuse:
		return "it would now be refused" + plan.ListConflicts(after.Differences)
	case after.Op != before.Op:
		return fmt.Sprintf("it would now be %s", opWord(after.Op))
	default:
		return "the new diff doesn't match the diff that was shown"
	}
}

func opWord(op plan.Op) string {
	switch op {
	case plan.OpCreate:
		return "created"
	case plan.OpUpdate:
		return "updated"
	case plan.OpAdopt:
		return "adopted"
	case plan.OpReplace:
		return "replaced"
	case plan.OpDelete:
		return "deleted"
	case plan.OpRefuse:
		return "refused"
	case plan.OpBlocked:
		return "blocked"
	default:
		return "left alone"
	}
}
