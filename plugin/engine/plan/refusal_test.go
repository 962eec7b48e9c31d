package plan

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
)

func TestRefusal(t *testing.T) {
	conflict := &Object{Op: OpRefuse, Differences: []Difference{
		{Path: ".data.a", Verdict: VerdictConflict, Authors: []compare.Author{{Manager: "kubectl-patch"}}},
		{Path: ".data.b", Verdict: VerdictChange},
	}}
	assert.Equal(t, `conflict (data.a is owned by "kubectl-patch")`, conflict.DescribeRefusal())
	conflict.Differences[0].Authors = []compare.Author{{Manager: "helm", Operation: "Apply"}}
	assert.Equal(t, `conflict (data.a is owned by "helm"): use --adopt to take over the fields that helm applied server-side`, conflict.DescribeRefusal())
	conflict.Reason = "another record lists it"
	assert.Equal(t, "another record lists it", conflict.DescribeRefusal())
	assert.Empty(t, (&Object{Op: OpRefuse}).DescribeRefusal())
}
