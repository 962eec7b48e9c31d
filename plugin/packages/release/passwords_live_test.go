package release

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

const server = `---
apiVersion: apps/v1
kind: Deployment
metadata: {name: db}
spec:
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      containers: [{name: db, image: "db:1", envFrom: [secretRef: {name: password}], volumeMounts: [{name: data, mountPath: /data}]}]
      volumes: [{name: data, persistentVolumeClaim: {claimName: files}}]
`

func TestAHookThatReplacesAPasswordGetsAWarning(t *testing.T) {
	w := newTestbed(t)
	upgrade := func(value, ofHook string) string {
		r := w.request(strings.Replace(password, "generated", value, 1) + newClaim("files", "") + server + "  strategy: {type: Recreate}\n")
		r.HookValues = fmt.Appendf(nil, `[{"hook": "password", "step": {"op": "add", "path": "/internal/password", "value": %q}}]`, ofHook)
		out, err := w.service.Upgrade(t.Context(), r)
		require.NoError(t, err)
		return strings.Join(out.Warnings, "\n")
	}
	assert.Empty(t, upgrade("first-password", "first-password"))
	assert.Contains(t, upgrade("second-password", "second-password"), "a hook replaces password")
	assert.Empty(t, upgrade("given-password", "second-password"))
}

func TestAnUpgradeStartsNoSecondWriter(t *testing.T) {
	w := newTestbed(t)
	upgrade := func(deployment, image string) string {
		w.upgrade(password + newClaim("files", "") + strings.Replace(deployment, "db:1", image, 1))
		return fields.TextAt(w.get("apps/v1", "Deployment", "db").Object, "spec", "strategy", "type")
	}
	assert.Equal(t, "Recreate", upgrade(server, "db:1"))
	assert.Equal(t, "Recreate", upgrade(server, "db:2"))
	assert.Equal(t, "Recreate", upgrade(server, "db:3"))
	sharing := strings.Replace(server, "{name: db}", "{name: db, annotations: {tazuna.pepabo.com/accept-effect: second-writer}}", 1)
	assert.Equal(t, "RollingUpdate", upgrade(sharing, "db:4"))
}

func TestTheMarkOfFormat5StillKeepsASecret(t *testing.T) {
	t.Parallel()
	for claim, outlivesApplication := range map[string]bool{"data-d8a-shop-db-0": true, "other": false} {
		t.Run(claim, func(t *testing.T) {
			w := newTestbed(t)
			w.make(newClaim(claim, ""), "kubectl")
			require.Eventually(t, func() bool {
				return kinds.IsBound(w.get("v1", claimKind, claim).Object)
			}, time.Minute, 100*time.Millisecond)
			w.make(fmt.Sprintf("{apiVersion: v1, kind: Secret, metadata: {name: password, annotations: {%s}, labels: {app.kubernetes.io/managed-by: Helm, packages.deckhouse.io/instance: shop}}}", w.marks()), fieldManager)
			patch := fmt.Appendf(nil, `{"metadata":{"labels":{%q:%q}}}`, suspendedLabel, w.get("v1", "Secret", "password").GetUID())
			_, err := w.service.Cluster.Patch(t.Context(), secrets(), w.ns, "password", types.MergePatchType, patch, cluster.WriteOptions{})
			require.NoError(t, err)

			w.uninstall()
			assert.Equal(t, outlivesApplication, w.get("v1", "Secret", "password") != nil)
		})
	}
}
