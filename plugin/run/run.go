package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Options are the options of a run that writes.
type Options struct {
	Source Source
	// Operation is the name of the run in locks and records.
	Operation string
	Plan      PlanOptions
	// Apply has the options for applying the plan. Its wait rules come from the files.
	Apply apply.Policy
	// Requests limits the number of concurrent requests.
	Requests int
	// LockTimeout limits the time to wait for other runs that lock the same record.
	LockTimeout time.Duration
	// DryRun ends the run after the plan was shown.
	DryRun bool
	// Agreed says that the user accepts every plan, also a new one that replaces an outdated plan.
	Agreed bool
	// Atomic refuses a plan that can't be applied completely, and rolls back a failed run.
	Atomic bool
	// ShowSecrets shows values of Secrets in messages.
	ShowSecrets bool
	// ReasonsShown says that the user sees the reasons of refusals in the plan. Errors omit them.
	ReasonsShown bool
	// CausesShown says that the display of the progress ends with the cause of each failure. The last lines
	// of the run are shorter then.
	CausesShown bool
	// Saved is the only plan that the run may apply; nil allows any plan.
	Saved *SavedPlan
	// Message is stored with the revisions of the run.
	Message string
	// MaxRevisions sets the number of revisions that the histories keep; 0 doesn't change it.
	MaxRevisions int
}

// Display shows a run to the user.
type Display interface {
	// ShowPlan shows the planned changes.
	ShowPlan(ctx context.Context, p *plan.Plan) error
	// ShowProgress returns a function that receives the events of a run, and a function that ends
	// the display.
	ShowProgress() (receive func(apply.Event), end func(), err error)
	// ShowEnd receives the last events of a run. Its EventEnded has the verdict of the whole run,
	// unlike those of ShowProgress.
	ShowEnd(events []apply.Event) error
}

// Run is a planned run that writes. The caller shows it, asks the user, and executes it. Applying,
// destroying and adopting only differ in their plan.
type Run struct {
	options Options
	host    *Host
	// plan returns a new plan. It is called again if another run has changed a record in the
	// meantime.
	plan func(ctx context.Context, r *Run) (*Planned, error)
	// planned is the latest plan.
	planned *Planned
	// destroys marks a run that deletes all objects in its records, and then the records.
	destroys bool
	// forbidden lists the rights that the user lacks. obstacle is any other reason not to write.
	forbidden, obstacle error
	// display is set by Execute. ended is the last event of the first executor.
	display Display
	ended   *apply.Event
	// results are the outcomes of the first executor.
	results []apply.ObjectResult
	// restores is the revision that a rollback returns to, and leaves the number of the current one.
	restores *history.Revision
	leaves   int
	// histories and origin are set under the locks. A history that can't be read is missing.
	histories map[string]*history.Writer
	origin    state.Origin
}

// PlanApply builds the manifests of a source and plans to apply them. It writes nothing.
func (h *Host) PlanApply(ctx context.Context, o Options) (*Run, error) {
	return Run{options: o, host: h, plan: planApply}.start(ctx)
}

func planApply(ctx context.Context, r *Run) (*Planned, error) {
	o := r.options
	o.Source.FindGenerated = o.Saved != nil && o.Saved.File.AllowsGenerated()
	if err := o.Saved.checkValueKeys(o.Source.Overrides); err != nil {
		return nil, err
	}
	p, err := r.host.prepare(ctx, o.Source, o.Requests, o.Saved.releases(), true)
	if err != nil {
		return nil, err
	}
	if err := p.loaded.NeedRecord(); err != nil && !o.DryRun {
		return nil, err
	}
	if o.Plan.Policy.Prune {
		if err := p.checkMayPrune(); err != nil {
			return nil, err
		}
	}
	if err := cmp.Or(p.checkUnnamedEnvironments(), p.placeRecords(ctx)); err != nil {
		return nil, err
	}
	p.store.Wait = o.LockTimeout
	planned, err := p.Plan(ctx, o.Plan.withSettings(p.loaded))
	if err == nil {
		planned.warnAboutMissingOverrides()
	}
	return planned, err
}

// start returns a copy of the run with a new plan, and with the reasons not to execute it.
func (r Run) start(ctx context.Context) (*Run, error) {
	var err error
	if r.planned, err = r.planWithEffects(ctx); err != nil {
		return nil, err
	}
	if r.forbidden = r.checkRights(ctx); r.forbidden == nil {
		r.obstacle = cmp.Or(r.checkSavedPlan(ctx), r.findObstacle())
	}
	return &r, nil
}

// Without plans the run again and leaves these objects out.
func (r *Run) Without(ctx context.Context, except map[object.Ref]bool) (*Run, error) {
	next := *r
	next.options.Plan.Except = except
	return next.start(ctx)
}

// Plan returns the planned changes.
func (r *Run) Plan() *plan.Plan { return r.planned.Plan }

// Show shows the plan, unless the user lacks the rights for it.
func (r *Run) Show(ctx context.Context, d Display) error {
	if r.forbidden != nil {
		return nil
	}
	if err := d.ShowPlan(ctx, r.planned.Plan); err != nil {
		return err
	}
	r.planned.reportUnfinishedRuns()
	return nil
}

// Obstacle returns the reason why Execute would refuse to start, or nil.
func (r *Run) Obstacle() error { return cmp.Or(r.forbidden, r.obstacle) }

// Question returns the question that the user must confirm before Execute. It is empty if Execute
// writes nothing.
func (r *Run) Question() string {
	switch {
	case r.forbidden != nil || r.obstacle != nil || r.options.DryRun || !r.hasWork():
		return ""
	case r.destroys:
		return "Destroy these objects"
	case r.restores != nil && hasWrites(r.planned.Plan):
		return fmt.Sprintf("Roll back to revision %d", r.restores.Number)
	case hasWrites(r.planned.Plan):
		return "Apply these changes"
	}
	return "" // the run only waits
}

// Execute applies and records the plan, or returns the reason why it can't.
func (r *Run) Execute(ctx context.Context, d Display) error {
	r.display = d
	var err error
	switch reason := r.Obstacle(); {
	case reason != nil || r.options.DryRun:
		err = reason
	case !r.hasWork():
		err = r.finishUnchanged(ctx)
	default:
		if err = r.write(ctx); r.ended != nil && ctx.Err() == nil { // also after a failure, for the next rollback
			if err == nil || !r.options.Atomic {
				r.updateFormerOwners(ctx)
			}
			err = errors.Join(err, r.finishRenames(ctx))
		}
	}
	return r.suggestNext(ctx, r.end(ctx, err))
}

// write locks the records and applies the plan. If this fails, it rolls back.
func (r *Run) write(ctx context.Context) error {
	for _, m := range r.manifestsToLock() {
		if err := r.planned.lookup.FinishMigration(ctx, m.Record); err != nil {
			r.host.Warn("%v", err)
		}
	}
	held, err := r.lock(ctx)
	defer held.release(ctx, r.host)
	if err != nil {
		return err
	}
	if !r.hasWork() { // another run has already made the changes
		return r.finishUnchanged(ctx)
	}
	if err := r.planned.makeHashKey(ctx); err != nil {
		return err
	}
	held.describe(r.planned, r.options.Saved.digest(), r.restores)
	r.beginRevisions(ctx, held)
	pods := r.podsWithLogs(ctx)
	result, err := r.apply(ctx, held)
	r.markEnd()
	r.results = result.Objects
	defer r.finishRevisions(ctx, held, result)
	r.printLogs(ctx, pods)
	if err != nil {
		return r.explainUnsaved(result, err)
	}
	if err := r.reportOutcome(result); err != nil {
		return r.rollBack(ctx, held, result, err)
	}
	if r.destroys {
		whole := maps.Clone(held)
		maps.DeleteFunc(whole, func(name string, _ *state.Session) bool {
			return !slices.ContainsFunc(r.planned.Plan.Manifests, func(m plan.Manifest) bool { return m.Name == name && r.removesRecord(m) })
		})
		return r.deleteRecords(ctx, whole)
	}
	incomplete := r.planned.releases().FinishTakeovers(ctx, r.planned.takeovers)
	r.planned.releases().PrintNotes(r.planned.Plan, r.masker())
	r.planned.printTexts(r.options.ShowSecrets)
	return errors.Join(incomplete, plan.UncheckedError(r.planned.Plan.Leftover))
}

// hasWork reports whether the run has anything to do. Destroy also deletes a record whose objects
// are all missing.
func (r *Run) hasWork() bool {
	p := r.planned.Plan
	return hasWork(p) || slices.ContainsFunc(p.Manifests, r.removesRecord) || r.resumesWaiting(p)
}

// removesRecord reports whether the run deletes the record of a manifest.
func (r *Run) removesRecord(m plan.Manifest) bool {
	return r.destroys && m.Record != nil && m.Record.Exists && !r.planned.Plan.Partial(m.Name)
}

// hasWork reports whether a plan writes, or waits for objects that another user or a controller
// creates.
func hasWork(p *plan.Plan) bool {
	return hasWrites(p) || slices.ContainsFunc(p.Objects, func(o *plan.Object) bool { return o.Op == plan.OpExists })
}

// hasWrites reports whether a plan writes an object or a record.
func hasWrites(p *plan.Plan) bool {
	return slices.ContainsFunc(p.Objects, func(o *plan.Object) bool { return o.Op.Writes() }) ||
		slices.ContainsFunc(p.Manifests, func(m plan.Manifest) bool { return m.Repair != "" })
}

// masker hides secret values in messages, including those that the rules in the files select.
func (r *Run) masker() mask.Masker {
	m := mask.Default()
	m.Show = r.options.ShowSecrets
	m.Rules = append(m.Rules, rules.MaskRules(r.planned.rules)...)
	return m
}
