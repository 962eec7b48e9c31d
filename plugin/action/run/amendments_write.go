package run

import (
	"context"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// amender stores the amendments of one run. Its writer must hold no lock.
type amender struct {
	*writer
	compared *objectPlan
	run      finishedRun
	// describe is only needed after a success. files is nil for a rollback.
	describe describer
	files    *builtFiles
}

// newAmender takes the transaction of the records that the run has written, which may be zero.
func (w *writer) newAmender(compared *objectPlan, written *transaction) *amender {
	run := finishedRun{
		plan:      compared.Plan,
		outcome:   written.outcome,
		written:   sets.KeySet(written.held),
		exposed:   written.exposed,
		hasWaited: !w.options.Apply.NoWait,
	}
	return &amender{writer: w, compared: compared, run: run}
}

// amendAfterSuccess stores what a successful run knows about the records that it hasn't written. files is nil for a rollback.
func (w *writer) amendAfterSuccess(ctx context.Context, compared *objectPlan, files *builtFiles, written *transaction, describe describer) {
	a := w.newAmender(compared, written)
	a.describe = describe
	a.files = files
	killed := sets.New[string]()
	lacking := sets.New[string]()
	for _, m := range a.run.listUnwritten() {
		if m.Record.LastRun.Result == state.ResultRunning && !compared.conn.store.IsRunning(ctx, m.Record.Address()) {
			killed.Insert(m.Name)
		}
		if files != nil && compared.conn.loaded.Selected[m.Name] && files.compareOverrides(m).HasMissing() {
			lacking.Insert(m.Name)
		}
	}
	a.store(ctx, append(a.run.listConfirmations(killed), a.run.listOverrideDrops(lacking)...))
	a.store(ctx, a.listPasswordHidings(ctx))
}

// amendJobEnds may also follow a failure.
func (w *writer) amendJobEnds(ctx context.Context, compared *objectPlan, written *transaction) {
	a := w.newAmender(compared, written)
	a.store(ctx, a.run.listJobEnds())
}

// store writes each amendment under a lock of its own. A failure doesn't fail the run, whose objects are written.
func (a *amender) store(ctx context.Context, all []amendment) {
	for _, one := range all {
		if ctx.Err() != nil {
			return
		}
		if err := a.storeOne(ctx, one); err != nil {
			a.result.Findings.Add(one.describeFailure(err))
		}
	}
}

func (a *amender) storeOne(ctx context.Context, one amendment) error {
	if err := a.lockRecords(ctx, a.compared.conn, one.manifest); err != nil {
		return err
	}
	defer a.unlock(ctx)
	session := a.held[one.manifest.Name]
	if one.isOvertaken(session.Record()) {
		return nil
	}
	switch one.typ {
	case confirmReady:
		return a.saveGoodRevision(ctx, session, one)
	case dropOverrides:
		return a.saveOverrides(ctx, session, one)
	case hidePasswords:
		return a.savePasswordHashes(ctx, session, one.manifest.Name)
	default:
		return saveJobEnds(ctx, session, one)
	}
}

func (a *amender) saveGoodRevision(ctx context.Context, session *state.Session, one amendment) error {
	now := session.Record()
	tx := a.begin(ctx, a.compared, a.describe)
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
	name := one.manifest.Name
	tx.markEnd(apply.Result{HasStarted: true, Objects: a.run.outcome.Objects, Succeeded: map[string]bool{name: true}})
	if err := session.Save(ctx, true, state.Metadata{GitCommitHash: tx.commit}); err != nil {
		return err
	}
	if one.isAnnounced {
		a.result.Confirmed = append(a.result.Confirmed, name)
	}
	return nil
}

func (a *amender) saveOverrides(ctx context.Context, session *state.Session, one amendment) error {
	metadata := session.Record().Metadata
	if err := a.files.ensureHashKeyForFiles(ctx, a.compared, &a.result.Findings); err != nil {
		return err
	}
	intent := a.describe(one.manifest)
	origin := intent.NewOrigin()
	origin.Username = a.findUsername(ctx, a.compared.conn.client)
	session.ReplaceOverrides(origin, intent.Record.Renderings)
	return session.Save(ctx, true, metadata)
}

func saveJobEnds(ctx context.Context, session *state.Session, one amendment) error {
	session.KeepLastRun()
	for _, e := range one.listEndedEntries(session.Record()) {
		session.Applied(e)
	}
	return session.Save(ctx, false, state.Metadata{})
}
