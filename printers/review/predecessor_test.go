package review

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/printertest"
)

func TestNewNameIsOneEntryUnlessItsPartsHaveMoreToSay(t *testing.T) {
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
	assert.Contains(t, text, "+ ConfigMap shop/c-new  replaces c-old\n    timeout  30s → 30ms\n    used by Deployment web\n")
	assert.NotContains(t, text, "c-old → c-new")
	assert.Contains(t, shownBy(t, Review, 200, user("web")), "c-old → c-new", "the selection lacks the ConfigMap")

	old := report.Object{Kind: "ConfigMap", Namespace: "shop", Name: "c-old", Op: plan.OpDelete}
	assert.Equal(t, 1, strings.Count(shownBy(t, Review, 200, successor, old), "c-old"))
	old.Notes = []string{"a Job still uses it"}
	assert.Contains(t, shownBy(t, Review, 200, successor, old), "- ConfigMap shop/c-old  succeeded by c-new\n    a Job still uses it\n")

	existing := successor
	existing.Op = plan.OpNone
	assert.Contains(t, shownBy(t, Review, 200, existing), "= ConfigMap shop/c-new  used again, replaces c-old\n    timeout  30s → 30ms\n")

	hotfixed := successor
	hotfixed.Differences = []plan.Difference{{Path: ".timeout", Verdict: plan.VerdictDrift}}
	assert.Contains(t, shownBy(t, Review, 200, hotfixed, user("web")), "replaces c-old, 1 field drifted\n  * timeout  30s → 30ms  drift: author unknown\n    used by")

	drifted := user("web")
	drifted.Differences = []plan.Difference{{Path: ".a", Verdict: plan.VerdictDrift}}
	assert.Regexp(t, `\* a +c-old → c-new +drift`, shownBy(t, Review, 200, successor, drifted))
}
