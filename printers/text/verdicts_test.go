package text

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/printertest"
)

func TestComment(t *testing.T) {
	at := printertest.MinutesAgo(90)
	edit := compare.Author{Manager: "kubectl-edit", Operation: "Update", Time: at}
	scale := compare.Author{Manager: "hpa", Operation: "Update", Subresource: "scale"}
	operator := compare.Author{Manager: "operator", Operation: "Apply", Time: at}
	tests := map[string]struct {
		difference plan.Difference
		want       string
	}{
		"drift": {
			plan.Difference{Verdict: plan.VerdictDrift, Authors: []compare.Author{edit}},
			"drift: changed by kubectl-edit, last write 2026-03-02T10:30:00Z",
		},
		"drift by two": {
			plan.Difference{Verdict: plan.VerdictDrift, Authors: []compare.Author{edit, scale}},
			"drift: changed by kubectl-edit, last write 2026-03-02T10:30:00Z; hpa (scale)",
		},
		"drift by an unknown manager": {plan.Difference{Verdict: plan.VerdictDrift}, "drift: author unknown"},
		"a deleted field has no author": {
			plan.Difference{Verdict: plan.VerdictDrift, AuthorUnknown: true, Authors: []compare.Author{edit}},
			"drift: author unknown",
		},
		"conflict": {
			plan.Difference{Verdict: plan.VerdictConflict, Authors: []compare.Author{operator}},
			`conflict with "operator" (Apply)`,
		},
		"conflict with an unknown manager": {plan.Difference{Verdict: plan.VerdictConflict}, "conflict with another manager"},
		"server":                           {plan.Difference{Verdict: plan.VerdictServer}, "by the server"},
		"release": {
			plan.Difference{Verdict: plan.VerdictRelease, Authors: []compare.Author{operator, edit}},
			"not in the files, but kept by operator, kubectl-edit",
		},
		"release to a default":             {plan.Difference{Verdict: plan.VerdictRelease}, "not in the files, but the server's default"},
		"ineffective":                      {plan.Difference{Verdict: plan.VerdictIneffective}, "the server undoes this value"},
		"immutable":                        {plan.Difference{Verdict: plan.VerdictImmutable}, "immutable"},
		"a removed field needs no comment": {plan.Difference{Verdict: plan.VerdictRemove, Authors: []compare.Author{edit}}, ""},
		"a change of this tool": {
			plan.Difference{Verdict: plan.VerdictChange, Authors: []compare.Author{{Manager: "tazuna", Operation: "Apply"}}}, "",
		},
		"a change that overwrites another manager": {
			plan.Difference{Verdict: plan.VerdictChange, Authors: []compare.Author{{Manager: "tazuna"}, edit}},
			"live value set by kubectl-edit, last write 2026-03-02T10:30:00Z",
		},
		"a name that reads like a sentence": {
			plan.Difference{Verdict: plan.VerdictDrift, Authors: []compare.Author{{Manager: "me, last write 1970"}}},
			`drift: changed by "me, last write 1970"`,
		},
		"a manager without a name": {
			plan.Difference{Verdict: plan.VerdictDrift, Authors: []compare.Author{{Manager: ""}}},
			`drift: changed by ""`,
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) { require.Equal(t, test.want, printers.Options{}.Comment(test.difference)) })
	}
	require.Empty(t, printers.Options{FieldManager: "ci"}.Comment(plan.Difference{
		Verdict: plan.VerdictChange, Authors: []compare.Author{{Manager: "ci"}},
	}), "this tool's manager may have another name")
}
