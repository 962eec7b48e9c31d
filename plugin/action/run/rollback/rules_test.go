package rollback

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

func finish(t *testing.T, start plan.Plan, rules ...planner.Rule) *plan.Plan {
	t.Helper()
	p, err := planner.Planner{}.Finish(t.Context(), start, planner.Inputs{RuleList: planner.RuleList{Finish: rules}})
	require.NoError(t, err)
	return p
}

func TestLeaveUnwritable(t *testing.T) {
	claim := kinds.NewClaimRef("shop", "data")
	for name, c := range map[string]struct {
		planned          plan.Object
		isLeft, isUndone bool
	}{
		"an update":        {plan.Object{Ref: claim, Op: plan.OpUpdate}, false, false},
		"a blocked PVC":    {plan.Object{Ref: claim, Op: plan.OpBlocked}, true, false},
		"a blocked Job":    {plan.Object{Ref: object.Ref{Group: "batch", Kind: "Job"}, Op: plan.OpBlocked}, false, false},
		"an unserved kind": {plan.Object{Ref: object.Ref{Kind: "Old"}, Op: plan.OpError, Err: &cluster.ErrNoKind{}}, true, true},
	} {
		r := newRestoration(Destination{})
		decided, err := r.LeaveUnwritable(t.Context(), &planner.Draft{Plan: &plan.Plan{Objects: []*plan.Object{&c.planned}}})
		require.NoError(t, err)
		assert.Equal(t, c.isLeft, len(decided) == 1, name)
		assert.Equal(t, c.isUndone, len(r.undone) == 1, name)
	}
}

func TestAnnotateNamesTheRevisionAndTheWayOn(t *testing.T) {
	set := object.Ref{Group: "apps", Kind: "StatefulSet", Name: "db"}
	steps := []Step{{Manifest: "api", To: history.Revision{Number: 3}}, {Manifest: "web", To: history.Revision{Number: 5}}}
	p := finish(t, plan.Plan{
		Objects:  []*plan.Object{{Ref: set, Op: plan.OpBlocked}, {Ref: set, Op: plan.OpUpdate}},
		Leftover: []plan.Leftover{{Manifest: "web"}, {Manifest: "api"}},
	}, Annotate(steps))
	assert.Equal(t, []plan.Leftover{{Manifest: "web", Revision: 5}, {Manifest: "api", Revision: 3}}, p.Leftover)
	assert.Equal(t, []string{blockedSetNote}, p.Objects[0].Findings.Messages())
	assert.Empty(t, p.Objects[1].Findings)
}

func TestConfineLeavesTheWrittenObjects(t *testing.T) {
	written := &plan.Object{Ref: object.Ref{Name: "written"}}
	unready := &plan.Object{Ref: object.Ref{Name: "unready"}}
	hook := &plan.Object{Ref: object.Ref{Name: "hook"}, Hook: plan.Hook{IsRestored: true}}
	start := &Start{writable: sets.New(written.Ref, unready.Ref), unready: []object.Ref{unready.Ref}}
	p := finish(t, plan.Plan{
		Objects:  []*plan.Object{written, {Ref: object.Ref{Name: "other"}}, unready, hook},
		Leftover: []plan.Leftover{{Name: "old"}},
	}, start.Confine)
	assert.Equal(t, []*plan.Object{written, unready, hook}, p.Objects)
	assert.Empty(t, p.Leftover)
	assert.Len(t, start.leftover, 1)
	assert.True(t, unready.Strategy.NoWait)
	assert.False(t, written.Strategy.NoWait)
}
