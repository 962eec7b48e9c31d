package printers

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestRemarksAreGroupedAndPrintedOnce(t *testing.T) {
	var remarks plan.Findings
	for _, name := range []string{"a", "a", "b", "c", "d", "e"} {
		ref := object.Ref{Kind: "Namespace", Name: name}
		remarks.Add(plan.Note(plan.TypeDeletion, "%s is kept", ref).About(ref))
	}
	remarks.Add(plan.Warning(failon.TypeHelmValues, "values are missing"))
	remarks.Add(plan.Warning(failon.TypeDroppedOverride, "an image is missing"))
	assert.Equal(t, []string{
		"Warning: values are missing",
		"note: an image is missing (accepted)",
		"note: each of Namespace a, Namespace b, Namespace c and 2 more is kept (--explain lists them)",
	}, RemarkLines(remarks.Accept(failon.Except(failon.TypeDroppedOverride)), false))
	assert.Len(t, RemarkLines(remarks, true), 7)
}

func TestStandingRemarkOnlyShowsThePartThatConcernsTheRun(t *testing.T) {
	remark := plan.Note(plan.TypeInput, "a and b are ignored")
	remark.IsStanding = true
	assert.Empty(t, RemarkLines(plan.Findings{remark}, false))
	remark.ShortMessage = "a is ignored"
	assert.Equal(t, []string{"note: a is ignored"}, RemarkLines(plan.Findings{remark}, false))
	assert.Equal(t, []string{"note: a and b are ignored"}, RemarkLines(plan.Findings{remark}, true))
}
