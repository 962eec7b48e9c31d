package order

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

const (
	renamedYAML = `
{apiVersion: v1, kind: Service, metadata: {name: s, namespace: x}, spec: {selector: {app: new}}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: new, namespace: x}, spec: {template: {spec: {volumes: [{name: v, configMap: {name: settings}}]}}}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: x}}
`
	departingYAML = `
{apiVersion: v1, kind: ConfigMap, metadata: {name: former, namespace: x}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: old, namespace: x}}
`
)

// newRename returns the objects of a rename, and the Service and the two workloads among them.
func newRename(t *testing.T) (all []*Object, service, successor, old *Object) {
	t.Helper()
	all = append(orderInput(t, renamedYAML), orderDeletions(t, departingYAML)...)
	for _, o := range all {
		o.Manifest = "m"
	}
	return all, all[0], all[1], all[4]
}

func TestTrafficMovesAfterItsTargetAndBeforeDeletions(t *testing.T) {
	all, service, successor, _ := newRename(t)
	service.Handover = plan.Handover{Lags: true, Waits: []plan.Wait{{For: successor.Ref, Until: plan.UntilReady, Service: service.Ref}}}
	assert.Equal(t, []string{"ConfigMap settings", "Deployment new", "Service s", "Deployment old", "ConfigMap former"}, sequenceOf(t, all))
	g, err := New(all, nil)
	require.NoError(t, err)
	assert.Equal(t, []string{"Deployment new, ready, hard"}, edgesOf(g, all, "Service s"))
	gate := g.Nodes[slices.IndexFunc(g.Nodes, func(n Node) bool { return n.Group == "all applied objects" })]
	assert.Equal(t, []time.Duration{drainTime, 0, 0}, []time.Duration{gate.After[0].Delay, gate.After[1].Delay, gate.After[2].Delay})
}

func TestOrderOfManifestsOverrulesTheWaitOfTraffic(t *testing.T) {
	all, service, successor, _ := newRename(t)
	service.Manifest = "first"
	service.Handover.Waits = []plan.Wait{{For: successor.Ref, Until: plan.UntilReady, Service: service.Ref}}
	g, err := New(all, nil)
	require.NoError(t, err)
	g, err = g.WithStages([]Stage{{Manifest: "first"}, {Manifest: "m", After: []string{"first"}}})
	require.NoError(t, err)
	assert.Equal(t, 0, g.Sequence[0])
	service.Handover = g.WithoutOverruledWaits(0, service.Handover)
	assert.False(t, service.Handover.AwaitsPodsOf(service.Ref))
	assert.NotEmpty(t, service.Handover.WhyUnawaited)
}

func TestRivalStopsAfterAllThatItsSuccessorNeeds(t *testing.T) {
	all, _, successor, old := newRename(t)
	old.Handover.Successors = []*plan.Object{{Ref: successor.Ref}}
	assert.Equal(t, []string{"Service s", "ConfigMap settings", "Deployment old", "Deployment new", "ConfigMap former"}, sequenceOf(t, all))
	g, err := New(all, nil)
	require.NoError(t, err)
	g, err = g.WithStages([]Stage{{Manifest: "m", Before: true, Behind: true}}, GateTests, GateLastTests)
	require.NoError(t, err)
	assert.Subset(t, edgesOf(g, all, "Deployment old"), []string{"ConfigMap settings, hard", GateBefore("m") + ", ready, hard"})
	assert.Contains(t, edgesOf(g, all, "Deployment new"), "Deployment old, ready, hard")
}

func TestRuleOfTheUserCannotStartBothRivals(t *testing.T) {
	all, _, successor, old := newRename(t)
	old.Handover.Successors = []*plan.Object{{Ref: successor.Ref}}
	all[3].Body["metadata"] = map[string]any{"annotations": map[string]any{"kapp.k14s.io/change-group": "former"}}
	old.Body["metadata"] = map[string]any{"annotations": map[string]any{"kapp.k14s.io/change-rule": "delete after deleting former"}}
	_, err := New(all, nil)
	var cycle *CycleError
	require.ErrorAs(t, err, &cycle)
}

func TestAddressWaitsUnlessThatFormsACycle(t *testing.T) {
	all, service, successor, _ := newRename(t)
	waits := []plan.Wait{{For: successor.Ref, Until: plan.UntilReady, Purpose: plan.ForAddress}}
	service.Handover.Waits = waits
	all[2].Handover.Waits = waits // the successor mounts it
	assert.Equal(t, []string{"ConfigMap settings", "Deployment new", "Service s"}, sequenceOf(t, all[:3]))
}
