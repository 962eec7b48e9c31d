package run

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// announceStrays adds the records that an environment continues to a plan. It warns about the others at
// the first run of an environment, and if the run prunes.
func (conn *connection) announceStrays(_ context.Context, d *planner.Draft) (decided planner.Decision, _ error) {
	for _, m := range d.Plan.Manifests {
		rec := m.Record
		if rec == nil || rec.Qualifier == "" || conn.targets[m.Name].IsInstallation {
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
			cautions.AddEach(plan.SeverityCaution, plan.TypeRecord, conn.lookup.DescribeStrays(rec))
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

// confinePreviewHooks refuses a hook of a preview that would replace the hook of another environment. No record
// lists hooks, so only a name that contains the preview's name shows that a live hook is its own.
func (f *builtFiles) confinePreviewHooks(ctx context.Context, d *planner.Draft) (decided planner.Decision, _ error) {
	bounds := f.preview
	if len(bounds.Hosts) == 0 {
		return nil, nil
	}
	hooks := plan.IndexHooks(f.releases().ListHookRuns(d.Plan))
	for _, ref := range slices.SortedFunc(maps.Keys(hooks), object.CompareRefs) {
		environment := bounds.Hosts[ref.Namespace]
		if environment == "" || ref.Namespace == bounds.Own {
			continue
		}
		live, err := f.conn.client.Lookup(ctx, object.GVKOf(hooks[ref]).GroupVersion().String(), ref.Kind, ref.Namespace, ref.Name)
		if err != nil {
			return nil, err
		}
		if len(live) > 0 && !strings.Contains(ref.Name, f.conn.loaded.File.Environment.Name) {
			return nil, host.Refuse("the hook %s exists, and its namespace belongs to environment %s: add the preview's name to the hook's name, or %s",
				ref, environment, planner.PreviewAdvice)
		}
		decided = append(decided, planner.Remark(plan.Caution(plan.TypeHook,
			"%s: the preview runs this hook in the namespace of environment %s",
			ref, environment).About(ref)))
	}
	return decided, nil
}
