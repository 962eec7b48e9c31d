package run

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestTheMarkOfAKeptSecretNeedsThePermissionToPatch(t *testing.T) {
	ref := object.Ref{Kind: "Secret", Namespace: "shop", Name: "db"}
	missing := []cluster.Permission{{Verb: "patch", Resource: schema.GroupResource{Resource: "secrets"}, Namespace: "shop", Name: "db"}}
	p := &plan.Plan{Manifests: []plan.Manifest{
		{Name: "kept", KeptSecrets: plan.KeptSecrets{Secrets: []plan.KeptSecret{{Ref: ref}}}},
		{Name: "desired", KeptSecrets: plan.KeptSecrets{Desired: []plan.KeptSecret{{Ref: ref}}}},
		{Name: "taken back", KeptSecrets: plan.KeptSecrets{TakenBack: []object.Ref{ref}}},
	}}
	assert.Equal(t, []string{"kept", "desired"}, describeMissingRights(p, missing).Manifests)
}
