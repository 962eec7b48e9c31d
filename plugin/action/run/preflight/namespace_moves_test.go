package preflight

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/targeting"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

func TestPruneRefusesToMoveManifestToAnotherNamespace(t *testing.T) {
	entry := func(namespace string) state.Entry {
		return state.Entry{Key: state.Key{Manifest: "m", Version: "v1", Kind: "ConfigMap", Namespace: namespace, Name: "a"}}
	}
	desired := &plan.Object{
		Manifest: "m", Op: plan.OpUpdate, Ref: entry("new").Key.Ref(),
		Desired: object.Object{Body: map[string]any{}},
	}
	deleted := &plan.Object{Manifest: "m", Op: plan.OpDelete, Ref: entry("old").Key.Ref()}
	for name, c := range map[string]struct {
		recorded []state.Entry
		from     string
		refused  bool
	}{
		"is refused":                                    {[]state.Entry{entry("old")}, "old", true},
		"is allowed once the record has both":           {[]state.Entry{entry("old"), entry("new")}, "old", false},
		"is allowed if -n names the recorded namespace": {[]state.Entry{entry("old")}, "new", false},
	} {
		t.Run(name, func(t *testing.T) {
			p := &plan.Plan{
				Objects:   []*plan.Object{desired, deleted},
				Manifests: []plan.Manifest{{Name: "m", DefaultNamespace: "new", Record: state.RecordOf("m", c.recorded)}},
			}
			n := Namespaces{Plan: p, Targets: map[string]targeting.Target{"m": {FormerNamespace: c.from}}}
			assert.Equal(t, c.refused, len(n.FindObstacles()) > 0)
			n.AllowsMove = true
			assert.Empty(t, n.FindObstacles())
		})
	}
}

func TestEnvironmentWarnsAboutAnotherContextNamespace(t *testing.T) {
	environment := targeting.Target{Manifest: "web", Qualifier: "live", Name: "web/live", Namespace: "shop"}
	remarks := AnnounceNamespace(environment, &state.Record{Exists: true}, "other")
	assert.Len(t, remarks, 1)
}

func TestOtherFilesAndAnIgnoredFlagAreRefused(t *testing.T) {
	for name, c := range map[string]struct {
		built, source string
		target        targeting.Target
		isChart       bool
		notes         int
		isRefused     bool
	}{
		"the same files in a new namespace": {built: "staging", source: "first"},
		"other files in the same namespace": {built: "shop", source: "second"},
		"other files in a new namespace":    {built: "staging", source: "second", notes: 1, isRefused: true},
		"a new -n without effect":           {built: "shop", target: targeting.Target{TypedNamespace: "x", HasNewFlag: true}, notes: 1, isRefused: true},
		"the same for a chart":              {built: "shop", target: targeting.Target{TypedNamespace: "x", HasNewFlag: true}, isChart: true, notes: 1},
		"the usual -n without effect":       {built: "shop", target: targeting.Target{TypedNamespace: "x"}, notes: 1},
		"the context has another namespace": {built: "shop", target: targeting.Target{ContextErr: assert.AnError}, isRefused: true},
	} {
		rec := state.RecordOf("m", []state.Entry{{Key: state.KeyOf("m", newSettings("shop"))}})
		rec.Source = "first"
		built := newSettings(c.built)
		n := Namespaces{
			Plan: &plan.Plan{
				Manifests: []plan.Manifest{{Name: "m", Record: rec}},
				Objects:   []*plan.Object{{Manifest: "m", Op: plan.OpUpdate, Ref: built.Ref(), Desired: built}},
			},
			Inputs:        []planner.Input{{Manifest: "m", Record: rec, Objects: []object.Object{built}}},
			Targets:       map[string]targeting.Target{"m": c.target},
			Sources:       map[string]string{"m": c.source},
			HasPlainFiles: map[string]bool{"m": !c.isChart},
		}
		assert.Equal(t, c.isRefused, len(n.FindObstacles()) > 0, name)
		assert.Len(t, n.Warn(), c.notes, name)
	}
}

func newSettings(namespace string) object.Object {
	metadata := map[string]any{"name": "settings", "namespace": namespace}
	return object.Object{Body: map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata}}
}
