package planner

import (
	"slices"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// change is one part of an objectDecision. A rule can keep a live value, rewrite the object, change its operation, or
// add a note.
type change = func(*subject)

// leave keeps the live value of a field.
func leave(p fieldpath.Path) change {
	return func(s *subject) { s.comparison.left = append(s.comparison.left, p) }
}

// explainLeft counts a field as an ignored difference, so the result is never cached.
func explainLeft(p fieldpath.Path, because string) change {
	return func(s *subject) { s.comparison.leftBecause = append(s.comparison.leftBecause, leftField{p, because}) }
}

// ignore keeps the live value of a field below an excluded path.
func ignore(p fieldpath.Path) change {
	return func(s *subject) { s.comparison.ignored = append(s.comparison.ignored, p) }
}

// exempt says that the cluster decides some fields, so another live value doesn't make another plan.
func exempt(paths ...fieldpath.Path) change {
	return func(s *subject) { s.Diff.LeftToCluster = append(s.Diff.LeftToCluster, paths...) }
}

// keepEdit names a change by others that a rollback keeps.
func keepEdit(p fieldpath.Path) change {
	return func(s *subject) { s.Diff.KeptEdits = append(s.Diff.KeptEdits, p) }
}

// rebase follows the user's rules. It first keeps the bodies as the user wrote them, for explanations.
func rebase(byRules rules.Rebased) change {
	return func(s *subject) {
		c := s.comparison
		c.files = c.desired
		c.last = c.applied
		c.byRules = byRules
		c.left = append(c.left, byRules.Left...)
		s.differsOnlyByRules = c.differsOnlyByRules()
	}
}

// guardSecretValues makes the comparison report each overwritten value of others.
func guardSecretValues(s *subject) { s.comparison.guardsSecretValues = true }

// rewrite changes the compared body and the body to send in the same way.
func rewrite(f func(body map[string]any) map[string]any) change {
	return func(s *subject) {
		s.comparison.desired = f(s.comparison.desired)
		s.Request.Send = f(s.Request.Send)
	}
}

// rewriteApplied changes the last-applied object, if that is known.
func rewriteApplied(f func(body map[string]any) map[string]any) change {
	return func(s *subject) {
		if c := s.comparison; c.applied != nil {
			c.applied = f(c.applied)
		}
	}
}

// edit is rewrite and rewriteApplied for single fields.
func edit(inDesired, inApplied []fields.Edit) change {
	return func(s *subject) {
		rewrite(func(body map[string]any) map[string]any { return fields.Apply(body, inDesired) })(s)
		rewriteApplied(func(body map[string]any) map[string]any { return fields.Apply(body, inApplied) })(s)
	}
}

// reserveForReplacement sets the body that a replacement sends, unless an earlier decision has done so.
func reserveForReplacement(body map[string]any) change {
	return func(s *subject) {
		if s.comparison.sendAsNew == nil {
			s.comparison.sendAsNew = body
		}
	}
}

// reportRepeats names the items that a write drops.
func reportRepeats(dropped []repeat) change { return func(s *subject) { s.repeats = dropped } }

// sendRepeats makes the update a patch, and restoreRepeats makes a creation a POST. An apply can't repeat items.
func sendRepeats(s *subject)    { s.comparison.sendsRepeats = true }
func restoreRepeats(s *subject) { s.Request.HasRepeats = true }

func addRecreate(s *subject) {
	rewrite(withRecreate)(s)
	s.Request.AddsRecreate = true
}

// accept lets the files change a field without a conflict, while it has the applied value.
func accept(p fieldpath.Path) change { return func(s *subject) { s.comparison.accepted.Add(p, true) } }

// overruleAutoscaler and overrulePolicyTypes let the files change those fields without a conflict.
func overruleAutoscaler(s *subject)  { s.comparison.autoscalerDeparted = true }
func overrulePolicyTypes(s *subject) { s.comparison.derivesTypes = true }

// takeFields adopts some fields of the owner at an index. rest has the fields that the owner keeps.
func takeFields(index int, taken *fieldpath.Set, rest compare.Owner) change {
	return func(s *subject) {
		own := &s.comparison.ownership
		own.Entries[index].Fields = taken
		own.Entries[index].Author.IsTaken = true
		if !rest.Fields.Empty() {
			own.Entries = append(own.Entries, rest)
		}
	}
}

// takeFrom takes the object from another record.
func takeFrom(record state.Address) change {
	return func(s *subject) {
		if !slices.Contains(s.Ownership.TakenFrom, record) {
			s.Ownership.TakenFrom = append(slices.Clip(s.Ownership.TakenFrom), record)
		}
	}
}

func overwriteForeign(s *subject) { s.Ownership.OverwritesForeign = true }

// compareAgain starts over. The rules of the second comparison see the lesson.
func compareAgain(l lesson) change { return func(s *subject) { s.lesson = &l } }

func setOp(op plan.Op, reason string) change { return func(s *subject) { s.SetOp(op, reason) } }

func refuseUnless(remedy plan.Remedy, reason string) change {
	return func(s *subject) { s.RefuseUnless(remedy, reason) }
}

// suggest names the flag that lifts a refusal.
func suggest(remedy plan.Remedy) change { return func(s *subject) { s.Remedy = remedy } }

// extendReason adds a text to the reason of a refusal.
func extendReason(text string) change { return func(s *subject) { s.Reason += text } }

func failAfter(timeoutErr error) change { return func(s *subject) { s.failAfterTimeout(timeoutErr) } }

// recreate deletes the object, and creates it again.
func recreate(s *subject) {
	s.Request.Send = s.findBodyAsNew()
	s.SetOp(plan.OpReplace, s.Reason)
	s.Diff.After = s.comparison.desired
	s.Request.Status = s.comparison.status
}

// showImmutable shows a difference that the dry run has missed, in place of the overlapping ones.
func showImmutable(d plan.Difference, overlaps func(plan.Difference) bool) change {
	return func(s *subject) {
		s.Hidden = slice.Reject(s.Hidden, overlaps)
		s.Differences = append(slice.Reject(s.Differences, overlaps), d)
		c := s.comparison
		c.result = nil
		s.Diff.Before, s.Diff.After = c.diffSides()
		s.Diff.FullBefore = c.live
		s.Diff.FullAfter = nil
		s.Request.Patch = nil
	}
}

// showUnchanged gives an object without differences a reason, and an empty diff.
func showUnchanged(reason string) change {
	return func(s *subject) {
		s.Reason = reason
		s.Diff.Before = s.Diff.After
	}
}

func setJobEnd(end readiness.JobEnd) change { return func(s *subject) { s.Past.JobEnd = end } }

// keepRemoved records a Job without creating it again.
func keepRemoved(s *subject) { s.Past.Finished = true }

func leaveAlone(s *subject) { s.Strategy.Noop = true }

// forgetWait drops the wait that an earlier run hasn't finished.
func forgetWait(s *subject) { s.Past.Awaited = false }

// note adds a remark that the views show with the object.
func note(f plan.Finding) change { return func(s *subject) { s.AddFinding(f) } }

// remark adds a finding to the plan. It never writes into the old slice, because a copy of the subject may share it.
func remark(f plan.Finding) change {
	return func(s *subject) { s.planFindings = append(slices.Clip(s.planFindings), f) }
}
