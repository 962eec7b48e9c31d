package saved

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
)

func TestAnOutdatedPlanNamesOnlyTheFieldsThatChangedSince(t *testing.T) {
	field := func(path string, live any) plan.Difference {
		return plan.Difference{Path: path, Verdict: plan.VerdictChange, Live: live}
	}
	drift := plan.Difference{Path: ".b", Verdict: plan.VerdictDrift, Authors: []compare.Author{{Manager: "editor"}}}
	was := []plan.Difference{field(".a", float64(1))} // a number as it is read from the file
	for name, c := range map[string]struct {
		now  []plan.Difference
		want string
	}{
		"the same difference": {[]plan.Difference{field(".a", int64(1))}, ""},
		"another live value":  {[]plan.Difference{field(".a", int64(2))}, " (a)"},
		"new drift":           {[]plan.Difference{field(".a", int64(1)), drift}, ` (b, written by "editor")`},
		"many fields": {
			[]plan.Difference{field(".b", 1), field(".c", 1), field(".d", 1), field(".e", 1), field(".f", 1)},
			" (b; c; d; and 2 more)",
		},
	} {
		t.Run(name, func(t *testing.T) { assert.Equal(t, c.want, describeFields(was, c.now)) })
	}
}
