package releases

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm/storage"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture/ruletest"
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
		p, err := ruletest.Finish(t, start, c.rule)
		require.NoError(t, err, name)
		assert.Equal(t, c.want, outcome{p.Manifests[0].Repair.IsNeeded(), o.Strategy.NoWait, len(p.Leftover), len(p.Remarks)}, name)
	}
}

func readHook(t *testing.T, kind, metadata, rest string) helm.Hook {
	t.Helper()
	text := "{apiVersion: v1, kind: " + kind + ", metadata: {" + metadata + ", annotations: {helm.sh/hook: pre-install}}, " + rest + "}"
	hook, _, warnings := helm.ReadHook(fixture.Objects(t, text)[0])
	require.Empty(t, warnings)
	return hook
}

func newSet(result builder.Result) Set {
	result.Manifest = "web"
	return Set{Results: []builder.Result{result}, Selected: map[string]bool{"web": true}}
}

func TestPreviewHooksStayAwayFromOtherEnvironments(t *testing.T) {
	bounds := planner.PreviewBounds{Own: "pr-7", Hosts: map[string]string{"shop": "prod"}}
	for name, c := range map[string]struct {
		metadata          string
		exists, isRefused bool
		remarks           int
	}{
		"in its own namespace":       {"name: seed, namespace: pr-7", true, false, 0},
		"new in another namespace":   {"name: seed, namespace: shop", false, false, 1},
		"the hook of another":        {"name: seed, namespace: shop", true, true, 0},
		"its own hook in that place": {"name: seed-pr-7, namespace: shop", true, false, 1},
	} {
		hook := readHook(t, "ConfigMap", c.metadata, "data: {}")
		var live []object.Object
		if c.exists {
			live = append(live, hook.Object)
		}
		charts := newSet(builder.Result{Releases: []builder.Release{{Name: "web", Hooks: []helm.Hook{hook}}}})
		p, err := ruletest.Finish(t, plan.Plan{}, charts.ConfinePreviewHooks("pr-7", bounds), live...)
		assert.Equal(t, c.isRefused, err != nil, "%s: %v", name, err)
		assert.Len(t, p.Remarks, c.remarks, name)
	}
}

func TestHelmHooksAreComparedWithTheDeployedOnes(t *testing.T) {
	newHooks := func(value string) []helm.Hook {
		if value == "" {
			return nil
		}
		return []helm.Hook{readHook(t, "ConfigMap", "name: seed", "data: {a: "+value+"}")}
	}
	place := func(_ context.Context, ref object.Ref) object.Ref { return ref }
	for name, c := range map[string]struct {
		deployed, next string
		want           []string
	}{
		"unchanged":                 {"old", "old", nil},
		"changed":                   {"old", "new", []string{"update seed"}},
		"new":                       {"", "new", []string{"create seed"}},
		"only for the installation": {"old", "", nil},
	} {
		first := storage.Release{Hooks: slice.Map(newHooks(c.deployed), func(h helm.Hook) object.Object { return h.Object })}
		rule := ForHelm(builder.Release{Name: "web", Hooks: newHooks(c.next)}).ShowHelmHooks(first, place)
		p, err := ruletest.Finish(t, plan.Plan{}, rule)
		require.NoError(t, err, name)
		assert.Equal(t, c.want, ruletest.DescribeOperations(p.Hooks), name)
	}
}
