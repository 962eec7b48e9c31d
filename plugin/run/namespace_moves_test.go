package run

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/target"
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
			p := newPlanned(&plan.Plan{
				Objects:   []*plan.Object{desired, deleted},
				Manifests: []plan.Manifest{{Name: "m", DefaultNamespace: "new", Record: state.RecordOf("m", c.recorded)}},
			})
			p.targets = targets{"m": {FormerNamespace: c.from}}
			assert.Equal(t, c.refused, p.refuseMoves() != nil)
		})
	}
}

func TestEnvironmentWarnsAboutAnotherContextNamespace(t *testing.T) {
	var remarks plan.Findings
	environment := target.Target{Manifest: "web", Qualifier: "live", Name: "web/live", Namespace: "shop"}
	announceNamespace(&remarks, environment, &state.Record{Exists: true}, "other")
	assert.Len(t, remarks, 1)
}
