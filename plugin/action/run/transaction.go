package run

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/journal"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/secrethistory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// transaction is a plan while it is written under the locks of its records. The zero value belongs to a run that hasn't
// begun to write.
type transaction struct {
	base *basePlan
	// records are those that the plan was made from.
	records map[string]*state.Record
	held    locks
	journal *journal.Journal
	remarks *plan.Findings
	// keepers has the earlier secret values of each manifest.
	keepers map[string]*secrethistory.Keeper
	// client writes the objects and the hooks.
	client *secrethistory.QuotaClient
	commit string
	// outcome is that of the plan. It doesn't change if --atomic then restores objects.
	outcome apply.Result
}

// begin describes the run for each locked manifest, and opens its journal.
func (w *writer) begin(ctx context.Context, base *basePlan, describe describer) *transaction {
	tx := &transaction{
		base:    base,
		records: base.planIn.records,
		held:    w.held,
		remarks: &w.result.Findings,
		keepers: base.planIn.newSecretKeepers(),
	}
	tx.client = base.setup.newQuotaClient(tx.keepers)
	run := journal.Run{
		Plan:            base.Plan,
		Hasher:          base.planIn.hasher,
		Records:         tx.records,
		RecordNamespace: base.setup.store.RecordNamespace,
		Sessions:        map[string]journal.Session{},
		Keepers:         tx.keepers,
		Cluster:         base.setup.client,
		Username:        w.findUsername(ctx, base.setup.client),
		MaxRevisions:    w.options.MaxRevisions,
		DropsSecrets:    base.setup.dropsSecrets,
	}
	locked := slice.Filter(base.Plan.Manifests, func(m plan.Manifest) bool { return w.held[m.Name] != nil })
	movedIn := cluster.Map(locked, func(m plan.Manifest) journal.Import {
		return base.findMovedIn(ctx, m.Name, w.held[m.Name].Record())
	})
	intents := map[string]*journal.Intent{}
	for i, m := range locked {
		it := describe(m)
		it.Revision = w.signRevision(base, it.Revision, run.Username)
		it.MovedIn = movedIn[i]
		intents[m.Name] = &it
		run.Sessions[m.Name] = w.held[m.Name]
		tx.commit = it.Revision.Commit
	}
	tx.journal = journal.Begin(ctx, run, intents, tx.remarks)
	return tx
}

func (tx *transaction) markEnd(outcome apply.Result) {
	tx.outcome = outcome
	tx.journal.MarkEnd(outcome)
}
