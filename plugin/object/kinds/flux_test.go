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
		assert.Equal(t, c.want, DeletesInventory(map[string]any{"apiVersion": c.apiVersion, "kind": c.kind, "spec": c.spec}), name)
	}
}

func TestInventoryClaimsAreThoseOfTheCoreGroup(t *testing.T) {
	var entries []any
	for _, id := range []string{"shop_orders__PersistentVolumeClaim", "shop_web_apps_Deployment", "shop_x_example.com_PersistentVolumeClaim", ""} {
		entries = append(entries, map[string]any{"id": id})
	}
	body := map[string]any{"status": map[string]any{"inventory": map[string]any{"entries": entries}}}
	assert.Equal(t, []object.Ref{{Kind: "PersistentVolumeClaim", Namespace: "shop", Name: "orders"}}, ListInventoryClaims(body))
}
