package helmcheck

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture/ruletest"
)

func TestHookDeletionsThatDeserveALook(t *testing.T) {
	const isHook = "helm.sh/hook: pre-upgrade"
	const untilSuccess = isHook + ", helm.sh/hook-delete-policy: 'before-hook-creation,hook-succeeded'"
	for name, c := range map[string]struct {
		kind, hook, live string
		want             []string
	}{
		"left by an earlier hook":    {"ConfigMap", isHook, isHook, nil},
		"an object of others":        {"ConfigMap", isHook, "team: shop", []string{"replace seed"}},
		"deleted after the success":  {"ConfigMap", untilSuccess, "team: shop", []string{"delete seed"}},
		"the PVC of an earlier hook": {"PersistentVolumeClaim", isHook, isHook, []string{"replace seed"}},
		"a policy that keeps it":     {"PersistentVolumeClaim", isHook + ", helm.sh/hook-delete-policy: hook-failed", isHook, nil},
	} {
		read := func(annotations string) object.Object {
			return fixture.Objects(t, "{apiVersion: v1, kind: "+c.kind+", metadata: {name: seed, namespace: shop, annotations: {"+annotations+"}}}")[0]
		}
		hook, _, _ := helm.ReadHook(read(c.hook))
		live := read(c.live)
		hooks := Hooks{
			Runs: []plan.HookRun{{Hook: hook, Ref: live.Ref(), Event: helm.PreUpgrade}},
			Live: map[object.Ref]map[string]any{live.Ref(): live.Body},
		}
		p, err := ruletest.Finish(t, plan.Plan{}, HookDeletions{Hooks: hooks, Course: hooks.Simulate()}.Decide, live)
		require.NoError(t, err, name)
		assert.Equal(t, c.want, ruletest.DescribeOperations(p.HookDeletions), name)
	}
}
