package run

import (
	"context"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/journal"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// amender stores the amendments of one run. Its writer must hold no lock.
type amender struct {
	*writer
	compared *objectPlan
	run      journal.FinishedRun
	// describe is only needed after a success. files is nil for a rollback.
	describe describer
	files    *builtFiles
}

// newAmender takes the transaction of the records that the run has written, which may be zero.
func (w *writer) newAmender(compared *objectPlan, written *transaction) *amender {
	run := journal.FinishedRun{
		Plan:      compared.Plan,
		Outcome:   written.outcome,
		Written:   sets.KeySet(written.held),
		Exposed:   written.exposed,
		HasWaited: !w.options.Apply.NoWait,
	}
	return &amender{writer: w, compared: compared, run: run}
}

// amendAfterSuccess stores what a successful run knows about the records that it hasn't written. files is nil for a rollback.
func (w *writer) amendAfterSuccess(ctx context.Context, compared *objectPlan, files *builtFiles, written *transaction, describe describer) {
	a := w.newAmender(compared, written)
	a.describe = describe
	a.files = files
	killed := sets.New[string]()
	differing := sets.New[string]()
	for _, m := range a.run.ListUnwritten() {
		if m.Record.LastRun.Result == state.ResultRunning && !compared.conn.store.IsRunning(ctx, m.Record.Address()) {
			killed.Insert(m.Name)
		}
		if files != nil && compared.conn.loaded.Selected[m.Name] && files.hasOtherOverrides(m) {
			differing.Insert(m.Name)
		}
	}
	a.store(ctx, append(a.run.ListConfirmations(killed), a.run.ListOverrideChanges(differing)...))
	a.store(ctx, a.listPasswordHidings(ctx))
}

// amendJobEnds may also follow a failure.
func (w *writer) amendJobEnds(ctx context.Context, compared *objectPlan, written *transaction) {
	a := w.newAmender(compared, written)
	a.store(ctx, a.run.ListJobEnds())
}

// store writes each amendment under a lock of its own. A failure doesn't fail the run, whose objects are written.
func (a *amender) store(ctx context.Context, all []journal.Amendment) {
	for _, one := range all {
		if ctx.Err() != nil {
			return
		}
		if err := a.storeOne(ctx, one); err != nil {
			a.result.Findings.Add(one.DescribeFailure(err))
		}
	}
}

func (a *amender) storeOne(ctx context.Context, one journal.Amendment) error {
	if err := a.lockRecords(ctx, a.compared.conn, one.Manifest); err != nil {
		return err
	}
	defer a.unlock(ctx)
	session := a.held[one.Manifest.Name]
	if one.IsOvertaken(session.Record()) {
		return nil
	}
	switch one.Type {
	case journal.ConfirmReady, journal.StoreOverrides:
		return a.saveGoodRevision(ctx, session, one)
	case journal.HidePasswords:
		return a.savePasswordHashes(ctx, session, one.Manifest.Name)
	default:
		return saveJobEnds(ctx, session, one)
	}
}

func (a *amender) saveGoodRevision(ctx context.Context, session *state.Session, one journal.Amendment) error {
	if a.files != nil {
		if err := a.files.ensureHashKeyForFiles(ctx, a.compared, &a.result.Findings); err != nil {
			return err
		}
	}
	now := session.Record()
	tx := a.begin(ctx, a.compared, func(m plan.Manifest) journal.Intent {
		it := a.describe(m)
		it.FollowsRollback = one.Type == journal.StoreOverrides && followsRollback(now)
		return it
	})
	defer tx.journal.FinishRevisions(ctx)
	tx.journal.StoreIntents()
	session.Announce(nil)
	for _, o := range a.compared.Plan.Objects {
		e, _ := now.Find(o.Ref)
		if e.Awaited {
			e.Awaited = false
			session.Applied(e)
		}
	}
	name := one.Manifest.Name
	tx.markEnd(apply.Result{HasStarted: true, Objects: a.run.Outcome.Objects, Succeeded: map[string]bool{name: true}})
	if err := session.Save(ctx, true, state.Metadata{GitCommitHash: tx.commit}); err != nil {
		return err
	}
	if one.IsAnnounced {
		a.result.Confirmed = append(a.result.Confirmed, name)
	}
	return nil
}

func saveJobEnds(ctx context.Context, session *state.Session, one journal.Amendment) error {
	session.KeepLastRun()
	for _, e := range one.ListEndedEntries(session.Record()) {
		session.Applied(e)
	}
	return session.Save(ctx, false, state.Metadata{})
}
