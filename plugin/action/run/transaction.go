package run

import (
	"context"

	"k8s.io/apimachinery/pkg/util/sets"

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
	compared *objectPlan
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
	// exposed has the manifests whose histories may have got plain passwords with the objects that moved in.
	exposed sets.Set[string]
	// outcome is that of the plan. It doesn't change if --atomic then restores objects.
	outcome apply.Result
}

// begin describes the run for each locked manifest, and opens its journal.
func (w *writer) begin(ctx context.Context, compared *objectPlan, describe describer) *transaction {
	tx := &transaction{
		compared: compared,
		records:  compared.set.records,
		held:     w.held,
		remarks:  &w.result.Findings,
		keepers:  compared.set.newSecretKeepers(),
		exposed:  sets.New[string](),
	}
	tx.client = compared.conn.newQuotaClient(tx.keepers)
	run := journal.Run{
		Plan:            compared.Plan,
		Hasher:          compared.set.hasher,
		Records:         tx.records,
		RecordNamespace: compared.conn.store.RecordNamespace,
		Sessions:        map[string]journal.Session{},
		Keepers:         tx.keepers,
		Cluster:         compared.conn.client,
		Username:        w.findUsername(ctx, compared.conn.client),
		MaxRevisions:    w.options.MaxRevisions,
		DropsSecrets:    compared.conn.dropsSecrets,
	}
	locked := slice.Filter(compared.Plan.Manifests, func(m plan.Manifest) bool { return w.held[m.Name] != nil })
	movedIn := cluster.Map(locked, func(m plan.Manifest) journal.Import {
		return compared.findMovedIn(ctx, m.Name, w.held[m.Name].Record())
	})
	intents := map[string]*journal.Intent{}
	for i, m := range locked {
		it := describe(m)
		it.Revision = w.signRevision(compared, it.Revision, run.Username)
		it.MovedIn = movedIn[i]
		intents[m.Name] = &it
		run.Sessions[m.Name] = w.held[m.Name]
		tx.commit = it.Revision.Commit
	}
	tx.journal = journal.Begin(ctx, run, intents, tx.remarks)
	for name := range tx.journal.Histories() {
		if intents[name].MovedIn.MayHavePlainPasswords {
			w.held[name].NotePlainPasswords()
			tx.exposed.Insert(name)
		}
	}
	return tx
}

func (tx *transaction) markEnd(outcome apply.Result) {
	tx.outcome = outcome
	tx.journal.MarkEnd(outcome)
}
