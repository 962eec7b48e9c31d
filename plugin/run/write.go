package run

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

// Execute applies and records the plan, or returns the reason why it can't. The result is never nil.
func (r *Run) Execute(ctx context.Context, o Observer) (*Result, error) {
	r.observer = o
	r.result = &Result{}
	ctx, r.stop = context.WithCancelCause(ctx)
	defer r.stop(nil)
	err := r.Obstacle()
	if err == nil && !r.options.DryRun {
		err = r.explainStop(ctx, r.write(ctx))
	}
	if r.destination != nil {
		r.result.Destination = r.destination.Number
	}
	r.result.HasFailedObjects = r.ended != nil && r.ended.Verdict != apply.VerdictDone && ctx.Err() == nil
	r.result.Plan, r.result.LastEvents, r.result.Next = r.planned.Plan, r.listLastEvents(ctx, err), r.findNextCommands(ctx, err)
	return r.result, err
}

// write has all steps of a run after its confirmation.
func (r *Run) write(ctx context.Context) error {
	// Lock the records. If another run has changed one, lock plans again.
	r.planned.releases().ApplyHolds(r.planned.Plan)
	r.finishKilledMoves(ctx)
	held, err := r.lock(ctx)
	unlock := sync.OnceFunc(func() { held.release(ctx, &r.result.Remarks) })
	defer unlock()
	if err != nil {
		return err
	}
	if !r.hasWork() {
		unlock()
		r.dropUnchangedSecrets(ctx)
		return r.finishUnchanged(ctx)
	}

	// Store the intent, so that a killed run is known.
	if err := r.makeHashKey(ctx); err != nil {
		return err
	}
	r.describeRecords(held)
	r.beginRevisions(ctx, held)

	// Keep what a rollback needs.
	r.keepSecrets(ctx)
	r.findInterrupted(ctx)

	// Write the objects, run hooks and tests, wait, delete, and save the records.
	r.outcome, err = r.writeObjects(ctx, held)
	r.markEnd()

	// Judge the outcome.
	runErr := judgeOutcome(r.outcome)
	switch {
	case err != nil:
		err = explainUnsaved(r.outcome, err)
	case runErr != nil && r.options.Atomic:
		err = r.undo(ctx, held, runErr)
	case r.options.Plan.Destroys:
		err = r.finishDestroy(ctx, held, runErr)
	case runErr != nil:
		err = runErr
	case r.destination != nil:
		err = r.proveRollback(ctx, held)
	default:
		err = r.finishApply(ctx)
	}
	r.finishRevisions(ctx, held, r.outcome)
	r.trimSecrets(ctx)
	unlock()

	// The remaining steps take locks of their own.
	if r.ended == nil || ctx.Err() != nil {
		return err
	}
	r.dropUnchangedSecrets(ctx)
	r.warnAboutUnready(ctx)
	if r.outcome.Verdict == apply.VerdictDone || !r.options.Atomic {
		r.updateFormerOwners(ctx)
	}
	if err == nil {
		r.confirmAwaited(ctx, held)
		err = r.renameMovedInstallations(ctx)
	}
	return errors.Join(err, r.finishRenames(ctx)) // also after a failure, for the next rollback
}

// finishApply ends the takeovers from Helm, and collects the texts of charts and manifests.
func (r *Run) finishApply(ctx context.Context) (err error) {
	p := r.planned
	r.result.TakenReleases, err = p.releases().FinishTakeovers(ctx, p.takeovers)
	r.result.ChartNotes = p.releases().ListNotes(p.Plan, r.planned.masker(r.options.ShowSecrets))
	r.result.Texts = p.listTexts()
	return errors.Join(err, plan.UncheckedError(p.Plan.Leftover))
}

// finishUnchanged ends a run that has nothing to write. It still runs the tests of the tazuna.yaml. If an
// object has failed since it was applied, that is an error, as if the run had waited for it.
func (r *Run) finishUnchanged(ctx context.Context) error {
	p := r.planned
	if err := refusalError(p.Plan); err != nil {
		return fmt.Errorf("%w\nnothing was written", err)
	}
	var failed []error
	for _, u := range p.Plan.NotReady() {
		if u.Failed && !r.options.Apply.NoWait {
			failed = append(failed, fmt.Errorf("not ready: %s", u))
			continue
		}
		r.result.AddWarning("not ready: %s", u)
	}
	if len(failed) > 0 {
		return errors.Join(append(failed, errors.New("nothing to apply, but objects applied earlier have failed"))...)
	}
	r.result.IsUnchanged = true
	if err := plan.UncheckedError(p.Plan.Leftover); err != nil || r.options.Plan.Destroys {
		return err
	}
	r.result.Texts = p.listTexts()
	err := r.runTests(ctx, allTests(p.loaded))
	if err == nil && !p.Plan.HasUnready() {
		r.confirmAwaited(ctx, nil)
	}
	return err
}
