package hooks

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture/ruletest"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture/stub"
)

// readOnlyCluster has no writes but dry runs.
type readOnlyCluster struct {
	*stub.Cluster
	noWrites
}

// noWrites is one level deeper, so that the methods of the stub win.
type noWrites struct{ nested }

type nested struct{ apply.Writer }

func TestRulesForHooks(t *testing.T) {
	const claim, deployment = "apiVersion: v1, kind: PersistentVolumeClaim", "apiVersion: apps/v1, kind: Deployment"
	type outcome struct {
		deletions       []string
		spared, remarks int
	}
	for name, c := range map[string]struct {
		kind, annotations string
		exists, announces bool
		want              outcome
	}{
		"a hook that runs":            {deployment, "helm.sh/hook: pre-install", false, true, outcome{remarks: 1}},
		"a hook of another event":     {deployment, "helm.sh/hook: pre-delete", false, true, outcome{}},
		"no object of an earlier run": {deployment, "helm.sh/hook: pre-install", false, false, outcome{}},
		"a running workload":          {deployment, "helm.sh/hook: pre-install", true, false, outcome{deletions: []string{"replace seed"}}},
		"deleted after its success": {
			deployment, "helm.sh/hook: pre-install, helm.sh/hook-delete-policy: hook-succeeded", true, false, outcome{deletions: []string{"delete seed"}},
		},
		"a bound PVC": {claim, "helm.sh/hook: pre-install", true, false, outcome{spared: 1, remarks: 1}},
	} {
		objects := fixture.Objects(t, "{"+c.kind+", metadata: {name: seed, namespace: shop, annotations: {"+c.annotations+"}}, "+
			"spec: {volumeName: disk}, status: {phase: Bound}}")
		hook, _, _ := helm.ReadHook(objects[0])
		var live []object.Object
		if c.exists {
			live = objects
		}
		charts := releases.Set{
			Results:  []builder.Result{{Manifest: "web", Releases: []builder.Release{{Name: "web", Hooks: []helm.Hook{hook}}}}},
			Selected: map[string]bool{"web": true},
			Records:  map[string]*state.Record{},
		}
		runners := Runners(func(manifest string, policy apply.Policy) Runner {
			return Runner{Cluster: readOnlyCluster{Cluster: &stub.Cluster{Objects: live}}, Manifest: manifest, Policy: policy}
		})
		rule := runners.PlanDeletions(charts.ToHook)
		if c.announces {
			rule = runners.Announce(charts)
		}
		p, err := ruletest.Finish(t, plan.Plan{Manifests: []plan.Manifest{{Name: "web"}}}, rule, live...)
		require.NoError(t, err, name)
		assert.Equal(t, c.want, outcome{ruletest.DescribeOperations(p.HookDeletions), len(p.SparedHooks), len(p.Remarks)}, name)
	}
}
