package run

import (
	"context"
	"errors"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/journal"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// DestroyVariable is an environment variable. It must be true to destroy the manifests of a
// tazuna.yaml, as in the original tool.
const DestroyVariable = "TAZUNA_DESTROY_EXECUTABLE"

// Destroy is a Run that deletes the objects in the records of a source, and then the records.
type Destroy struct {
	pendingRun
	loader  *input.Loader
	options Options
	noHooks bool
	// charts has the rendered releases of the manifests, without their objects.
	charts     []builder.Result
	unrecorded []*state.Record
}

// PlanDestroy plans a Destroy. With noHooks it renders no charts and skips their deletion hooks. It writes nothing.
func PlanDestroy(ctx context.Context, loader *input.Loader, o Options, noHooks bool) (*Destroy, error) {
	d := &Destroy{loader: loader, options: o, noHooks: noHooks}
	if err := d.plan(ctx); err != nil {
		return nil, err
	}
	return d, d.review(ctx)
}

// Without implements Run.
func (d *Destroy) Without(ctx context.Context, except map[object.Ref]bool) (Run, error) {
	o := d.options
	o.Plan.Except = except
	return PlanDestroy(ctx, d.loader, o, d.noHooks)
}

// Unrecorded returns the records that the run has found missing.
func (d *Destroy) Unrecorded() []*state.Record { return d.unrecorded }

// plan proposes the deletion of all recorded objects.
func (d *Destroy) plan(ctx context.Context) error {
	// Read the records, and check that the user may destroy them.
	names, loaded, err := recordsToDestroy(d.loader, d.options.Source)
	if err != nil {
		return err
	}
	set, err := openManifestSet(ctx, d.loader, loaded, d.options)
	if err != nil {
		return err
	}
	unrecorded, err := addRecordsToDestroy(ctx, set, names, d.options.Plan.ChangeNamespace)
	if err != nil {
		return err
	}
	if err := checkMayDestroy(d.loader, loaded); err != nil && !d.options.DryRun {
		return err
	}

	// Render the hooks, and plan the deletions.
	hooks, err := findDeletionHooks(ctx, set, d.noHooks)
	if err != nil {
		return err
	}
	compared, err := planDeletions(ctx, set, d.options.Plan, hooks)
	if err != nil {
		return err
	}
	findings, err := hooks.review(compared)
	if err != nil {
		return err
	}
	compared.review.Findings.Add(findings...)
	compared.addEarlierRemarks()
	d.charts = hooks.charts
	d.unrecorded = unrecorded
	d.propose(compared)
	d.facts.Known = compared.findFreezes(ctx)
	return nil
}

// planDeletions plans to delete the recorded objects, and the claims that belong to deleted StatefulSets.
func planDeletions(ctx context.Context, set *manifestSet, policy planner.Policy, hooks deletionHooks) (*objectPlan, error) {
	policy.Prune = true
	policy.Refresh = true
	owners, err := addOwnedClaims(ctx, set)
	if err != nil {
		return nil, err
	}
	settings := set.preparePlanner(policy)
	if len(set.manifests) > 0 { // each deletion needs the other records
		defer settings.Claims.ReadAhead(ctx)()
	}
	for {
		manifests, err := set.conn.addKeptSecrets(ctx, policy, set.manifests)
		if err != nil {
			return nil, err
		}
		compared, err := set.compare(ctx, settings, planner.Inputs{Manifests: manifests, RuleList: hooks.listRules(set, owners)})
		if !errors.Is(err, errOtherInputs) {
			return compared, err
		}
	}
}

// propose makes a plan the current one. The run also deletes a record whose objects are all missing.
func (d *Destroy) propose(compared *objectPlan) {
	const question = "Destroy these objects"
	d.pendingRun = newPendingRun(compared, d.options, question)
	for _, m := range compared.Plan.Manifests {
		if removesRecord(compared, m) {
			d.addWork(m.Name)
			d.question = question
		}
	}
}

// planAgain implements replanner.
func (d *Destroy) planAgain(ctx context.Context, w *writer, changed *records.ChangedError) (*pendingRun, error) {
	shown, err := replaceProposal(ctx, &d.pendingRun, d.plan, changed)
	if err != nil {
		return nil, err
	}
	return &d.pendingRun, w.acceptSecondPlan(ctx, &d.pendingRun, changed, hasShownChanges(shown, d.Plan(), changed))
}

// Obstacle implements Run. A dry run also reports the objects that would stay.
func (d *Destroy) Obstacle() error {
	if err := d.pendingRun.Obstacle(); err != nil || !d.isDryRun {
		return err
	}
	return checkRemaining(d.Plan())
}

// Execute implements Run.
func (d *Destroy) Execute(ctx context.Context, observer Observer) (*Result, error) {
	w := newWriter(d.options, observer)
	var outcome apply.Result
	err := d.Obstacle()
	if d.mayWrite() {
		outcome, err = d.write(ctx, w)
	}
	if d.conn.needsAdvice(ctx, err) {
		w.result.Next = d.compared.suggestNext(outcome)
	}
	return w.completeResult(ctx, d.compared, err), err
}

// write has all steps of a destroy after its confirmation.
func (d *Destroy) write(ctx context.Context, w *writer) (apply.Result, error) {
	// Lock the records. If another run has changed one, lock plans again.
	defer w.unlock(ctx)
	if err := w.lock(ctx, &d.pendingRun, d.planAgain); err != nil {
		return apply.Result{}, err
	}
	compared := d.compared
	if !d.hasWork {
		return apply.Result{}, w.judgeUnchanged(&d.pendingRun)
	}

	// Store the intent, and delete the objects between their hooks.
	tx := w.begin(ctx, compared, describeDestroy(compared, d.charts, compared.conn.findCommit(ctx, d.charts, &w.result.Findings)))
	defer tx.journal.Finish(ctx)
	hooks := chartHooks{writer: w, tx: tx, results: d.charts}
	if err := w.writeObjects(ctx, tx, scheduleDeletions(compared, hooks)); err != nil {
		return tx.outcome, err
	}

	// Delete the records, and end the releases of those that stay.
	whole := slice.Filter(d.listToLock(), func(m plan.Manifest) bool { return isWhole(compared.Plan, m) })
	err := judgeOutcome(tx.outcome)
	if err == nil {
		w.result.RemovedRecords, err = deleteRecords(ctx, tx, whole)
	}
	return tx.outcome, errors.Join(err, endReleases(ctx, tx, whole, w.result.RemovedRecords))
}

// describeDestroy describes a destroy for the records that outlast it.
func describeDestroy(compared *objectPlan, results []builder.Result, head journal.Commit) describer {
	charts := compared.set.newReleases(results)
	return func(m plan.Manifest) journal.Intent {
		it := compared.newIntent(m)
		it.SetCommit(head)
		it.SetCharts(m.Record, charts.DescribeCharts(m.Name), charts.Renderings(m.Name))
		it.EarlierOverrides = m.Record.LastRun.Overrides
		if m.OnlyNamespace != "" { // the record stays for the other installation
			it.Record.DefaultNamespace = chooseRemainingNamespace(m)
			it.Revision.Settings.DefaultNamespace = it.Record.DefaultNamespace
		}
		return it
	}
}

func chooseRemainingNamespace(m plan.Manifest) string {
	rest := slices.DeleteFunc(m.Record.Namespaces(), func(namespace string) bool {
		return namespace == m.OnlyNamespace
	})
	if len(rest) == 1 {
		return rest[0]
	}
	return ""
}

// SuggestHelm is records.Lookup.SuggestHelm for a result of Unrecorded.
func (d *Destroy) SuggestHelm(ctx context.Context, rec *state.Record) string {
	return d.conn.lookup.SuggestHelm(ctx, rec.Manifest)
}
