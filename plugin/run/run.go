package run

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// Options are the options of a run that writes.
type Options struct {
	Source input.Source
	// Operation is the name of the run in locks and records.
	Operation string
	// Plan has the options for the planner. Its rules come from the files.
	Plan planner.Policy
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
	// ShowSecrets leaves secret values unmasked in events and errors.
	ShowSecrets bool
	// FollowsHookLogs passes the logs of hooks to the Observer while they run.
	FollowsHookLogs bool
	// StreamsEvents says that a program reads the events. They then have the log of a failed hook in any case.
	StreamsEvents bool
	// Saved is the only plan that the run may apply; nil allows any plan.
	Saved *SavedPlan
	// Message is stored with the revisions of the run.
	Message string
	// MaxRevisions sets the number of revisions that the histories keep; 0 doesn't change it.
	MaxRevisions int
	// SecretHistory says whether the run keeps the secret values that it replaces. It is nil if the user hasn't chosen.
	SecretHistory *bool
	// Interrupts asks a run that holds the lock to stop.
	Interrupts bool
}

// Run is a planned run that writes. The caller shows it, asks the user, and executes it. Applying,
// destroying and adopting only differ in their plan.
type Run struct {
	options Options
	loader  *input.Loader
	// plan returns a new plan. It is called again if another run has changed a record in the
	// meantime.
	plan func(ctx context.Context, r *Run) (*Planned, error)
	// planned is the latest plan.
	planned *Planned
	// started is the time of the first plan, so that a second plan renews the same objects.
	started time.Time
	// forbiddenErr lists the rights that the user lacks. obstacleErr is any other reason not to write.
	forbiddenErr, obstacleErr error
	// destination is nil unless the run is a rollback.
	destination     *history.Revision
	currentRevision int
	back            RollbackOptions

	// The other fields are set by Execute. outcome and ended are from before --atomic restores objects.
	observer Observer
	stop     context.CancelCauseFunc
	result   *Result
	outcome  apply.Result
	ended    *apply.Event
	// histories and origin are set under the locks. A history that can't be read is missing.
	histories map[string]*history.Writer
	origin    state.Origin
	username  func() (string, error)
	// secretNamespaces has the namespaces with earlier secret values, and interrupted the earlier runs that
	// --atomic would undo too. Both are by manifest.
	secretNamespaces map[string]sets.Set[string]
	interrupted      map[string]*rollback.Interrupted
}

// PlanApply builds the manifests of a source and plans to apply them. It writes nothing.
func PlanApply(ctx context.Context, loader *input.Loader, o Options) (*Run, error) {
	return Run{options: o, loader: loader, started: loader.Clock.Now(), plan: planApply}.start(ctx)
}

func planApply(ctx context.Context, r *Run) (*Planned, error) {
	o := r.options
	o.Source.FindGenerated = o.Saved != nil && o.Saved.File.AllowsGenerated()
	if err := o.Saved.checkValueKeys(o.Source.Overrides); err != nil {
		return nil, err
	}
	p, err := prepare(ctx, r.loader, o, r.started, true)
	if err != nil {
		return nil, err
	}
	err = p.loaded.NeedRecord()
	if err != nil && !o.DryRun {
		return nil, err
	}
	err = p.loaded.CheckMayPrune(p.records)
	if err != nil && o.Plan.Prune {
		return nil, err
	}
	if err := p.checkFrozen(o); err != nil {
		return nil, err
	}
	if err := p.targets.checkAssumed(p.lookup, p.loaded.Selected); err != nil {
		return nil, err
	}
	if err := p.placeRecords(ctx); err != nil {
		return nil, err
	}
	return p.plan(ctx, withSettings(o.Plan, p.loaded))
}

// start returns a copy of the run with a new plan, and with the reasons not to execute it.
func (r Run) start(ctx context.Context) (*Run, error) {
	r.options.Plan.NoWait = r.options.Apply.NoWait
	var err error
	r.planned, err = r.plan(ctx, &r)
	if err != nil {
		return nil, err
	}
	awaitRights := r.askForRights(ctx)
	if err := r.planned.FindEffects(ctx, report.Selection{}); err != nil {
		return nil, err
	}
	r.forbiddenErr = r.checkRights(ctx, awaitRights)
	if r.forbiddenErr == nil {
		r.obstacleErr = cmp.Or(r.checkSavedPlan(ctx), r.findObstacle())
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

// IsForbidden reports whether the user lacks rights for the plan. The Obstacle lists them.
func (r *Run) IsForbidden() bool { return r.forbiddenErr != nil }

// Unrecorded returns the records that a destroy has found missing.
func (r *Run) Unrecorded() []*state.Record { return r.planned.unrecorded }

// Obstacle returns the reason why Execute would refuse to start, or nil.
func (r *Run) Obstacle() error { return cmp.Or(r.forbiddenErr, r.obstacleErr) }

// Question returns the question that the user must confirm before Execute. It is empty if Execute
// writes nothing.
func (r *Run) Question() string {
	switch {
	case r.forbiddenErr != nil || r.obstacleErr != nil || r.options.DryRun || !r.hasWork():
		return ""
	case r.options.Plan.Destroys:
		return "Destroy these objects"
	case r.destination != nil && hasWrites(r.planned.Plan):
		return fmt.Sprintf("Roll back to revision %d", r.destination.Number)
	case hasWrites(r.planned.Plan):
		return "Apply these changes"
	}
	return "" // the run only waits
}

// hasWork reports whether the run has anything to do. Destroy also deletes a record whose objects
// are all missing.
func (r *Run) hasWork() bool {
	p := r.planned.Plan
	return hasWork(p) ||
		slices.ContainsFunc(p.Manifests, r.removesRecord) ||
		slices.ContainsFunc(p.Manifests, r.continuesInterrupted) ||
		r.resumesWaiting(p)
}

// removesRecord reports whether the run deletes the record of a manifest.
func (r *Run) removesRecord(m plan.Manifest) bool {
	return r.coversRecord(m) && !r.keepsPreview(m.Name, r.planned.Plan.Leftover)
}

// coversRecord reports whether the run destroys all of a manifest.
func (r *Run) coversRecord(m plan.Manifest) bool {
	isWhole := !r.planned.Plan.Partial(m.Name) && m.OnlyNamespace == ""
	return r.options.Plan.Destroys && m.Record != nil && m.Record.Exists && isWhole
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
func (p *Prepared) masker(show bool) mask.Masker {
	return p.loader.Masker(show).WithRules(rules.MaskRules(p.rules))
}
