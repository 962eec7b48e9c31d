package apply

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// runStaged runs each object as a separate manifest.
func (h *harness) runStaged(ctx context.Context, stages []order.Stage, objects ...*plan.Object) Result {
	h.t.Helper()
	for _, o := range objects {
		o.Manifest = o.Ref.Name
	}
	g, err := order.ForPlan(objects, nil)
	require.NoError(h.t, err)
	g, err = g.WithStages(stages)
	require.NoError(h.t, err)
	result, err := h.exec.Run(ctx, &plan.Plan{Objects: objects}, g)
	require.NoError(h.t, err)
	return result
}

func TestGatesStandBetweenObjects(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t)
		var passed []string
		gate := func(name string) Gate {
			return func(context.Context, func(Event)) error {
				time.Sleep(time.Second)
				passed = append(passed, name+" after "+h.cluster.matching("")[len(h.cluster.matching(""))-1])
				return nil
			}
		}
		h.exec.Gates = map[string]Gate{order.GateBehind("a"): gate("behind a"), order.GateBehind("b"): gate("behind b")}
		r := h.runStaged(t.Context(),
			[]order.Stage{{Manifest: "a", Behind: true}, {Manifest: "b", After: []string{"a"}, Behind: true}}, creates(t, twoConfigMaps)...)
		assert.Equal(t, VerdictDone, r.Verdict)
		assert.Equal(t, []string{"behind a after apply ConfigMap x/a", "behind b after apply ConfigMap x/b"}, passed,
			"the run waits for the last gate too")
	})
}

func TestFailedGateSkipsLaterObjects(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t)
		h.exec.Gates = map[string]Gate{
			order.GateBehind("a"): func(context.Context, func(Event)) error { return errors.New("the test is not passed\nmore") },
			order.GateBehind("b"): func(context.Context, func(Event)) error { t.Error("must not be reached"); return nil },
		}
		r := h.runStaged(t.Context(),
			[]order.Stage{{Manifest: "a", Behind: true}, {Manifest: "b", After: []string{"a"}, Behind: true}}, creates(t, twoConfigMaps)...)
		assert.Equal(t, VerdictFailed, r.Verdict)
		assert.Equal(t, map[string]Outcome{"a": OutcomeApplied, "b": OutcomeSkipped}, outcomes(r))
		require.Len(t, r.Gates, 1)
		require.EqualError(t, r.Gates[0], "manifest \"a\": the test is not passed\nmore")
		assert.Contains(t, r.Objects[1].Reason, `manifest "a": the test is not passed`)
	})
}

// Gates run even if the plan has no objects.
func TestGatesOfARunWithoutObjects(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t)
		done := 0
		h.exec.Gates = map[string]Gate{order.GateBehind("a"): func(context.Context, func(Event)) error { done++; return nil }}
		r := h.runStaged(t.Context(), []order.Stage{{Manifest: "a", Behind: true}})
		assert.Equal(t, VerdictDone, r.Verdict)
		assert.Equal(t, 1, done)
	})
}

func TestGatesEndWithTheRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t)
		ctx, cancel := context.WithCancel(t.Context())
		h.exec.Gates = map[string]Gate{
			order.GateBehind("a"): func(ctx context.Context, _ func(Event)) error {
				<-ctx.Done()
				return ctx.Err()
			},
			order.GateBehind("b"): func(context.Context, func(Event)) error { t.Error("must not be reached"); return nil },
		}
		time.AfterFunc(time.Second, cancel)
		r := h.runStaged(ctx,
			[]order.Stage{{Manifest: "a", Behind: true}, {Manifest: "b", After: []string{"a"}, Behind: true}}, creates(t, twoConfigMaps)...)
		assert.Equal(t, VerdictInterrupted, r.Verdict)
		assert.Equal(t, map[string]Outcome{"a": OutcomeApplied, "b": OutcomeLeft}, outcomes(r))
	})
}

// A hook that hangs looks like any other object that the run waits for.
func TestHeartbeatNamesTheObjectOfAGate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t)
		h.exec.Heartbeat = 30 * time.Second
		h.exec.Gates = map[string]Gate{order.GateBehind("a"): func(_ context.Context, report func(Event)) error {
			about := Event{Time: time.Now(), Type: EventWaiting, Group: "batch", Kind: "Job", Namespace: "x", Name: "hook", Reason: "1 active"}
			report(Event{Type: EventBegan})
			report(about)
			time.Sleep(40 * time.Second)
			about.Type = EventReady
			report(about)
			time.Sleep(40 * time.Second)
			return nil
		}}
		h.runStaged(t.Context(), []order.Stage{{Manifest: "a", Behind: true}})
		var told [][]PendingObject
		for _, e := range h.events {
			if e.Type == EventProgress {
				told = append(told, e.Pending)
			}
		}
		hook := object.Ref{Group: "batch", Kind: "Job", Namespace: "x", Name: "hook"}
		assert.Equal(t, [][]PendingObject{{{Ref: hook, Reason: "1 active", Elapsed: 30 * time.Second}}, {}}, told)
	})
}
