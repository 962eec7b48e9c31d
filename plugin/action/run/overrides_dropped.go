package run

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// storeDroppedOverrides updates the records of the unchanged manifests that no longer need an override of their last
// run. Otherwise the next change would get a warning about that override. written is the transaction of the other
// records. The writer must hold no lock.
func (w *writer) storeDroppedOverrides(ctx context.Context, p *FullPlan, written *transaction, describe describer) {
	for _, m := range p.Plan.Manifests {
		if written.held[m.Name] != nil || !p.dropsNeedlessOverride(m) || ctx.Err() != nil {
			continue
		}
		if err := w.replaceOverrides(ctx, p, m, describe); err != nil {
			w.result.Findings.Add(plan.Note(plan.TypeHistory,
				"manifest %s: the record keeps the overrides of the last run, so the next change may get the warning %s: %v",
				m.Name, plan.TypeDroppedOverride, err).In(m.Name))
		}
	}
}

// dropsNeedlessOverride reports whether no object or hook of a manifest differs, although the run lacks an override.
func (p *FullPlan) dropsNeedlessOverride(m plan.Manifest) bool {
	if m.Record == nil || !m.Record.Exists || m.Record.LastRun.Result == state.ResultRunning {
		return false
	}
	isUnchanged := !p.Plan.HasChanges(m.Name) && !p.Plan.Partial(m.Name)
	return isUnchanged && p.files.setup.loaded.Selected[m.Name] && p.files.compareOverrides(m).HasMissing()
}

func (w *writer) replaceOverrides(ctx context.Context, p *FullPlan, m plan.Manifest, describe describer) error {
	setup := p.base.setup
	if err := w.lockRecords(ctx, setup, m); err != nil {
		return err
	}
	defer w.unlock(ctx)
	session := w.held[m.Name]
	now := session.Record()
	if now.Revision() != m.Record.Revision() && !isExpectedChange(m.Record, now) {
		return nil // a later run has stored its own overrides
	}
	if err := p.files.ensureHashKeyForFiles(ctx, p.base, &w.result.Findings); err != nil {
		return err
	}
	it := describe(m)
	origin := it.NewOrigin()
	origin.Username = w.findUsername(ctx, setup.client)
	session.ReplaceOverrides(origin, it.Record.Renderings)
	return session.Save(ctx, true, now.Metadata)
}
