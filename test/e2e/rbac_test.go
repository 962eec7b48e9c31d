package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

const (
	rbacBefore = `
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {mode: fast}
---
apiVersion: v1
kind: Secret
metadata: {name: login}
stringData: {password: abcdefgh}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: main, image: "registry.example/demo:1"}]}
`
	rbacAfter = `
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {mode: slow}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80}]}
`
)

// as grants the roles in a file of docs/rbac to a new user without other permissions. It returns a
// sandbox for this user.
func (b *sandbox) as(t *testing.T, role string) *sandbox {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(repository(t), "docs", "rbac", role+".yaml"))
	require.NoError(t, err)
	user := b.namespace + "-" + role
	// All tests share the names in namespace tazuna and the cluster-scoped names.
	text := strings.NewReplacer("APP", b.namespace, "USER", user, "name: tazuna-"+role, "name: "+user).Replace(string(data))
	b.kubectl(t, "apply", "-f", b.file(t, role+".yaml", text))
	t.Cleanup(func() {
		b.cleanUp(t, "kubectl", "--kubeconfig", b.site.kubeconfig, "delete", "-f", filepath.Join(b.home, role+".yaml"))
	})
	out := b.run(t, nil, "controlplane", "user", "--dir", b.controlplane, "--name", user)
	require.Zero(t, out.code, out.stderr)
	limited := *b
	limited.home = t.TempDir()
	limited.kubeconfig = filepath.Join(limited.home, "kubeconfig")
	_, _, err = useNamespace(strings.TrimSpace(out.stdout), limited.kubeconfig, b.namespace)
	require.NoError(t, err)
	return &limited
}

// TestDocumentedRolesAreSufficient works only with the permissions in docs/rbac.
func TestDocumentedRolesAreSufficient(t *testing.T) {
	t.Parallel()
	s := newSlowSite(t)
	t.Run("viewer", func(t *testing.T) {
		t.Parallel()
		b := s.newSandbox(t, "viewer")
		file := b.file(t, "set.yaml", rbacBefore)
		b.must(t, "apply", "--yes", "-f", file, "--manifest", b.namespace)
		viewer := b.as(t, "viewer")
		assert.Zero(t, viewer.tazuna(t, "diff", "-f", file, "--manifest", b.namespace).code)
		changed := b.file(t, "changed.yaml", rbacAfter)
		diff := viewer.tazuna(t, "diff", "-f", changed, "--manifest", b.namespace, "--prune", "--color=never", "--view=text")
		assert.Equal(t, 1, diff.code, diff.stderr)
		assert.Contains(t, diff.stdout, "@@ update configmap/settings")
		assert.Contains(t, diff.stdout, "@@ delete deployment/web")
		assert.Contains(t, diff.stdout, "not verified by the server")
		assert.Contains(t, viewer.must(t, "state", "list").stdout, b.namespace)
		assert.Contains(t, viewer.must(t, "history", "--manifest", b.namespace, "--revision", "1", "--view=text").stdout, "@@ create configmap/settings")
		viewer.must(t, "state", "diff", "-f", changed, "--manifest", b.namespace)
		apply := viewer.tazuna(t, "apply", "--yes", "-f", changed, "--manifest", b.namespace)
		assert.Equal(t, 1, apply.code)
		assert.Contains(t, apply.stderr, "forbidden")
	})
	t.Run("deployer", func(t *testing.T) {
		t.Parallel()
		b := s.newSandbox(t, "deployer")
		require.NoError(t, s.ensureRecordNamespace()) // the role can't create it
		b.as(t, "deployer").applyAndDestroy(t)
	})
	t.Run("manifest-deployer", func(t *testing.T) {
		t.Parallel()
		b := s.newSandbox(t, "deployer")
		require.NoError(t, s.ensureRecordNamespace()) // the role can't create it
		other := b.namespace + "-other"
		b.must(t, "apply", "--yes", "-f", b.file(t, "other.yaml", "{apiVersion: v1, kind: ConfigMap, metadata: {name: other}}"), "--manifest", other)
		one := b.as(t, "manifest-deployer")
		one.applyAndDestroy(t)
		out := one.run(t, one.env(), "kubectl", "get", "secret", "-n", "tazuna", "tazuna-record-"+other)
		assert.Contains(t, out.stderr, "Forbidden", "the record of another manifest can't be read")
		b.must(t, "destroy", "--yes", "--manifest", other)
	})
	t.Run("cluster-deployer", func(t *testing.T) {
		t.Parallel()
		b := s.newSandbox(t, "deployer")
		cluster := b.as(t, "cluster-deployer")
		cluster.applyAndDestroy(t)
		namespace := b.namespace + "-made"
		b.deleteAtEnd(t, schema.GroupVersionResource{Version: "v1", Resource: "namespaces"}, namespace)
		file := cluster.file(t, "cluster.yaml", strings.ReplaceAll(`
apiVersion: v1
kind: Namespace
metadata: {name: NS}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: any, namespace: NS}
rules: [{apiGroups: [""], resources: [nodes], verbs: [deletecollection]}]
`, "NS", namespace))
		cluster.must(t, "apply", "--yes", "-f", file, "--manifest", namespace)
		cluster.must(t, "destroy", "--yes", "--manifest", namespace, "--prune-protected")
	})
}

// applyAndDestroy runs all commands of a deployer.
func (b *sandbox) applyAndDestroy(t *testing.T) {
	t.Helper()
	file := b.file(t, "set.yaml", rbacBefore)
	apply := []string{"apply", "--yes", "-f", file, "--manifest", b.namespace, "--prune"}
	b.must(t, apply...)
	assert.Contains(t, b.must(t, apply...).stderr, "Nothing to do")
	b.file(t, "set.yaml", rbacAfter)
	diff := b.tazuna(t, "diff", "-f", file, "--manifest", b.namespace, "--prune")
	assert.Equal(t, 1, diff.code, diff.stderr)
	assert.NotContains(t, diff.stdout, "not verified")
	pruned := b.must(t, apply...)
	assert.Contains(t, pruned.stderr, "2 deleted")
	assert.Equal(t, "2 1", b.must(t, "history", "--manifest", b.namespace, "-o", "jsonpath={.revisions[*].revision}").stdout)
	rolledBack := b.must(t, "rollback", "--yes", "--manifest", b.namespace, "--keep-current-secrets")
	assert.Contains(t, rolledBack.stderr, "from revision 2 (done) to revision 1")
	destroyed := b.must(t, "destroy", "--yes", "--manifest", b.namespace)
	assert.Contains(t, destroyed.stderr, "Removed the record of manifest "+b.namespace+".")
}
