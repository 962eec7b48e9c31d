package run

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// confirmUnchanged stores a good revision for the manifests whose last run has failed, or ended while it waited. This
// run has succeeded without a write to their records. written is the transaction of the other records. The writer must
// hold no lock.
func (w *writer) confirmUnchanged(ctx context.Context, base *basePlan, written *transaction, describe describer) {
	hasSeenReady := !w.options.Apply.NoWait && (written.outcome.HasStarted || !base.Plan.HasUnready())
	for _, m := range base.Plan.Manifests {
		if written.held[m.Name] != nil || m.Record == nil || omitsOpenWork(base.Plan, m.Name) {
			continue
		}
		last := m.Record.LastRun
		isOfManifest := func(o *plan.Object) bool { return o.Manifest == m.Name }
		isSelected := len(base.Plan.Omitted) == 0 || slices.ContainsFunc(base.Plan.Objects, isOfManifest)
		hasFailedChanges := last.HasFailedChanges && isSelected && last.Result != state.ResultRunning
		isReady := hasSeenReady || last.Result == state.ResultDone
		if !isReady || (!hasFailedChanges && !base.hasEndedInWait(ctx, m)) {
			continue
		}
		if err := w.confirm(ctx, base, m, written.outcome.Objects, describe); err != nil {
			w.result.Findings.Add(plan.Warning(plan.TypeHistory,
				"manifest %s: the history doesn't know that its objects are ready now: %v", m.Name, err).In(m.Name))
		}
	}
}

// omitsOpenWork reports whether the user's selection omits an object of a manifest that differs or is awaited.
func omitsOpenWork(p *plan.Plan, manifest string) bool {
	isAwaited := func(o *plan.Object) bool { return o.Awaited && o.Manifest == manifest }
	return p.Partial(manifest) || slices.ContainsFunc(p.Omitted, isAwaited)
}

func (base *basePlan) hasEndedInWait(ctx context.Context, m plan.Manifest) bool {
	isAwaited := func(o *plan.Object) bool { return o.Awaited && o.Manifest == m.Name }
	switch m.Record.LastRun.Result {
	case state.ResultRunning:
		return !base.setup.store.IsRunning(ctx, m.Record.Address())
	case state.ResultFailed, state.ResultPartial:
		return slices.ContainsFunc(base.Plan.Objects, isAwaited)
	}
	return false
}

// confirm stores the good revision of one manifest. seen are the objects that the run has waited for.
func (w *writer) confirm(
	ctx context.Context, base *basePlan, m plan.Manifest, seen []apply.ObjectResult, describe describer,
) error {
	if err := w.lockRecords(ctx, base.setup, m); err != nil {
		return err
	}
	defer w.unlock(ctx)
	session := w.held[m.Name]
	now := session.Record()
	if now.Revision() != m.Record.Revision() && !isExpectedChange(m.Record, now) {
		return nil // a later run has its own result
	}
	tx := w.begin(ctx, base, describe)
	defer tx.journal.FinishRevisions(ctx)
	tx.journal.StoreIntents()
	session.Announce(nil)
	for _, o := range base.Plan.Objects {
		e, _ := now.Find(o.Ref)
		if e.Awaited {
			e.Awaited = false
			session.Applied(e)
		}
	}
	tx.markEnd(apply.Result{HasStarted: true, Objects: seen, Succeeded: map[string]bool{m.Name: true}})
	if err := session.Save(ctx, true, state.Metadata{GitCommitHash: tx.commit}); err != nil {
		return err
	}
	isUnseen := func(o *plan.Object) bool {
		return o.Manifest == m.Name && o.Finished && o.JobEnd == readiness.JobUnseen
	}
	if m.Record.LastRun.Result != state.ResultDone && !slices.ContainsFunc(base.Plan.Objects, isUnseen) {
		w.result.Confirmed = append(w.result.Confirmed, m.Name)
	}
	return nil
}
