package releases

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

func TestRulesForReleases(t *testing.T) {
	key := state.Key{Manifest: "web", Version: "v1", Kind: "ConfigMap", Namespace: "shop", Name: "old"}
	announce := AnnounceTakeovers([]Takeover{{Manifest: "web", former: []formerObject{{entry: state.Entry{Key: key}}}}})
	hooks := Set{Results: []builder.Result{{Manifest: "web"}}}.UpdateDeletionHooks
	recorded := []state.ReleaseHooks{{Release: "gone", Hooks: []string{"pre-delete Job save"}}}
	type outcome struct {
		isRepaired, skipsWait bool
		leftover, remarks     int
	}
	for name, c := range map[string]struct {
		rule     planner.Rule
		object   string
		op       plan.Op
		recorded []state.ReleaseHooks
		want     outcome
	}{
		"a takeover that writes":        {announce, "new", plan.OpUpdate, nil, outcome{}},
		"a takeover without a write":    {announce, "new", plan.OpNone, nil, outcome{isRepaired: true}},
		"a former object":               {announce, "old", plan.OpUpdate, nil, outcome{skipsWait: true, leftover: 1}},
		"no deletion hooks":             {hooks, "old", plan.OpDelete, nil, outcome{}},
		"the hooks of a removed chart":  {hooks, "new", plan.OpNone, recorded, outcome{isRepaired: true}},
		"a deletion without those runs": {hooks, "old", plan.OpDelete, recorded, outcome{isRepaired: true, remarks: 1}},
	} {
		o := &plan.Object{Manifest: "web", Ref: key.Ref(), Key: key, Op: c.op, Desired: object.Object{Body: map[string]any{}}}
		o.Ref.Name = c.object
		rec := state.RecordOf("web", nil)
		rec.Exists, rec.DeleteHooks = true, c.recorded
		start := plan.Plan{Objects: []*plan.Object{o}, Manifests: []plan.Manifest{{Name: "web", Record: rec}}}
		p, err := planner.Planner{}.Finish(t.Context(), start, planner.Inputs{RuleList: planner.RuleList{Finish: []planner.Rule{c.rule}}})
		require.NoError(t, err, name)
		assert.Equal(t, c.want, outcome{p.Manifests[0].Repair.IsNeeded(), o.Strategy.NoWait, len(p.Leftover), len(p.Remarks)}, name)
	}
}
