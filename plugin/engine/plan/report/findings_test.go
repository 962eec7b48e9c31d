package report

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

func TestUnchangedPlanStillReportsAnIgnoredTag(t *testing.T) {
	origin := plan.Detail(plan.TypeImage, "keeps web:v3")
	ignoredTag := plan.Caution(plan.TypeImage, "the files have changed to web:v9")
	var unchanged Plan
	unchanged.SetRemarks(plan.Findings{origin, ignoredTag})

	assert.Equal(t, plan.Findings{ignoredTag}, unchanged.WithoutDetails().Remarks)
}
