package rules

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestTracesOfAReloader(t *testing.T) {
	managed := func(manager, template string) string {
		return "managedFields: [{manager: " + manager + `, operation: Update, fieldsV1: {"f:spec": {"f:template": {` + template + "}}}}]"
	}
	const annotation = `"f:metadata": {"f:annotations": {}}`
	for metadata, want := range map[string]bool{
		"annotations: {reloader.stakater.com/auto: 'true'}":                                 true,
		"annotations: {wave.pusher.com/update-on-config-change: 'true'}":                    true,
		"annotations: {argocd.argoproj.io/sync-wave: '1'}":                                  false,
		managed("Reloader", ""):                                                             true,
		managed("manager", annotation):                                                      true,
		managed("manager", `"f:spec": {"f:containers": {a: {"f:env": {}}}}`):                true,
		managed("manager", `"f:spec": {"f:containers": {a: {"f:env": {}, "f:image": {}}}}`): false,
		managed("kubectl-rollout", annotation):                                              false,
		managed("kube-controller-manager", ""):                                              false,
	} {
		workload := fixture.Body(t, "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, "+metadata+"}}")
		assert.Equal(t, want, new(Config).HasReloader(workload), metadata)
	}
}
