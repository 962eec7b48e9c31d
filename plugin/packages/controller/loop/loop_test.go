package loop

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/snapshot"
)

func at(seconds int64) time.Time { return time.Unix(1000+seconds, 0) }

func newRef(name string) object.Ref { return object.Ref{Kind: "Widget", Namespace: "team", Name: name} }

func newChange(event binding.Event, name string, seconds int64, origin snapshot.Origin) []hook.Trigger {
	change := snapshot.Change{Event: event, Entry: snapshot.Entry{Ref: newRef(name)}, Origin: origin, Seen: at(seconds)}
	return []hook.Trigger{hook.Changed("all", change)}
}

func modify(name, version string) []hook.Trigger {
	return newChange(binding.Modified, name, 1, snapshot.Origin{ResourceVersion: version})
}

// newLedger has the writes of a chain that is one run short of a loop.
func newLedger() Ledger {
	var l Ledger
	earlier := &Batch{Began: at(-200), Ended: at(-199)}
	l.Add(earlier, cluster.Write{Ref: newRef("labelled"), ResourceVersion: "5", Generation: 1})
	batch := &Batch{Chain: Chain{Length: maxChainRuns}, Began: at(0)}
	l.Add(batch, cluster.Write{Ref: newRef("config"), ResourceVersion: "10"})
	l.Add(batch, cluster.Write{Ref: newRef("config"), ResourceVersion: "11"})
	l.Add(batch, cluster.Write{Ref: newRef("web"), ResourceVersion: "12", Generation: 2})
	l.Add(batch, cluster.Write{Ref: newRef("labelled"), ResourceVersion: "13", Generation: 1})
	l.Add(batch, cluster.Write{Ref: newRef("old"), IsDeletion: true})
	l.End(batch, at(2))
	return l
}

func TestOnlyOwnWritesContinueAChain(t *testing.T) {
	type origin = snapshot.Origin
	own := map[string][]hook.Trigger{
		"a write":                    modify("config", "11"),
		"the first of two writes":    modify("config", "10"),
		"a deletion":                 newChange(binding.Deleted, "old", 1, origin{ResourceVersion: "3"}),
		"a write that drops a label": newChange(binding.Deleted, "config", 1, origin{ResourceVersion: "9"}),
		"the status of a rollout":    newChange(binding.Modified, "web", 9, origin{ResourceVersion: "20", Generation: 2}),
		"a Pod of a rollout":         newChange(binding.Added, "pod", 30, origin{Workloads: []string{"web"}}),
	}
	outside := map[string][]hook.Trigger{
		"a schedule":                {hook.Scheduled("night")},
		"another object":            modify("peer", "11"),
		"an edit of an own object":  modify("config", "14"),
		"an edit among own writes":  append(modify("peer", "9"), modify("config", "11")...),
		"a write without an effect": newChange(binding.Modified, "config", -1, origin{ResourceVersion: "10"}),
		"a user's deletion":         newChange(binding.Deleted, "config", 1, origin{ResourceVersion: "11"}),
		"a user's new spec":         newChange(binding.Modified, "web", 9, origin{ResourceVersion: "20", Generation: 3}),
		"a status after a label":    newChange(binding.Modified, "labelled", 9, origin{ResourceVersion: "20", Generation: 1}),
		"a Pod after the rollout":   newChange(binding.Added, "pod", 100, origin{Workloads: []string{"web"}}),
	}
	l := newLedger()
	for name, triggers := range own {
		assert.True(t, l.Trace(triggers).IsLoop(), name)
	}
	for name, triggers := range outside {
		assert.Zero(t, l.Trace(triggers), name)
	}
	l.End(&Batch{}, at(3).Add(maxWriteAge))
	assert.Empty(t, l.writes)
}

func TestPausesGrowUntilTheLoopEnds(t *testing.T) {
	var b Brake
	h := &hook.Hook{ID: "hooks/a"}
	require.True(t, b.AdmitValues(h, Chain{Length: maxChainRuns}))
	require.Empty(t, b.Message())
	for _, ticks := range []int{1, 2, 4, 8, 16, 16} {
		require.False(t, b.AdmitValues(h, Chain{Length: maxChainRuns + 1}))
		for range ticks - 1 {
			require.False(t, b.Tick(false).HasValues)
		}
		require.True(t, b.Tick(false).HasValues)
	}
	b.Tick(true)
	assert.Contains(t, b.Message(), h.ID, "a running apply may continue the loop")
	b.Tick(false)
	assert.Empty(t, b.Message())
}

func TestValuesFromOutsideStartANewChain(t *testing.T) {
	var b Brake
	h := &hook.Hook{}
	require.False(t, b.AdmitValues(h, Chain{Length: 9}))
	require.True(t, b.AdmitValues(h, Chain{}))
	b.BeginReconciliation(true)
	assert.Zero(t, b.Reconciliation())
	assert.False(t, b.Tick(false).HasValues, "the reconciliation has the held values too")
}

func TestHeldTriggersKeepTheirOrder(t *testing.T) {
	b := Brake{Ledger: newLedger()}
	lane := Lane{Hook: &hook.Hook{}}
	own := modify("config", "11")
	outside := modify("peer", "30")
	require.Equal(t, own, b.AdmitRun(lane, own), "a hook that only reads isn't held")
	b.SetWriter(lane.Hook, true)
	require.Empty(t, b.AdmitRun(lane, own))
	require.Equal(t, slices.Concat(own, outside), b.AdmitRun(lane, outside))
	require.Empty(t, b.AdmitRun(lane, own))
	require.Equal(t, []Lane{lane}, b.Tick(false).Lanes)
	require.Equal(t, own, b.AdmitRun(lane, nil))
	require.Empty(t, b.AdmitRun(lane, nil))
}
