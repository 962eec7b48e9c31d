package verdict

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

func TestTroubleOnlyReplacesAnErrorAboutItsWorkload(t *testing.T) {
	web := object.Ref{Kind: "Deployment", Name: "web"}
	job := object.Ref{Kind: "Job", Name: "migrate"}
	failure := report.SaveResult{Step: stepApply, Cause: "an error"}
	for name, test := range map[string]struct {
		result   report.SaveResult
		failed   []failedObject
		isBroken bool
		want     bool
	}{
		"a starting Pod":            {result: report.SaveResult{Step: stepApply}},
		"a crash during the wait":   {result: report.SaveResult{Step: stepApply}, isBroken: true, want: true},
		"a crash after the apply":   {result: report.SaveResult{Step: stepReady, Cause: "degraded"}, isBroken: true, want: true},
		"the wait for it failed":    {result: failure, failed: []failedObject{{ref: web, isWritten: true}}, want: true},
		"another wait failed":       {result: failure, failed: []failedObject{{ref: job, isWritten: true}}, isBroken: true},
		"its write failed":          {result: failure, failed: []failedObject{{ref: web}}, isBroken: true},
		"another write failed too":  {result: failure, failed: []failedObject{{ref: web, isWritten: true}, {ref: job}}, isBroken: true},
		"an error before any write": {result: failure, isBroken: true},
	} {
		addCause(&test.result, web, cause.Cause{}, cause.Advice{Failed: test.isBroken, Next: "a step"}, test.failed)
		assert.Equal(t, test.want, test.result.Trouble.IsCause, name)
		assert.Equal(t, "a step", test.result.Next, name)
	}
}

func TestMovedFindingIsNotNew(t *testing.T) {
	at := func(line int) report.Finding { return report.Finding{File: "a.yaml", Line: line, Text: "a typo"} }
	elsewhere := report.Finding{File: "b.yaml", Line: 3, Text: "a typo"}
	added, known := SplitFindings([]report.Finding{at(5), at(9), elsewhere}, []report.Finding{at(3)})
	assert.Equal(t, []report.Finding{at(9), elsewhere}, added)
	assert.Equal(t, []report.Finding{at(5)}, known)
}
