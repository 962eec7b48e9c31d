package run

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/obstacle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// describeRollback adds the result of a rollback to the failure of the run. The exit code stays that of the failure,
// unless the rollback has failed too.
func describeRollback(runErr, err error, start *rollback.Start) error {
	isComplete := len(start.Lost) == 0
	summary := "all changes of the run were rolled back"
	if start.KeepsChanges() {
		summary = "the other changes of the run were rolled back"
	}
	if actions := start.ListActions(); len(actions) > 0 {
		runErr = fmt.Errorf("%w\nthese hooks and Jobs have run, and --atomic can't undo their work: %s", runErr, wording.List(actions, maxRefusals))
		summary = "the other changes of the run were rolled back"
	}
	_, isOnlyUnready := errors.AsType[*unreadyError](err)
	switch {
	case isOnlyUnready && isComplete:
		return failWith("%w\n%s: %w", runErr, summary, err)
	case err != nil:
		return failWith("%w\nthe run could not be rolled back completely: %w", runErr, err)
	case !isComplete:
		return failWith("%w\nthe run could not be rolled back completely: see above", runErr)
	}
	return fmt.Errorf("%w\n%s", runErr, summary)
}

// failWith returns an error that ends the command as failed, even if it wraps a refusal.
func failWith(format string, args ...any) error {
	return &host.Error{Ending: host.Failed, Err: fmt.Errorf(format, args...)}
}

// listKept returns the objects that a guard has kept from deletion.
func listKept(outcome apply.Result) (kept []rollback.IrreversibleChange) {
	for _, o := range outcome.Objects {
		if o.Outcome == apply.OutcomeKept {
			kept = append(kept, rollback.IrreversibleChange{Ref: o.Ref, Reason: o.Reason})
		}
	}
	return kept
}

// judgeUndo returns the result for the records. isProven says that a new comparison has found no difference.
func judgeUndo(outcome apply.Result, isProven bool) string {
	hasWrittenAll := outcome.Verdict == apply.VerdictDone || len(listOnlyUnready(outcome)) > 0
	if isProven && hasWrittenAll {
		return state.ResultUndone
	}
	return state.ResultFailed
}

// explainUndoFailure returns an error unless all objects of a rollback have succeeded.
func explainUndoFailure(p *plan.Plan, outcome apply.Result) error {
	refused := slice.Filter(obstacle.Find(plan.NewReview(p), obstacle.Facts{IsPartial: true}), plan.Obstacle.IsOfObject)
	if len(refused) > 0 { // the user hasn't seen this plan
		return appendLines(cmp.Or(judgeOutcome(outcome), errors.New("some objects were refused")), refused.ListReasons(nil))
	}
	unready := listOnlyUnready(outcome)
	if len(unready) > 0 {
		return &unreadyError{objects: unready}
	}
	return judgeOutcome(outcome)
}

// unreadyError lists objects that were rolled back, but aren't ready again.
type unreadyError struct{ objects []apply.ObjectResult }

// Error names the objects and their causes.
func (e *unreadyError) Error() string {
	var names []string
	for _, o := range e.objects {
		names = append(names, o.Ref.String())
	}
	return "no longer ready: " + strings.Join(names, ", ") + listCauses(e.objects)
}

// listOnlyUnready returns the objects that didn't become ready, if a run has failed for no other reason.
func listOnlyUnready(outcome apply.Result) (unready []apply.ObjectResult) {
	if outcome.Verdict != apply.VerdictFailed {
		return nil
	}
	succeeded := []apply.Outcome{apply.OutcomeApplied, apply.OutcomeUnchanged, apply.OutcomeDeleted}
	for _, o := range outcome.Objects {
		switch {
		case o.Unready:
			unready = append(unready, o)
		case !slices.Contains(succeeded, o.Outcome):
			return nil
		}
	}
	return unready
}
