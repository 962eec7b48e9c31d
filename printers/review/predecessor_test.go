package review

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/printertest"
)

func TestReferencesAndChecksumsTakeOneLine(t *testing.T) {
	body := func(name, digit string) map[string]any {
		return printertest.Body(t, fmt.Sprintf("{a: %s, b: %[1]s, annotations: {checksum/config: %q, commit: %[2]q}}", name, strings.Repeat(digit, 40)))
	}
	user := func(name string) report.Object {
		return report.Object{Kind: "Deployment", Namespace: "shop", Name: name, Op: plan.OpUpdate, Before: body("c-old", "1"), After: body("c-new", "2")}
	}
	successor := report.Object{Kind: "ConfigMap", Namespace: "shop", Name: "c-new", Op: plan.OpCreate, Predecessor: &report.Predecessor{
		Name: "c-old", Before: map[string]any{"timeout": "30s"}, After: map[string]any{"timeout": "30ms"},
	}}
	text := shownBy(t, Review, 200, successor, user("web"))
	assert.Regexp(t, `\+ ConfigMap shop/c-new +1 change, new name \(was c-old\)\n +timeout +30s → 30ms\n`, text)
	assert.Regexp(t, `4 changes\n +annotations.commit .*\n +2 references, 1 checksum +now point to c-new; checksum/config changed\n\n`, text)

	assert.Contains(t, shownBy(t, Review, 200, successor, user("a"), user("b"), user("c")), "The same 4 changes in 3 objects")
	assert.Contains(t, shownBy(t, Review, 200, user("web")), "c-old → c-new", "the selection lacks the ConfigMap")

	existing := successor
	existing.Op = plan.OpNone
	assert.Regexp(t, `= ConfigMap shop/c-new +used again, 1 change from c-old\n +timeout +30s → 30ms\n`, shownBy(t, Review, 200, existing))

	drifted := user("web")
	drifted.Differences = []plan.Difference{{Path: ".a", Verdict: plan.VerdictDrift}}
	assert.Regexp(t, `\* a +c-old → c-new +drift`, shownBy(t, Review, 200, successor, drifted))
}
