package apply

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
)

func TestRefusal(t *testing.T) {
	conflict := &plan.Object{Op: plan.OpRefuse, Differences: []plan.Difference{
		{Path: ".data.a", Verdict: plan.VerdictConflict, Authors: []compare.Author{{Manager: "kubectl-patch"}}},
		{Path: ".data.b", Verdict: plan.VerdictChange},
	}}
	assert.Equal(t, `conflict (data.a is owned by "kubectl-patch")`, DescribeRefusal(conflict))
	conflict.Differences[0].Authors = []compare.Author{{Manager: "helm", Operation: "Apply"}}
	assert.Equal(t, `conflict (data.a is owned by "helm"): use --adopt to take over the fields that helm applied server-side`, DescribeRefusal(conflict))
	conflict.Reason = "another record lists it"
	assert.Equal(t, "another record lists it", DescribeRefusal(conflict))
	assert.Empty(t, DescribeRefusal(&plan.Object{Op: plan.OpRefuse}))
}
