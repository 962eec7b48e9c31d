package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/wording"
)

// findObstacle returns the reason why a run must end after the plan was shown, or nil.
func (r *Run) findObstacle() error {
	p := r.planned.Plan
	refused, unwritable := cmp.Or(refusalError(p, r.options.ReasonsShown), plan.UncheckedError(p.Leftover)), unwritableError(p, r.options.ReasonsShown)
	moves := r.planned.refuseMoves()
	switch findings := cmp.Or(r.planned.unrestorable, r.planned.refuseFindings()); {
	case findings != nil:
		return findings
	case moves != nil && !r.options.Plan.Policy.ChangeNamespace:
		return moves
	case r.options.Atomic && refused != nil:
		return refusal("%w\n--atomic needs a plan that can be applied completely: nothing was written", refused)
	case r.options.DryRun:
		return refused
	case unwritable != nil:
		return unwritable
	case p.OrderErr != nil && r.hasWork():
		return p.OrderErr
	}
	return nil
}

// end shows the last events with the verdict of the whole run. It returns the reason, which may be nil.
func (r *Run) end(ctx context.Context, reason error) error {
	events := apply.EventsWithoutWrites(r.planned.Plan, r.host.Clock.Now())
	if r.ended != nil {
		events = []apply.Event{*r.ended}
	}
	if last := &events[len(events)-1]; reason != nil {
		var ended *Error
		last.Time, last.Reason, last.Verdict = r.host.Clock.Now(), reason.Error(), apply.VerdictFailed
		switch {
		case ctx.Err() != nil || errors.As(reason, &ended) && ended.Ending == Interrupted:
			last.Verdict = apply.VerdictInterrupted
		case isRefused(ctx, reason):
			last.Verdict = apply.VerdictRefused
		}
	}
	return errors.Join(reason, r.display.ShowEnd(events))
}

// finishUnchanged ends a run that has nothing to write. It still runs the tests of the tazuna.yaml,
// and refused or failed objects are errors.
func (r *Run) finishUnchanged(ctx context.Context) error {
	if err := r.reportUnchanged(); err != nil || r.destroys {
		return err
	}
	r.planned.printTexts(r.options.ShowSecrets)
	return r.planned.runTests(ctx, r.planned.loaded.allTests())
}

// reportUnchanged reports objects that aren't ready. If an object has failed since it was applied,
// this is an error, as if the run had waited for it.
func (r *Run) reportUnchanged() error {
	if err := refusalError(r.planned.Plan, r.options.ReasonsShown); err != nil {
		return fmt.Errorf("%w\nnothing was written", err)
	}
	var failed []error
	for _, u := range r.planned.Plan.NotReady() {
		if u.Failed && !r.options.Apply.NoWait {
			failed = append(failed, fmt.Errorf("not ready: %s", u))
			continue
		}
		r.host.Warn("not ready: %s", u)
	}
	if len(failed) > 0 {
		return errors.Join(append(failed, errors.New("nothing to apply, but objects applied earlier have failed"))...)
	}
	if left := r.planned.Plan.Leftover; len(left) > 0 && r.options.Plan.Policy.Prune {
		r.host.Say("Nothing was written. %s left over and not pruned: see above.", wording.Count(len(left), "object"))
		return plan.UncheckedError(left)
	}
	switch left := len(r.planned.Plan.Leftover); {
	case len(r.planned.Plan.Omitted) > 0:
		r.host.Say("Nothing to do for the selected objects.")
	case r.destroys:
		r.host.Say("Nothing to do: no object was deleted.")
	case r.restores != nil:
		r.host.Say("Nothing to do: the objects that a rollback restores already match revision %d.", r.restores.Number)
	case left > 0:
		r.host.Say("Nothing to do: the objects of the files are up to date. %s left over: see above.", wording.Count(left, "object"))
	default:
		r.host.Say("Nothing to do: everything is up to date.")
	}
	return nil
}

// resumesWaiting reports whether an earlier run ended while it waited for an object that still
// isn't ready. Then this run waits for it too, although it writes nothing. Otherwise a repeated job
// would succeed just because it was repeated. If an object has failed, waiting is useless.
func (r *Run) resumesWaiting(p *plan.Plan) bool {
	if r.options.Apply.NoWait || r.destroys {
		return false
	}
	unready := p.NotReady()
	return !slices.ContainsFunc(unready, func(u plan.Unready) bool { return u.Failed }) &&
		slices.ContainsFunc(unready, func(u plan.Unready) bool { return u.Awaited })
}

// maxRefusals limits the number of refused objects in an error.
const maxRefusals = 5

// refusalError returns an error with all objects that can't be compared or that the plan refuses to
// write. Without such objects it returns nil. shown says that the user has seen the reasons.
func refusalError(p *plan.Plan, shown bool) error {
	if failed := p.Failed(); len(failed) > 0 {
		return joinFailures(failed, shown)
	}
	var refused []string
	for _, o := range p.Objects {
		if o.Op.IsRefusal() {
			reason := SeeAbove
			if !shown {
				reason = strings.ReplaceAll(o.DescribeRefusal(), "\n", "\n    ")
			}
			refused = append(refused, fmt.Sprintf("%s: %s", o.Ref, reason))
		}
	}
	if len(refused) == 0 {
		return nil
	}
	text := fmt.Sprintf("refused: %d of %s", len(refused), wording.Count(len(p.Objects), "object"))
	for i, line := range refused {
		if i == maxRefusals {
			text += fmt.Sprintf("\n  and %d more", len(refused)-i)
			break
		}
		text += "\n  " + line
	}
	return &Error{Refused, errors.New(text)}
}

// SeeAbove replaces a reason that the plan has shown.
const SeeAbove = "see the diff above"

func joinFailures(failures []error, shown bool) error {
	if shown {
		return fmt.Errorf("%s can't be applied: %s", wording.Count(len(failures), "object"), SeeAbove)
	}
	return errors.Join(failures...)
}

// unwritableError returns an error with all objects that the cluster would refuse in any case, or nil. The
// cluster doesn't serve their kind or version, or a new object is invalid. The run ends before its
// first write, so that it doesn't stop half-way.
func unwritableError(p *plan.Plan, shown bool) error {
	var all []error
	for _, o := range p.Objects {
		var invalid *plan.InvalidError
		if plan.IsUnserved(o.Err) || errors.As(o.Err, &invalid) {
			all = append(all, o.Err)
		}
	}
	if len(all) == 0 {
		return nil
	}
	return fmt.Errorf("%w\nnothing was written", joinFailures(all, shown))
}

// reportUnfinishedRuns reports records whose last run didn't end. The current run continues it.
func (p *Planned) reportUnfinishedRuns() {
	for _, m := range p.Plan.Manifests {
		if m.Record != nil && m.Record.LastRun.Result == state.ResultInterrupted {
			p.reportInterruptedRollback(m.Name)
		}
		if m.Record == nil || m.Record.LastRun.Result != state.ResultRunning {
			continue
		}
		begun := 0
		for _, e := range m.Record.Entries {
			if e.ContentHash == "" {
				begun++
			}
		}
		objects := wording.Count(begun, "object") + " were"
		if begun == 1 {
			objects = "1 object was"
		}
		last := m.Record.LastRun
		p.host.Say("Manifest %s: the last run (%s by %s@%s, %s) was killed or is still running. %s started but not confirmed. This run continues from there.",
			m.Name, last.Operation, last.User, last.Host, last.Time.UTC().Format("2006-01-02 15:04:05Z"), objects)
	}
}
