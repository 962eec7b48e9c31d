package run

import (
	"bytes"
	"context"
	"errors"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Options are the options of a run that writes.
type Options struct {
	Source *Source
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
	// Agreed writes without confirmation.
	Agreed bool
	// ChangeNamespace lets --prune delete objects that -n moves to another namespace.
	ChangeNamespace bool
	// Atomic refuses a plan that can't be applied completely, and rolls back a failed run.
	Atomic bool
	// ShowSecrets shows values of Secrets in messages.
	ShowSecrets bool
	// ReasonsShown says that the user sees the reasons of refusals in the plan. Errors omit them.
	ReasonsShown bool
	// Saved is the only plan that the run may apply; nil allows any plan.
	Saved *SavedPlan
}

// Display shows a run to the user and asks for confirmation.
type Display interface {
	// ShowPlan shows the planned changes.
	ShowPlan(ctx context.Context, p *plan.Plan) error
	// Confirm asks the user to confirm a plan. An error ends the run before it writes. If except
	// isn't nil, the user wants to see a new plan without these objects.
	Confirm(ctx context.Context, question string, p *plan.Plan) (except map[object.Ref]bool, err error)
	// ShowProgress returns a function that receives the events of a run, and a function that ends
	// the display.
	ShowProgress() (receive func(apply.Event), end func(), err error)
	// ShowUnwritten receives the events of a run that ends without writing.
	ShowUnwritten(events []apply.Event) error
}

// Apply builds the manifests of a source, shows the changes, asks for confirmation, and applies and
// records these changes.
func (h *Host) Apply(ctx context.Context, o Options, d Display) error {
	if o.Saved != nil {
		o.Source.Releases = o.Saved.File.Releases
	}
	r := &writingRun{Options: o, host: h, display: d}
	var input bytes.Buffer // standard input can only be read once
	r.plan = func(ctx context.Context) (*Planned, error) {
		replaying := *h
		replaying.In = io.MultiReader(bytes.NewReader(input.Bytes()), io.TeeReader(h.In, &input))
		p, err := replaying.Prepare(ctx, o.Source, o.Requests)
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
		p.store.Wait = o.LockTimeout
		return p.Plan(ctx, r.Plan)
	}
	return r.run(ctx)
}

// writingRun is a run that writes. Apply, Destroy and Adopt only differ in their plan.
type writingRun struct {
	Options
	host    *Host
	display Display
	// plan returns a new plan. It is called again if another run has changed a record in the
	// meantime.
	plan func(ctx context.Context) (*Planned, error)
	// planned is the latest plan.
	planned *Planned
	// destroys marks a run that deletes all objects in its records, and then the records.
	destroys bool
}

func (r *writingRun) run(ctx context.Context) error {
	var err error
	if r.planned, err = r.plan(ctx); err != nil {
		return err
	}
	if err := r.checkRights(ctx); err != nil {
		return r.endUnwritten(ctx, err)
	}
	if err := r.display.ShowPlan(ctx, r.planned.Plan); err != nil {
		return err
	}
	r.planned.reportUnfinishedRuns()
	if err := r.checkSavedPlan(ctx); err != nil {
		return err
	}
	if end, err := r.mustEnd(); end {
		return r.endUnwritten(ctx, err)
	}
	if !r.hasWork() {
		return r.endUnwritten(ctx, r.finishUnchanged(ctx))
	}
	switch except, err := r.confirm(ctx); {
	case err != nil:
		return err
	case except != nil:
		r.Plan.Except = except
		return r.run(ctx)
	}
	return r.write(ctx)
}

// write locks the records and applies the plan. If this fails, it rolls back.
func (r *writingRun) write(ctx context.Context) error {
	held, err := r.lock(ctx)
	defer held.release(ctx, r.host)
	if err != nil {
		return err
	}
	if !r.hasWork() { // another run has already made the changes
		return r.endUnwritten(ctx, r.finishUnchanged(ctx))
	}
	held.describe(r.planned, r.Saved.digest())
	pods := r.podsWithLogs(ctx)
	result, err := r.apply(ctx, held)
	r.printLogs(ctx, pods)
	if err != nil {
		return r.explainUnsaved(result, err)
	}
	if !r.Atomic {
		r.updateFormerOwners(ctx, result)
	}
	if err := r.reportOutcome(result); err != nil {
		return r.rollBack(ctx, held, result, err)
	}
	if r.destroys {
		whole := maps.Clone(held)
		maps.DeleteFunc(whole, func(name string, _ *state.Session) bool { return r.planned.Plan.Partial(name) })
		return r.host.deleteRecords(ctx, whole)
	}
	if r.Atomic {
		r.updateFormerOwners(ctx, result)
	}
	r.planned.finishTakeovers(ctx)
	r.planned.printTexts(r.ShowSecrets)
	return errors.Join(r.planned.runTests(ctx, r.planned.loaded.fileTests()), plan.Unchecked(r.planned.Plan.Leftover))
}

// hasWork reports whether the run has anything to do. Destroy also deletes a record whose objects
// are all missing.
func (r *writingRun) hasWork() bool {
	p := r.planned.Plan
	return hasWork(p) || slices.ContainsFunc(p.Manifests, r.removesRecord) || r.resumesWaiting(p)
}

// removesRecord reports whether the run deletes the record of a manifest.
func (r *writingRun) removesRecord(m plan.Manifest) bool {
	return r.destroys && m.Record != nil && m.Record.Exists && !r.planned.Plan.Partial(m.Name)
}

// hasWork reports whether a plan writes, or waits for objects that another user or a controller
// creates.
func hasWork(p *plan.Plan) bool {
	return writes(p) || slices.ContainsFunc(p.Objects, func(o *plan.Object) bool { return o.Op == plan.OpExists })
}

// writes reports whether a plan writes an object or a record.
func writes(p *plan.Plan) bool {
	return slices.ContainsFunc(p.Objects, func(o *plan.Object) bool { return o.Op.Writes() }) ||
		slices.ContainsFunc(p.Manifests, func(m plan.Manifest) bool { return m.Repair != "" })
}

// confirm asks for confirmation, unless the run only waits.
func (r *writingRun) confirm(ctx context.Context) (except map[object.Ref]bool, err error) {
	question := "Apply these changes"
	switch {
	case r.destroys:
		question = "Destroy these objects"
	case !writes(r.planned.Plan):
		return nil, nil
	}
	if r.Agreed {
		return nil, nil
	}
	return r.display.Confirm(ctx, question, r.planned.Plan)
}

// masker hides secret values in messages, including those that the rules in the files select.
func (r *writingRun) masker() mask.Masker {
	m := mask.Default()
	m.Show = r.ShowSecrets
	m.Rules = append(m.Rules, rules.MaskRules(r.planned.rules)...)
	return m
}
