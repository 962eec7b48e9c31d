package plan

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
)

// Packages allow more changes than manifests, and adopt the fields of more managers.
func TestPackagePolicy(t *testing.T) {
	p := PackagePolicy()
	assert.True(t, p.ForceConflicts && p.Prune && p.PruneProtected && p.RecreateRuns)
	assert.False(t, p.Recreate, "other kinds are only recreated on request")
	for _, ours := range []compare.Author{
		{Manager: "helm", Operation: "Apply"},
		{Manager: "helm", Operation: "Update"},
		{Manager: "kubectl-edit", Operation: "Update"},
		{Manager: "kubectl-client-side-apply", Operation: "Update"},
	} {
		assert.True(t, p.adopts(ours), ours.Manager)
	}
	for _, theirs := range []compare.Author{
		{Manager: "kubectl", Operation: "Apply"},
		{Manager: "operator", Operation: "Update"},
		{Manager: "kube-controller-manager", Operation: "Update"},
		{Manager: "kubectl-edit", Operation: "Update", Subresource: "scale"},
		{Manager: "helm", Operation: "Apply", Subresource: "status"},
	} {
		assert.False(t, p.adopts(theirs), theirs.Manager)
	}
}
