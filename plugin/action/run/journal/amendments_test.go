package journal

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

func newUnchangedJob() *plan.Object {
	job := object.Object{Body: map[string]any{
		"apiVersion": "batch/v1", "kind": "Job", "metadata": map[string]any{"name": "migrate", "namespace": "shop"},
		"spec": map[string]any{"ttlSecondsAfterFinished": int64(0)},
	}}
	return &plan.Object{Manifest: "shop", Ref: job.Ref(), Desired: job, Op: plan.OpNone}
}

func newJobEntry(uid, hash string, end readiness.JobEnd) state.Entry {
	job := newUnchangedJob().Desired
	return state.Entry{Key: state.KeyOf("shop", job), UID: uid, ContentHash: hash, Body: job.Body, JobEnd: end}
}

// newFinishedRun has waited for the one unchanged Job of the manifest shop.
func newFinishedRun(last state.Run) FinishedRun {
	rec := state.RecordOf("shop", []state.Entry{newJobEntry("first", "a", readiness.JobUnseen)})
	rec.LastRun = last
	p := &plan.Plan{Manifests: []plan.Manifest{{Name: "shop", Record: rec}}, Objects: []*plan.Object{newUnchangedJob()}}
	return FinishedRun{Plan: p, HasWaited: true}
}

func omitJob(r *FinishedRun) {
	r.Plan.Omitted = r.Plan.Objects
	r.Plan.Objects = nil
}

func TestGoodRevisionFollowsAnOpenRun(t *testing.T) {
	failed := state.Run{Result: state.ResultFailed, HasFailedChanges: true}
	await := func(r *FinishedRun) { r.Plan.Objects[0].Past.Awaited = true }
	for name, c := range map[string]struct {
		last     state.Run
		isKilled bool
		change   func(*FinishedRun)
		want     string
	}{
		"after a success":               {last: state.Run{Result: state.ResultDone}},
		"after failed changes":          {last: failed, want: "announced"},
		"a failure without any change":  {last: state.Run{Result: state.ResultFailed}},
		"a failure during the wait":     {last: state.Run{Result: state.ResultFailed}, change: await, want: "announced"},
		"a killed run":                  {last: state.Run{Result: state.ResultRunning}, isKilled: true, want: "announced"},
		"an active run":                 {last: state.Run{Result: state.ResultRunning, HasFailedChanges: true}},
		"a success that kept a failure": {last: state.Run{Result: state.ResultDone, HasFailedChanges: true}, want: "silent"},
		"without waiting":               {last: failed, change: func(r *FinishedRun) { r.HasWaited = false }},
		"the run has written it":        {last: failed, change: func(r *FinishedRun) { r.Written = sets.New("shop") }},
		"no object is selected":         {last: failed, change: omitJob},
		"an awaited object is omitted": {last: failed, change: func(r *FinishedRun) {
			r.Plan.Omitted = []*plan.Object{newUnchangedJob()}
			r.Plan.Omitted[0].Past.Awaited = true
		}},
		"no run saw the end of a Job": {last: failed, want: "silent", change: func(r *FinishedRun) {
			r.Plan.Objects[0].Past.Finished = true
			r.Plan.Objects[0].Past.JobEnd = readiness.JobUnseen
		}},
	} {
		r := newFinishedRun(c.last)
		if c.change != nil {
			c.change(&r)
		}
		killed := sets.New[string]()
		if c.isKilled {
			killed.Insert("shop")
		}
		got := ""
		for _, a := range r.ListConfirmations(killed) {
			got += map[bool]string{true: "announced", false: "silent"}[a.IsAnnounced]
		}
		assert.Equal(t, c.want, got, name)
	}
}

func TestOverridesAreOnlyAmendedWithoutAChange(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*FinishedRun)
		want   int
	}{
		"unchanged":              {func(*FinishedRun) {}, 1},
		"an object differs":      {func(r *FinishedRun) { r.Plan.Objects[0].Op = plan.OpUpdate }, 0},
		"a hook differs":         {func(r *FinishedRun) { r.Plan.Hooks = []*plan.Object{{Manifest: "shop", Op: plan.OpUpdate}} }, 0},
		"an omitted one differs": {func(r *FinishedRun) { r.Plan.Omitted = []*plan.Object{{Manifest: "shop", Op: plan.OpUpdate}} }, 0},
		"the run has written it": {func(r *FinishedRun) { r.Written = sets.New("shop") }, 0},
		"another run is active":  {func(r *FinishedRun) { r.Plan.Manifests[0].Record.LastRun.Result = state.ResultRunning }, 0},
		"it has failed changes":  {func(r *FinishedRun) { r.Plan.Manifests[0].Record.LastRun.HasFailedChanges = true }, 0},
		"no record":              {func(r *FinishedRun) { r.Plan.Manifests[0].Record.Exists = false }, 0},
	} {
		r := newFinishedRun(state.Run{Result: state.ResultDone})
		c.change(&r)
		assert.Len(t, r.ListOverrideChanges(sets.New("shop")), c.want, name)
		assert.Empty(t, r.ListOverrideChanges(sets.New("other")), name)
	}
}

func TestNewEndOfAJobIsStored(t *testing.T) {
	await := func(r *FinishedRun) {
		r.Outcome.Objects = []apply.ObjectResult{{Ref: r.Plan.Objects[0].Ref, JobEnd: readiness.JobFailed}}
	}
	remove := func(r *FinishedRun) {
		r.Plan.Objects[0].Past.Finished = true
		r.Plan.Objects[0].Past.JobEnd = readiness.JobUnseen
	}
	accept := func(r *FinishedRun) { r.Plan.Objects[0].Past.Awaited = true }
	write := func(r *FinishedRun) { r.Written = sets.New("shop") }
	complete := func(r *FinishedRun) {
		r.Plan.Objects[0].Live = newUnchangedJob().Desired.Body
		r.Plan.Objects[0].Live["status"] = map[string]any{"conditions": []any{map[string]any{"type": "Complete", "status": "True"}}}
	}
	type changes []func(*FinishedRun)
	for name, c := range map[string]struct {
		changes changes
		want    []readiness.JobEnd
	}{
		"still running":                {nil, nil},
		"the live Job has ended":       {changes{complete}, []readiness.JobEnd{readiness.JobCompleted}},
		"the run has waited for it":    {changes{await}, []readiness.JobEnd{readiness.JobFailed}},
		"the run has written the end":  {changes{await, write}, nil},
		"the record knows the end":     {changes{remove}, nil},
		"the user accepts it":          {changes{remove, accept}, []readiness.JobEnd{readiness.JobCompleted}},
		"accepted beside other writes": {changes{remove, accept, write}, []readiness.JobEnd{readiness.JobCompleted}},
		"a selection accepts no other": {changes{remove, accept, omitJob}, nil},
	} {
		r := newFinishedRun(state.Run{Result: state.ResultFailed})
		for _, change := range c.changes {
			change(&r)
		}
		var got []readiness.JobEnd
		for _, a := range r.ListJobEnds() {
			got = append(got, a.jobs[0].JobEnd)
		}
		assert.Equal(t, c.want, got, name)
	}
}

func TestEndOfAJobOnlyCountsForTheSameJob(t *testing.T) {
	a := Amendment{Type: EndJobs, jobs: []state.Entry{newJobEntry("first", "a", readiness.JobFailed)}}
	for name, c := range map[string]struct {
		now  state.Entry
		want []state.Entry
	}{
		"the same Job":        {newJobEntry("first", "a", readiness.JobUnseen), a.jobs},
		"a removed Job":       {newJobEntry("", "a", readiness.JobUnseen), []state.Entry{newJobEntry("", "a", readiness.JobFailed)}},
		"it was run again":    {newJobEntry("second", "a", readiness.JobUnseen), nil},
		"its content changed": {newJobEntry("", "b", readiness.JobUnseen), nil},
	} {
		assert.Equal(t, c.want, a.ListEndedEntries(state.RecordOf("shop", []state.Entry{c.now})), name)
	}
}
