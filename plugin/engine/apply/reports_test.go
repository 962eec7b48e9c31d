package apply

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/wait"
)

// scriptedWaiter answers the Begin of the object "first" with its reports. Every other object is ready at once.
type scriptedWaiter struct {
	run     *run
	reports []wait.Report
}

func (w *scriptedWaiter) Send(in wait.Input) {
	switch in := in.(type) {
	case wait.Confirm:
		w.run.handleWaitReport(wait.Report{Type: wait.Confirmed})
	case wait.Begin:
		reports := []wait.Report{{Type: wait.Ready}}
		if in.Planned.Ref.Name == "first" {
			reports = append([]wait.Report{{Type: wait.Began, IsResumable: true}}, w.reports...)
		}
		for _, report := range reports {
			report.ID = in.ID
			w.run.handleWaitReport(report)
		}
	}
}

func (*scriptedWaiter) Expect(wait.ID, *plan.Object) {}

func (*scriptedWaiter) Describe(wait.ID) string { return "" }

func (*scriptedWaiter) Inspect(wait.ID) func() []string { return nil }

func TestReportsDecideAboutOutcomesDependantsAndTheRecord(t *testing.T) {
	failed := wait.Report{Type: wait.Failed}
	for name, c := range map[string]struct {
		reports       []wait.Report
		first, second Outcome
		isAwaited     bool
	}{
		"ready":                  {[]wait.Report{{Type: wait.Ready}}, OutcomeApplied, OutcomeApplied, false},
		"unconfirmed":            {[]wait.Report{{Type: wait.Unconfirmed}}, OutcomeApplied, OutcomeApplied, false},
		"released":               {[]wait.Report{{Type: wait.Released}}, OutcomeApplied, OutcomeSkipped, false},
		"tolerated":              {[]wait.Report{{Type: wait.Tolerated}}, OutcomeApplied, OutcomeSkipped, true},
		"failed":                 {[]wait.Report{{Type: wait.Failing}, failed}, OutcomeFailed, OutcomeSkipped, true},
		"failed halfway":         {[]wait.Report{{Type: wait.Advanced, Progress: wait.Halfway}, failed}, OutcomeFailed, OutcomeSkipped, true},
		"unblocked, then failed": {[]wait.Report{{Type: wait.Advanced, Progress: wait.Unblocked}, failed}, OutcomeFailed, OutcomeApplied, true},
		"ready, then failed":     {[]wait.Report{{Type: wait.Ready}, {Type: wait.Reopened}, failed}, OutcomeFailed, OutcomeApplied, true},
	} {
		h := newHarness(t)
		objects := creates(t, "{apiVersion: v1, kind: ConfigMap, metadata: {name: first, namespace: x, annotations: {kapp.k14s.io/change-group: first}}}\n---\n"+
			"{apiVersion: v1, kind: ConfigMap, metadata: {name: second, namespace: x, annotations: {kapp.k14s.io/change-rule: upsert after upserting first}}}")
		graph, err := order.ForPlan(objects, nil)
		require.NoError(t, err)
		r := newRun(h.exec, &plan.Plan{Objects: objects, Manifests: []plan.Manifest{{Name: "m"}}}, graph)
		r.newWaiter = func(r *run) waiter { return &scriptedWaiter{run: r, reports: c.reports} }
		result, err := r.writeAndRecord(t.Context())
		require.NoError(t, err)
		assert.Equal(t, map[string]Outcome{"first": c.first, "second": c.second}, outcomes(result), name)
		assert.Equal(t, c.isAwaited, h.session.applied["ConfigMap x/first"].Awaited, name)
	}
}
