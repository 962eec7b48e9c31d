package run

import (
	"context"
	"errors"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/preflight"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/obstacle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// ApplyOptions are the options that only an Apply has.
type ApplyOptions struct {
	// Atomic also refuses a plan that leaves a deletion, and rolls back a failed run.
	Atomic bool
	// Saved is the only plan that the run may apply; nil allows any plan.
	Saved *SavedPlan
	// Flags are the arguments that a command for some of the manifests repeats.
	Flags []string
}

// Apply is a Run that writes the objects of files.
type Apply struct {
	pendingRun
	loader  *input.Loader
	options Options
	own     ApplyOptions
	// started is the time of the first plan, so that a second plan renews the same objects.
	started time.Time
	// current is the plan of the pending run, with its files.
	current *ReleasePlan
	// executed is nil before Execute.
	executed *transaction
}

// PlanApply builds the manifests of a source and plans to apply them. It writes nothing.
func PlanApply(ctx context.Context, loader *input.Loader, o Options, own ApplyOptions) (*Apply, error) {
	return Apply{loader: loader, options: o, own: own, started: loader.Clock.Now()}.start(ctx)
}

// Without implements Run.
func (a *Apply) Without(ctx context.Context, except map[object.Ref]bool) (Run, error) {
	next := *a
	next.options.Plan.Except = except
	return next.start(ctx)
}

// start returns a copy of the run with a new plan.
func (a Apply) start(ctx context.Context) (*Apply, error) {
	planned, err := a.plan(ctx)
	if err != nil {
		return nil, err
	}
	a.propose(ctx, planned)
	if err := a.gatherFacts(ctx); err != nil {
		return nil, err
	}
	if a.own.Saved != nil {
		mismatch, err := a.own.Saved.check(ctx, planned.files, planned.Review)
		if err != nil && !a.facts.Known.Has(plan.ObstaclePermission) { // which then explains the error
			return nil, err
		}
		a.facts.Known = append(a.facts.Known, mismatch...)
	}
	if err := a.judge(ctx); err != nil {
		return nil, err
	}
	a.restAdvice = a.adviseOnRest()
	return &a, nil
}

// plan builds the files and plans them.
func (a *Apply) plan(ctx context.Context) (*ReleasePlan, error) {
	o := a.options
	saved := a.own.Saved
	o.Source.FindGenerated = saved != nil
	o.checksCreations = true
	o.isAtomic = a.own.Atomic
	if err := saved.checkValueKeys(o.Source.Overrides); err != nil {
		return nil, err
	}
	b := buildOptions{started: a.started, saved: saved, willPlan: true}
	return buildAndPlan(ctx, a.loader, o, b, func(f *builtFiles) (*ReleasePlan, error) { return planWrites(ctx, f, o) })
}

// planWrites checks that the run may write the records of the files, and plans like diff.
func planWrites(ctx context.Context, f *builtFiles, o Options) (*ReleasePlan, error) {
	if err := f.conn.loaded.NeedRecord(); err != nil && !o.DryRun {
		return nil, err
	}
	if err := f.conn.loaded.CheckMayPrune(f.set.records); err != nil && o.Plan.Prune {
		return nil, err
	}
	if err := f.conn.targets.checkAssumed(f.conn.lookup, f.conn.loaded.Selected); err != nil {
		return nil, err
	}
	if err := f.set.placeRecords(ctx); err != nil {
		return nil, err
	}
	f.isOwnRun = f.saved == nil
	return f.plan(ctx, o)
}

// propose makes a plan the current one.
func (a *Apply) propose(ctx context.Context, p *ReleasePlan) {
	a.current = p
	a.pendingRun = newPendingRun(p.compared, a.options, "Apply these changes")
	for _, m := range p.Plan.Manifests {
		if a.own.Atomic && followsInterruptedApply(m) { // the run may have to undo the writes of that apply
			a.addWork(m.Name)
		}
	}
	a.findEffects = p.findEffects
	a.facts = p.describeFacts(ctx, a.facts.Command)
	a.facts.IsAtomic = a.own.Atomic
	a.isSaved = a.own.Saved != nil
	a.foresee = func(ctx context.Context, facts obstacle.Facts, found plan.Obstacles) plan.Obstacles {
		return p.foresee(ctx, report.Selection{}, facts, found)
	}
}

// planAgain implements replanner.
func (a *Apply) planAgain(ctx context.Context, w *writer, changed *records.ChangedError) (*pendingRun, error) {
	next, err := a.plan(ctx)
	if err != nil {
		return nil, err
	}
	return &a.pendingRun, a.replacePlan(ctx, w, next, changed)
}

// replacePlan returns nil if the run may continue with a second plan.
func (a *Apply) replacePlan(ctx context.Context, w *writer, next *ReleasePlan, changed *records.ChangedError) error {
	first := a.pendingRun
	since := preflight.ListDeployedSince(first.compared.set.records, next.Plan)
	if err := preflight.RefuseOvertaken(since, next.files.findOlderHeads(ctx, since)); err != nil {
		return err
	}
	a.propose(ctx, next)
	wasShown := hasShownChanges(first.Plan(), next.Plan, changed)
	if !wasShown && a.own.Saved != nil {
		a.facts.Known = append(a.facts.Known, a.own.Saved.describeOutdated("another run changed the record, so the planned changes differ")...)
	}
	if err := a.reviewAgain(ctx, first); err != nil {
		return err
	}
	return w.acceptSecondPlan(ctx, &a.pendingRun, changed, wasShown)
}

// Execute implements Run.
func (a *Apply) Execute(ctx context.Context, observer Observer) (*Result, error) {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	w := newWriter(a.options, observer)
	isConfirmed := a.options.Agreed || a.Question() != ""
	tx := &transaction{}
	err := a.Obstacle()
	if a.mayWrite() {
		tx, err = a.write(ctx, w, stop)
		err = explainStop(ctx, tx.outcome, err)
	}
	a.executed = tx
	_, isLockedOut := errors.AsType[*state.LockedError](err)
	if a.mayWrite() && !isLockedOut {
		w.amendJobEnds(ctx, a.compared, tx)
	}
	if err != nil && isConfirmed && !isLockedOut {
		a.storeRejection(ctx, w, tx.held)
	}
	if a.conn.needsAdvice(ctx, err) {
		w.result.Next = a.advise(ctx, tx, err)
	}
	if tx.outcome.HasStarted || err == nil { // last, since the deletions that stay need no rollback
		err = a.explainLeft(ctx, err)
	}
	return w.completeResult(ctx, a.compared, err), err
}

// write has all steps of an apply after its confirmation. Another run may call stop.
func (a *Apply) write(ctx context.Context, w *writer, stop context.CancelCauseFunc) (*transaction, error) {
	// Lock the records. If another run has changed one, lock plans again.
	defer w.unlock(ctx)
	if err := w.lock(ctx, &a.pendingRun, a.planAgain); err != nil {
		return &transaction{}, err
	}
	p := a.current
	describe := p.newDescriber(ctx, a.own.Saved.digest(), &w.result.Findings)
	if !a.hasWork {
		w.unlock(ctx)
		return &transaction{}, a.finishUnchanged(ctx, w, describe)
	}

	// Store the intent, and keep what a rollback needs.
	if err := p.files.ensureHashKeyForFiles(ctx, p.compared, &w.result.Findings); err != nil {
		return &transaction{}, err
	}
	tx := w.begin(ctx, p.compared, describe)
	var back *undo
	if a.own.Atomic {
		back = prepareUndo(ctx, w, tx, p, describe)
	}

	// Write the objects, run hooks and tests, wait, delete, and judge the outcome.
	err := writeFiles(ctx, w, tx, p, acceptInterrupts(tx.held, a.loader.Clock, stop))
	runErr := judgeOutcome(tx.outcome)
	switch {
	case err != nil:
	case runErr == nil:
		err = finishApply(ctx, w, p)
	case a.own.Atomic:
		err = back.rollBack(ctx, runErr)
	default:
		err = runErr
	}
	tx.journal.Finish(ctx)
	w.unlock(ctx)
	if !w.hasRunToEnd(ctx) {
		return tx, err
	}

	// The remaining steps take locks of their own.
	w.dropUnchangedSecrets(ctx, p.compared, tx.journal.Histories())
	w.warnAboutUnready(ctx, p.compared, tx.outcome)
	if runErr == nil || !a.own.Atomic {
		w.updateFormerOwners(ctx, p.compared, tx.outcome)
	}
	if err == nil {
		w.amendAfterSuccess(ctx, p.compared, p.files, tx, describe)
		err = p.compared.renameMovedInstallations(ctx)
	}
	return tx, errors.Join(err, p.files.finishRenames(ctx)) // also after a failure, for the next rollback
}

// finishApply ends the takeovers from Helm, and collects the texts of charts and manifests.
func finishApply(ctx context.Context, w *writer, p *ReleasePlan) error {
	charts := p.files.releases()
	taken, err := charts.FinishTakeovers(ctx, p.takeovers)
	w.result.TakenReleases = taken
	w.result.ChartNotes = charts.ListNotes(p.Plan, p.compared.set.masker(w.options.ShowSecrets))
	w.result.Texts = p.files.listTexts()
	return errors.Join(err, plan.UncheckedError(p.Plan.Leftover))
}

// finishUnchanged ends an apply that has no object to write. It still runs the tests of the tazuna.yaml.
func (a *Apply) finishUnchanged(ctx context.Context, w *writer, describe describer) error {
	p := a.current
	w.dropUnchangedSecrets(ctx, p.compared, nil)
	if err := w.judgeUnchanged(&a.pendingRun); err != nil {
		return err
	}
	w.result.Texts = p.files.listTexts()
	if err := newTester(w, p.compared).runAll(ctx); err != nil {
		return err
	}
	w.amendAfterSuccess(ctx, p.compared, p.files, &transaction{}, describe)
	return nil
}
