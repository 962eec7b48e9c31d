package planner

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
)

func TestAdoptedManagers(t *testing.T) {
	for _, tt := range []struct {
		author      compare.Author
		ours, asked bool
	}{
		{compare.Author{Manager: "kubectl-client-side-apply", Operation: "Update"}, true, true},
		{compare.Author{Manager: "kapp", Operation: "Update"}, true, true},
		{compare.Author{Manager: "helm", Operation: "Update", Subresource: "status"}, false, false},
		{compare.Author{Manager: "kubectl", Operation: "Apply"}, false, true},
		{compare.Author{Manager: "helm", Operation: "Apply"}, false, true},
		{compare.Author{Manager: "helm", Operation: "Apply", Subresource: "status"}, false, false},
		{compare.Author{Manager: "kubectl-edit", Operation: "Update"}, false, false},
		{compare.Author{Manager: "operator", Operation: "Apply"}, false, false},
	} {
		p := Planner{currentInputs: withRules()}
		assert.Equal(t, tt.ours, p.adopts(tt.author), "%+v", tt.author)
		before := p.digest()
		p.AdoptApplied = true
		assert.Equal(t, tt.asked, p.adopts(tt.author), "%+v with --adopt", tt.author)
		assert.NotEqual(t, before, p.digest(), "the two policies don't share verdicts")
	}
}

func TestPackagesAdoptMoreManagers(t *testing.T) {
	p := Planner{currentInputs: Inputs{RuleList: PackageRules(nil)}}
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
