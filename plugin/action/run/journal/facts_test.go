package journal

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

func TestJudgeRevision(t *testing.T) {
	for _, tt := range []struct {
		recorded                    string
		hasSucceeded, isInterrupted bool
		want                        history.Result
	}{
		{"", true, false, history.Done},
		{"", false, false, history.Failed},
		{"", false, true, history.Interrupted},
		{state.ResultPartial, true, false, history.Partial},
		{state.ResultPartial, false, false, history.Failed},
		{state.ResultUndone, true, false, history.RolledBack}, // another manifest of the run has failed
		{state.ResultInterrupted, true, false, history.Interrupted},
		{state.ResultFailed, true, false, history.Failed},
	} {
		assert.Equal(t, tt.want, judgeRevision(tt.recorded, tt.hasSucceeded, tt.isInterrupted), "%+v", tt)
	}
}

func TestRevisionOnlyHasTheWritesThatHappened(t *testing.T) {
	created := newChange("a", plan.OpCreate)
	replaced := newChange("b", plan.OpReplace)
	deleted := newChange("c", plan.OpDelete)
	p := &plan.Plan{Objects: []*plan.Object{created, replaced, deleted}}
	for name, c := range map[string]struct {
		written    []*plan.Object
		counts     history.Counts
		replaced   []object.Ref
		unfinished history.Unfinished
	}{
		"all":  {p.Objects, history.Counts{Created: 1, Updated: 1, Deleted: 1}, []object.Ref{replaced.Ref}, history.Unfinished{}},
		"one":  {p.Objects[:1], history.Counts{Created: 1}, nil, history.Unfinished{Created: []object.Ref{created.Ref}, HasUnwritten: true}},
		"none": {unfinished: history.Unfinished{HasUnwritten: true}},
	} {
		outcome := apply.Result{Succeeded: map[string]bool{"web": len(c.written) == len(p.Objects)}}
		for _, o := range c.written {
			outcome.Objects = append(outcome.Objects, apply.ObjectResult{Manifest: "web", Ref: o.Ref, Written: true})
		}
		rev := NewIntent(p, plan.Manifest{Name: "web"}, state.RunInfo{}, mask.Hasher{}).Revision
		completeRevision(p, &rev, "web", &lockedRecord{}, outcome)

		assert.Equal(t, c.counts, rev.Counts, name)
		assert.Equal(t, c.replaced, rev.Settings.Replaced, name)
		assert.Equal(t, c.unfinished, rev.Settings.Unfinished, name)
	}
}

func TestSelectionKeepsTheOverridesOfTheLastRun(t *testing.T) {
	m := plan.Manifest{Name: "web", Record: &state.Record{}}
	m.Record.LastRun.Overrides = []string{"--image db"}
	for omitted, want := range map[plan.Op][]string{
		plan.OpNone:   {"--image web"},
		plan.OpUpdate: {"--image web", "--image db"},
	} {
		it := NewIntent(&plan.Plan{Omitted: []*plan.Object{newChange("a", omitted)}}, m, state.RunInfo{}, mask.Hasher{})
		it.Revision.Overrides = []history.Override{{Flag: override.FlagImage, Key: "web"}}
		assert.Equal(t, want, it.NewOrigin().Overrides)
	}
}
