package release

import (
	"fmt"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
)

// marks returns the annotations of the release as YAML.
func (w *testbed) marks() string {
	return fmt.Sprintf("%s: %s.shop, %s: %[2]s", helm.ReleaseNameAnnotation, w.ns, helm.ReleaseNamespaceAnnotation)
}

func TestObjectsOfOthersAreRefusedAndKept(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ live, desired, want string }{
		"of a user":           {"", "", "doesn't belong to the application"},
		"of a release":        {"annotations: {meta.helm.sh/release-name: web}", "", "belongs to release web"},
		"of a manifest":       {"labels: {applyset.kubernetes.io/part-of: x}", "", "belongs to another ApplySet"},
		"named like a hook":   {"", "helm.sh/hook: pre-upgrade, helm.sh/hook-delete-policy: hook-succeeded", "doesn't belong"},
		"shared and replaced": {"", "werf.io/ownership: anyone, werf.io/delete-policy: before-creation", "doesn't belong"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newTestbed(t)
			w.upgrade(config)
			w.make("{apiVersion: v1, kind: ConfigMap, metadata: {name: fixed, "+c.live+"}, data: {a: theirs}}", "user")
			before := w.get("v1", "ConfigMap", "fixed")
			_, err := w.service.Upgrade(t.Context(), w.request(configMap("d8a-shop-new", "")+configMap("fixed", c.desired)))
			require.ErrorContains(t, err, "ConfigMap "+w.ns+"/fixed: it exists and "+c.want)
			assert.Nil(t, w.get("v1", "ConfigMap", "d8a-shop-new"), "nothing is written")
			w.uninstall()
			assert.Equal(t, before, w.get("v1", "ConfigMap", "fixed"))
		})
	}
}

func TestAnnotationsHandAnObjectOver(t *testing.T) {
	w := newTestbed(t)
	w.make(configMap("fixed", w.marks()), "user")
	w.upgrade(configMap("fixed", ""))
	w.uninstall()
	assert.Nil(t, w.get("v1", "ConfigMap", "fixed"))
}

func TestOneOfTwoConcurrentApplicationsGetsAName(t *testing.T) {
	w := newTestbed(t)
	instances, errs := []string{"one", "two"}, make([]error, 2)
	var both sync.WaitGroup
	for i, instance := range instances {
		r := w.request(configMap("fixed", ""))
		r.Instance = instance
		both.Go(func() { _, errs[i] = w.service.Upgrade(t.Context(), r) })
	}
	both.Wait()
	winner, loser := 0, 1
	if errs[0] != nil {
		winner, loser = 1, 0
	}
	require.NoError(t, errs[winner])
	require.ErrorContains(t, errs[loser], "belongs to release "+w.ns+"."+instances[winner])
	require.NoError(t, w.service.Uninstall(t.Context(), w.ns, instances[loser], nil))
	assert.NotNil(t, w.get("v1", "ConfigMap", "fixed"))
}
