package planner

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// Released versions computed their proofs as if no manager were a person's tool.
func TestProofNeedsTheSameNamesOfPeoplesTools(t *testing.T) {
	live := fixture.Body(t, "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, managedFields: [{manager: kubectl-edit, operation: Update}]}}")
	without := &rules.Config{ByHandManagers: map[string]bool{"kubectl-edit": false}}
	entry, meta := state.Entry{ContentHash: "hash", InputKey: "key" + stamp(live, without)}, &unstructured.Unstructured{Object: live}
	assert.True(t, IsUntouched(entry, meta, without))
	assert.False(t, IsUntouched(entry, meta, nil))
}
