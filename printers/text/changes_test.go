package text

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/printertest"
)

func TestHeadings(t *testing.T) {
	tests := map[string]report.Object{
		"@@ update service/simple-app (v1) namespace: default @@": {
			Op: plan.OpUpdate, APIVersion: "v1", Kind: "Service", Namespace: "default", Name: "simple-app",
		},
		"@@ update deployment/simple-app (apps/v1) namespace: default @@": {
			Op: plan.OpUpdate, APIVersion: "apps/v1", Kind: "Deployment", Namespace: "default", Name: "simple-app",
		},
		"@@ delete clusterrole/system:x (rbac.authorization.k8s.io/v1) cluster @@": {
			Op: plan.OpDelete, APIVersion: "rbac.authorization.k8s.io/v1", Kind: "ClusterRole", Name: "system:x",
		},
	}
	for want, o := range tests {
		require.Equal(t, want+"\n  # no line of the object changes\n", printedBlock(t, o))
	}
}

// A changed port is printed with two lines of context before and after it, as in kapp.
func TestUpdateLines(t *testing.T) {
	require.Equal(t, `@@ update service/simple-app (v1) namespace: default @@
  ...
  6,  6     ports:
  7,  7     - port: 80
  8     -     targetPort: 80
      8 +     targetPort: 81
  9,  9     selector:
 10, 10       simple-app: ""
`, printedBlock(t, printertest.SimpleService(t)))
}

// No empty line follows the last line of an object.
func TestAddedStatusLines(t *testing.T) {
	got := printedBlock(t, report.Object{
		APIVersion: "apps/v1", Kind: "Deployment", Namespace: "default", Name: "simple-app", Op: plan.OpUpdate,
		Before: printertest.Body(t, "spec: {a: 1, name: simple-app}"),
		After:  printertest.Body(t, "spec: {a: 1, name: simple-app}\nstatus: {key: value}"),
	})
	require.Equal(t, "@@ update deployment/simple-app (apps/v1) namespace: default @@\n"+
		"  ...\n"+
		"  1,  1     a: 1\n"+
		"  2,  2     name: simple-app\n"+
		"      3 + status:\n"+
		"      4 +   key: value\n", got)
}

func TestCreateAndDeleteShowEveryLine(t *testing.T) {
	require.Equal(t, `@@ create configmap/simple-app (v1) namespace: default @@
      0 + apiVersion: v1
      1 + data:
      2 +   a: "1"
      3 + kind: ConfigMap
      4 + metadata:
      5 +   name: simple-app
      6 +   namespace: default
`, printedBlock(t, printertest.CreatedConfigMap(t)))
	require.Equal(t, `@@ delete clusterrole/old (rbac.authorization.k8s.io/v1) cluster @@
  0     - apiVersion: rbac.authorization.k8s.io/v1
  1     - kind: ClusterRole
  2     - metadata:
  3     -   name: old
  4     - rules: []
`, printedBlock(t, printertest.DeletedRole(t)))
}

func TestBlockPrintsNotes(t *testing.T) {
	got := printedBlock(t, report.Object{
		APIVersion: "v1", Kind: "X", Name: "x", Op: plan.OpUpdate,
		Before: printertest.Body(t, "a: 1"), After: printertest.Body(t, "a: 2"),
		Notes: []string{"first\nsecond line", "other"}, Unverified: "webhook w has no dry-run",
	})
	require.Equal(t, "@@ update x/x (v1) cluster @@\n  0     - a: 1\n      0 + a: 2\n"+
		"  # first\n    second line\n  # other\n  # not verified by the server: webhook w has no dry-run\n", got)
}

// An adoption may include changes. Without changes, a note explains it.
func TestAdoption(t *testing.T) {
	o := report.Object{
		APIVersion: "v1", Kind: "X", Name: "x", Op: plan.OpAdopt, Before: printertest.Body(t, "a: 1"), After: printertest.Body(t, "a: 1"),
	}
	require.Equal(t, "@@ adopt x/x (v1) cluster @@\n  # apply will adopt the object, and change only its ownership metadata\n", printedBlock(t, o))
	o.After = printertest.Body(t, "a: 2")
	require.Equal(t, "@@ adopt x/x (v1) cluster @@\n  0     - a: 1\n      0 + a: 2\n", printedBlock(t, o))
}

func TestBodiesThatCannotBeEncodedAreAnError(t *testing.T) {
	o := printertest.Options(nil)
	err := printBlocks(&report.Plan{Objects: []report.Object{{
		APIVersion: "v1", Kind: "X", Name: "x", Op: plan.OpUpdate,
		Before: map[string]any{"a": func() {}}, After: map[string]any{"a": int64(1)},
	}}}, o)
	require.ErrorContains(t, err, "print x/x (v1) cluster: encode JSON")
}
