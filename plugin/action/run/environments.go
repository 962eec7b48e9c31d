package run

import (
	"context"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// strayRecords is the rule for the records of a manifest that no environment selects.
type strayRecords struct {
	targets  targets
	describe func(*state.Record) []string
}

func (conn *connection) newStrayRecords() strayRecords {
	return strayRecords{targets: conn.targets, describe: conn.lookup.DescribeStrays}
}

// announce adds the records that an environment continues to a plan. It warns about the others at
// the first run of an environment, and if the run prunes.
func (r strayRecords) announce(_ context.Context, d *planner.Draft) (decided planner.Decision, _ error) {
	for _, m := range d.Plan.Manifests {
		rec := m.Record
		if rec == nil || rec.Qualifier == "" || r.targets[m.Name].IsInstallation {
			continue
		}
		former, _, continues := rec.FormerEnvironment()
		if continues {
			reason := fmt.Sprintf("environment %s continues the record %s",
				rec.Qualifier, records.DescribeStray(former))
			note := plan.Note(plan.TypeRecord, "manifest %s: %s", m.Name, reason).In(m.Name)
			decided = append(decided, planner.Repair(m.Name, reason), planner.Remark(note))
		}
		if continues || d.WantsPruning() || !rec.Exists {
			var cautions plan.Findings
			cautions.AddEach(plan.SeverityCaution, plan.TypeRecord, r.describe(rec))
			decided = append(decided, planner.Remark(cautions...))
		}
	}
	return decided, nil
}

// includeUnclearEntries implements --change-namespace for entries that may belong to another environment.
func (set *manifestSet) includeUnclearEntries() {
	for i, in := range set.manifests {
		if in.Record != nil {
			set.manifests[i].Record = in.Record.WithUnclear()
			set.records[in.Manifest] = set.manifests[i].Record
		}
	}
}
