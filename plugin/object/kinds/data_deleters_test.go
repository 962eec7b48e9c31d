package kinds

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestFluxDeletesTheInventoryUnlessItIsSuspendedOrKeepsIt(t *testing.T) {
	type spec = map[string]any
	const release, kustomization = "helm.toolkit.fluxcd.io/v2", "kustomize.toolkit.fluxcd.io/v1"
	for name, c := range map[string]struct {
		apiVersion, kind string
		spec             spec
		want             bool
	}{
		"a release":              {release, "HelmRelease", nil, true},
		"a suspended release":    {release, "HelmRelease", spec{"suspend": true}, false},
		"prune":                  {kustomization, "Kustomization", spec{"prune": true}, true},
		"no prune":               {kustomization, "Kustomization", spec{"prune": false}, false},
		"suspended":              {kustomization, "Kustomization", spec{"prune": true, "suspend": true}, false},
		"a policy that deletes":  {kustomization, "Kustomization", spec{"deletionPolicy": "WaitForTermination"}, true},
		"a policy that orphans":  {kustomization, "Kustomization", spec{"prune": true, "deletionPolicy": "Orphan"}, false},
		"a kind of another tool": {"example.com/v1", "HelmRelease", nil, false},
	} {
		_, found := FindDataDeleter(map[string]any{"apiVersion": c.apiVersion, "kind": c.kind, "spec": c.spec})
		assert.Equal(t, c.want, found, name)
	}
}

func TestInventoryClaimsAreThoseOfTheCoreGroup(t *testing.T) {
	var entries []any
	for _, id := range []string{"shop_orders__PersistentVolumeClaim", "shop_web_apps_Deployment", "shop_x_example.com_PersistentVolumeClaim", ""} {
		entries = append(entries, map[string]any{"id": id})
	}
	body := map[string]any{"status": map[string]any{"inventory": map[string]any{"entries": entries}}}
	assert.Equal(t, []object.Ref{{Kind: "PersistentVolumeClaim", Namespace: "shop", Name: "orders"}}, listFluxClaims(body))
}

func TestOperatorsThatDeleteData(t *testing.T) {
	for name, c := range map[string]struct {
		apiVersion, kind, finalizer string
		want                        bool
	}{
		"Percona":                       {"pxc.percona.com/v1", "PerconaXtraDBCluster", "percona.com/delete-pxc-pvc", true},
		"Percona without its finalizer": {"pxc.percona.com/v1", "PerconaXtraDBCluster", "percona.com/delete-pxc-pods-in-order", false},
		"a word that only contains pvc": {"example.com/v1", "Network", "example.com/ipvc6", false},
		"the protection of a PVC":       {"v1", "PersistentVolumeClaim", "kubernetes.io/pvc-protection", false},
		"Zalando":                       {"acid.zalan.do/v1", "postgresql", "", true},
		"a cascading Application":       {"argoproj.io/v1alpha1", "Application", argoFinalizer + "/background", true},
		"another Application":           {"argoproj.io/v1alpha1", "Application", "", false},
		"a project":                     {"argoproj.io/v1alpha1", "AppProject", argoFinalizer, false},
	} {
		metadata := map[string]any{"finalizers": []any{c.finalizer}}
		_, found := FindDataDeleter(map[string]any{"apiVersion": c.apiVersion, "kind": c.kind, "metadata": metadata})
		assert.Equal(t, c.want, found, name)
	}
}
