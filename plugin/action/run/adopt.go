package run

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/journal"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Adopt is a Run that records the objects of another tool and takes over their fields. It changes no values.
type Adopt struct {
	pendingRun
	loader  *input.Loader
	options Options
	from    Adoption
	// takeovers has the release, if the other tool is Helm.
	takeovers []releases.Takeover
}

// PlanAdoption plans an Adopt. It writes nothing.
func PlanAdoption(ctx context.Context, loader *input.Loader, o Options, from Adoption) (*Adopt, error) {
	a := &Adopt{loader: loader, options: o, from: from}
	if err := a.plan(ctx); err != nil {
		return nil, err
	}
	return a, a.review(ctx)
}

// Without implements Run.
func (a *Adopt) Without(ctx context.Context, except map[object.Ref]bool) (Run, error) {
	o := a.options
	o.Plan.Except = except
	return PlanAdoption(ctx, a.loader, o, a.from)
}

// plan proposes a run in which the desired objects equal the live ones.
func (a *Adopt) plan(ctx context.Context) error {
	source := a.options.Source
	source.Manifests = []string{a.from.Manifest}
	loaded, err := a.loader.LoadForState(source)
	if err != nil {
		return err
	}
	set, err := openManifestSet(ctx, a.loader, loaded, a.options)
	if err != nil {
		return err
	}
	set.conn.loaded = loaded.Source.WithoutFiles() // the file only selects and guards the cluster
	from := a.from
	from.Manifest = loaded.Source.Manifests[0]
	takeovers, err := addAdopted(ctx, set, from)
	if err != nil {
		return err
	}
	policy := a.options.Plan
	policy.Refresh = true
	settings := set.preparePlanner(policy)
	compared, err := set.compare(ctx, settings, planner.Inputs{Manifests: set.manifests, RuleList: listAdoptionRules(set, takeovers)})
	if err != nil {
		return err
	}
	takeovers = releases.ListFinished(compared.Plan, takeovers)
	compared.review.Findings.Add(set.newReleases(nil).CheckFlux(ctx, compared.Plan, takeovers, true)...)
	compared.addEarlierRemarks()
	a.takeovers = takeovers
	a.pendingRun = newPendingRun(compared, a.options, "Apply these changes")
	return nil
}

// planAgain implements replanner.
func (a *Adopt) planAgain(ctx context.Context, w *writer, changed *records.ChangedError) (*pendingRun, error) {
	shown, err := replaceProposal(ctx, &a.pendingRun, a.plan, changed)
	if err != nil {
		return nil, err
	}
	return &a.pendingRun, w.acceptSecondPlan(ctx, &a.pendingRun, changed, hasShownChanges(shown, a.Plan(), changed))
}

// Execute implements Run.
func (a *Adopt) Execute(ctx context.Context, observer Observer) (*Result, error) {
	w := newWriter(a.options, observer)
	var outcome apply.Result
	err := a.Obstacle()
	if a.mayWrite() {
		outcome, err = a.write(ctx, w)
	}
	if a.conn.needsAdvice(ctx, err) {
		w.result.Next = a.compared.suggestNext(outcome)
	}
	return w.completeResult(ctx, a.compared, err), err
}

// write has all steps of an adoption after its confirmation.
func (a *Adopt) write(ctx context.Context, w *writer) (apply.Result, error) {
	defer w.unlock(ctx)
	if err := w.lock(ctx, &a.pendingRun, a.planAgain); err != nil {
		return apply.Result{}, err
	}
	compared := a.compared
	if !a.hasWork {
		return apply.Result{}, w.judgeUnchanged(&a.pendingRun)
	}
	if err := compared.ensureHashKey(ctx); err != nil {
		return apply.Result{}, err
	}
	tx := w.begin(ctx, compared, a.describe)
	err := w.writeObjects(ctx, tx, schedule{})
	if err == nil {
		err = judgeOutcome(tx.outcome)
	}
	if err == nil {
		w.result.TakenReleases, err = compared.set.newReleases(nil).FinishTakeovers(ctx, a.takeovers)
	}
	tx.journal.Finish(ctx)
	if w.hasRunToEnd(ctx) {
		w.warnAboutUnready(ctx, compared, tx.outcome)
	}
	return tx.outcome, err
}

// describe implements describer. The input of a record stays that of its files, unless the new objects have more.
func (a *Adopt) describe(m plan.Manifest) journal.Intent {
	it := a.compared.newIntent(m)
	if input := a.conn.describeInput(slices.ContainsFunc(a.takeovers, releases.Takeover.MayHaveUpgradeHooks)); input != history.PlainInput {
		it.Revision.Settings.Input = input
	}
	return it
}
