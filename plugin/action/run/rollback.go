package run

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// RollbackOptions are the options that only a Rollback has.
type RollbackOptions struct {
	// To is the number of the revision; 0 is the last good one. It needs a single manifest.
	To int
	// RestoreSecrets writes the earlier secret values that runs have kept.
	RestoreSecrets bool
	// KeepSecrets accepts that other values which differ from the revision stay as they are.
	KeepSecrets bool
	// DeletesNew deletes the objects of later revisions where that is safe. The user hasn't chosen with --prune.
	DeletesNew bool
	// Interrupts asks any run that holds the lock to stop.
	Interrupts bool
}

// Rollback is a Run that returns manifests to revisions of their histories. It builds no files.
type Rollback struct {
	pendingRun
	loader  *input.Loader
	options Options
	own     RollbackOptions
	// file selects and guards the cluster, and orders the manifests.
	file      *input.Loaded
	manifests []string
	// series is only set if several manifests return from a failed run. untouched are the named ones that it hasn't changed.
	series    *rollback.Series
	untouched []string
	// current is the plan of the pending run, with its revisions.
	current *revisionPlan
}

// PlanRollback plans a Rollback for the manifests of o.Source. It writes nothing.
func PlanRollback(ctx context.Context, loader *input.Loader, o Options, own RollbackOptions) (*Rollback, error) {
	names, file, err := loader.FindRecorded(o.Source)
	if err != nil {
		return nil, fmt.Errorf("%w\nrollback needs no files: it also works in a directory without a %s",
			err, input.DefaultFile)
	}
	names = sets.List(sets.New(names...))
	isSelected := len(o.Source.Manifests)+len(o.Source.Tags) > 0
	switch {
	case len(names) == 0, len(names) > 1 && !isSelected:
		return nil, errors.New(`rollback needs the names of manifests: use "rollback NAME" or "rollback NAME,NAME". "history" shows them`)
	case len(names) > 1 && own.To > 0:
		return nil, errors.New("each manifest numbers its own revisions: omit the revision, or name one manifest")
	}
	o.Plan.FailOn = failon.Dangers().Then(o.Plan.FailOn)
	o.Apply.IgnoreUnchanged = own.DeletesNew || o.Plan.Prune // a new object, such as a NetworkPolicy, may keep them unready
	return Rollback{loader: loader, options: o, own: own, file: file, manifests: names}.start(ctx)
}

// Without implements Run.
func (r *Rollback) Without(ctx context.Context, except map[object.Ref]bool) (Run, error) {
	next := *r
	next.options.Plan.Except = except
	return next.start(ctx)
}

// SecretsQuestion returns the question whether a refused rollback should restore secret values. It is empty if the
// user has chosen already, or if none can be restored.
func (r *Rollback) SecretsQuestion() string {
	if r.own.KeepSecrets || r.isDryRun || r.IsForbidden() {
		return ""
	}
	restorable := r.current.restoration.AdviseOnSecrets(r.Plan()).Restorable
	if len(restorable) == 0 {
		return ""
	}
	subject := "The previous release"
	if len(r.manifests) == 1 {
		subject = fmt.Sprint("Revision ", r.current.steps[0].To.Number)
	}
	return fmt.Sprintf("%s has other secret values in %s. They may have been revoked since.\nRestore them too",
		subject, wording.List(restorable, maxRefusals))
}

// WithSecrets plans the rollback again, and restores the secret values too.
func (r *Rollback) WithSecrets(ctx context.Context) (*Rollback, error) {
	next := *r
	next.own.RestoreSecrets = true
	return next.start(ctx)
}

// start returns a copy of the run with a new plan.
func (r Rollback) start(ctx context.Context) (*Rollback, error) {
	if err := r.plan(ctx); err != nil {
		return nil, err
	}
	return &r, r.review(ctx)
}

// plan reads the records, chooses the revisions, and plans the rollback.
func (r *Rollback) plan(ctx context.Context) error {
	set, err := readRecordsToRollBack(ctx, r.loader, r.file, r.manifests, r.options)
	if err != nil {
		return err
	}
	p, err := r.planManifests(ctx, set)
	if err != nil {
		return err
	}
	r.current = p
	notes, cautions := p.restoration.Describe(p.compared.Plan, p.steps...)
	p.compared.review.PrependFindings(slices.Concat(notes, set.remarks))
	p.compared.review.Findings.Add(cautions...)
	r.pendingRun = newPendingRun(p.compared, r.options, "Roll back to "+p.describeDestination())
	r.queueBehindRuns()
	r.readRights = nil // it restores as much as it can
	if err := p.restoration.Check(p.compared.Plan, r.own.KeepSecrets); err != nil {
		r.facts.Known = plan.Obstacles{{Type: plan.ObstacleRestoration, Message: err.Error()}}
	}
	return nil
}

// planAgain implements replanner.
func (r *Rollback) planAgain(ctx context.Context, w *writer, changed *records.ChangedError) (*pendingRun, error) {
	shown, err := replaceProposal(ctx, &r.pendingRun, r.plan, changed)
	if err != nil {
		return nil, err
	}
	// An interrupted run may only have recorded the writes that the first plan showed.
	wasShown := hasShownChanges(shown, r.Plan(), changed) || shown.CoversWrites(r.Plan())
	return &r.pendingRun, w.acceptSecondPlan(ctx, &r.pendingRun, changed, wasShown)
}

// Obstacle implements Run. A dry run also reports the objects that would stay.
func (r *Rollback) Obstacle() error {
	if err := r.pendingRun.Obstacle(); err != nil || !r.isDryRun {
		return err
	}
	return r.refuseIncomplete()
}

// Execute implements Run.
func (r *Rollback) Execute(ctx context.Context, observer Observer) (*Result, error) {
	w := newWriter(r.options, observer)
	w.mayInterrupt = func() bool {
		if r.own.Interrupts || r.options.Agreed {
			return r.own.Interrupts
		}
		return observer.ConfirmInterrupt(ctx)
	}
	var outcome apply.Result
	err := r.pendingRun.Obstacle()
	if r.mayWrite() {
		outcome, err = r.write(ctx, w)
	}
	w.result.Destination = r.current.describeDestination()
	if err == nil && r.mayWrite() {
		w.result.KeptFields = r.current.restoration.ListKeptFields(r.Plan())
	}
	incomplete := r.refuseIncomplete()
	isOnlyIncomplete := err == nil && incomplete != nil
	if isOnlyIncomplete {
		w.result.IsUnchanged = false
		err = incomplete
	}
	if r.conn.needsAdvice(ctx, err) && !isOnlyIncomplete {
		w.result.Next = r.compared.suggestNext(outcome)
		if host.IsRefused(ctx, err) || len(r.Plan().Failed()) > 0 {
			commands, notes := r.suggestRetry()
			w.result.Next.Rollbacks = commands
			w.result.Next.Notes = append(w.result.Next.Notes, notes...)
		}
	}
	return w.completeResult(ctx, r.compared, err), err
}

// write has all steps of a rollback after its confirmation.
func (r *Rollback) write(ctx context.Context, w *writer) (apply.Result, error) {
	// Lock the records. If another run has changed one, lock plans again.
	defer w.unlock(ctx)
	if err := w.lock(ctx, &r.pendingRun, r.planAgain); err != nil {
		return apply.Result{}, err
	}
	p := r.current
	if !r.hasWork {
		w.unlock(ctx)
		return apply.Result{}, r.finishUnchanged(ctx, w)
	}

	// Store the intent, write the objects, and compare them with the revision again.
	if err := p.compared.ensureHashKey(ctx); err != nil {
		return apply.Result{}, err
	}
	tx := w.begin(ctx, p.compared, p.describe)
	findRemaining := sync.OnceValues(func() ([]rollback.IrreversibleChange, error) { return p.compared.findRemaining(ctx, tx.held) })
	compareAhead := func() { _, _ = findRemaining() } // prove gets the result
	err := w.writeObjects(ctx, tx, schedule{stages: r.orderStages(p.steps), besideSave: compareAhead})
	if err == nil {
		err = judgeOutcome(tx.outcome)
	}
	if err == nil {
		err = p.prove(ctx, tx.held, findRemaining)
	}
	tx.journal.Finish(ctx)
	w.unlock(ctx)
	if !w.hasRunToEnd(ctx) {
		return tx.outcome, err
	}

	// The remaining steps take locks of their own.
	w.dropUnchangedSecrets(ctx, p.compared, tx.journal.Histories())
	w.warnAboutUnready(ctx, p.compared, tx.outcome)
	w.updateFormerOwners(ctx, p.compared, tx.outcome)
	if err == nil {
		w.amendAfterSuccess(ctx, p.compared, nil, tx, p.describe)
	}
	return tx.outcome, err
}

// finishUnchanged ends a rollback whose revision is live.
func (r *Rollback) finishUnchanged(ctx context.Context, w *writer) error {
	p := r.current
	w.dropUnchangedSecrets(ctx, p.compared, nil)
	if err := w.judgeUnchanged(&r.pendingRun); err != nil {
		return err
	}
	w.amendAfterSuccess(ctx, p.compared, nil, &transaction{}, p.describe)
	return nil
}
