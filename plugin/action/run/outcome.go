package run

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/hooks"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// judgeOutcome returns an error unless all objects have succeeded.
func judgeOutcome(result apply.Result) error {
	left := wording.Count(len(result.Left), "object")
	switch result.Verdict {
	case apply.VerdictDone:
		return nil
	case apply.VerdictRefused:
		summary, refused := listObjects(result, apply.OutcomeRefused, apply.OutcomeSkipped)
		err := host.Refuse("%w", &host.RepeatError{
			Err:   errors.New(summary + listCauses(refused)),
			Cause: summary + listCauses(withoutPlannedReasons(refused)),
			Brief: summary,
		})
		return appendLines(err, result.Held)
	case apply.VerdictInterrupted:
		if len(result.Left) == 0 {
			return &host.Error{
				Ending: host.Interrupted,
				Err:    errors.New("interrupted while waiting; run the same command again to continue"),
			}
		}
		return &host.Error{
			Ending: host.Interrupted,
			Err:    fmt.Errorf("interrupted: %s not started; run the same command again to continue", left),
		}
	case apply.VerdictFailed:
	}
	var all []error
	for _, g := range result.Gates {
		if errors.Is(g, hooks.ErrFailed) {
			all = append(all, g.Err)
		} else {
			all = append(all, g)
		}
	}
	if result.Counts.Failed > 0 || len(all) == 0 {
		summary, failed := listObjects(result, apply.OutcomeFailed, apply.OutcomeSkipped)
		text := summary + listCauses(failed)
		all = append(all, &host.RepeatError{Err: errors.New(text), Cause: text, Brief: summary})
	}
	return appendLines(errors.Join(all...), result.Held)
}

func appendLines(err error, lines []string) error {
	if len(lines) == 0 {
		return err
	}
	return fmt.Errorf("%w\n%s", err, strings.Join(lines, "\n"))
}

// withoutPlannedReasons drops the reasons that a log has twice already: in the plan, and in the progress.
func withoutPlannedReasons(objects []apply.ObjectResult) []apply.ObjectResult {
	objects = slices.Clone(objects)
	for i, o := range objects {
		if o.Op.IsRefusal() {
			objects[i].Reason = ""
		}
	}
	return objects
}

// listObjects returns the objects with the first outcome that any object has, and a line that names them.
func listObjects(result apply.Result, outcomes ...apply.Outcome) (string, []apply.ObjectResult) {
	for _, outcome := range outcomes {
		found := slice.Filter(result.Objects, func(o apply.ObjectResult) bool { return o.Outcome == outcome })
		if len(found) == 0 {
			continue
		}
		var refs []object.Ref
		for _, o := range found {
			refs = append(refs, o.Ref)
		}
		summary := fmt.Sprintf("%d of %s %s: %s",
			len(refs), wording.Count(len(result.Objects), "object"), outcome, wording.List(refs, maxRefusals))
		return summary + describeSkippedDeletions(result), found
	}
	return "the run has reached its time limit", nil
}

// listCauses returns an indented line for each of the first objects. Objects with one common cause share a line.
func listCauses(objects []apply.ObjectResult) string {
	const indent = "\n  "
	hasOtherCause := func(o apply.ObjectResult) bool { return o.Reason != objects[0].Reason }
	isCommon := !slices.ContainsFunc(objects, hasOtherCause)
	var text strings.Builder
	for _, o := range objects[:min(len(objects), maxRefusals)] {
		cause := strings.ReplaceAll(o.Reason, "\n", indent+"  ")
		switch {
		case cause == "":
		case isCommon:
			return indent + cause
		default:
			text.WriteString(indent + o.Ref.String() + ": " + cause)
		}
	}
	return text.String()
}

// describeSkippedDeletions returns a sentence if the plan had deletions, and none of them was started. It says
// nothing about other deletions, because a hook or the undo of --atomic may have some.
func describeSkippedDeletions(result apply.Result) string {
	text := ""
	for _, o := range result.Objects {
		switch {
		case o.Op == plan.OpDelete && o.Outcome == apply.OutcomeSkipped && !o.IsRestored:
			text = ". The planned deletions were skipped"
		case o.Op == plan.OpDelete, o.Op == plan.OpReplace && o.Outcome != apply.OutcomeSkipped:
			return ""
		}
	}
	return text
}

// explainUnsaved describes the result of a run that couldn't write its record at the end, and how
// to continue.
func explainUnsaved(result apply.Result, err error) error {
	if len(result.Unsaved) == 0 {
		return err
	}
	if result.Interrupted {
		err = errors.Join(err, fmt.Errorf("interrupted: %s not started", wording.Count(len(result.Left), "object")))
	}
	return errors.Join(err, fmt.Errorf("the changes of this run are not yet recorded for manifest %s. %s",
		strings.Join(result.Unsaved, ", "), adviseOnUnsavedRecord(err)))
}

// adviseOnUnsavedRecord describes the state of a record that couldn't be saved, and what to do.
func adviseOnUnsavedRecord(err error) string {
	var moved *state.MovedError
	var lost *state.LostError
	switch {
	case errors.As(err, &moved), errors.As(err, &lost) && lost.By != "":
		return "Another user has changed the record or taken its lock, so it may lack objects of this run: run the same command again to record them"
	case apierrors.IsUnauthorized(err):
		return "The credentials have expired: log in, and run the same command again"
	default:
		return "The record already lists the objects of this run. Run the same command again when the server accepts writes"
	}
}
