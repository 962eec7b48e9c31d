package run

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestFinalErrorHasTheCause(t *testing.T) {
	tests := map[string][]string{
		"1 of 1 object failed: Service a\n  quota":                                           {"quota"},
		"2 of 2 objects failed: Service a, Service b\n  quota":                               {"quota", "quota"},
		"2 of 2 objects failed: Service a, Service b\n  Service a: quota\n  Service b: port": {"quota", "port"},
	}
	for want, reasons := range tests {
		result := apply.Result{Verdict: apply.VerdictFailed}
		for i, reason := range reasons {
			ref := object.Ref{Kind: "Service", Name: string(rune('a' + i))}
			result.Objects = append(result.Objects, apply.ObjectResult{Ref: ref, Outcome: apply.OutcomeFailed, Reason: reason})
		}
		assert.EqualError(t, judgeOutcome(result), want)
	}
}
