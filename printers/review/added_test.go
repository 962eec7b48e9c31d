package review

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

func TestEveryViewShowsAddedFields(t *testing.T) {
	now := time.Now()
	r := &report.Plan{Added: []report.AddedField{{
		Kind: "Pod", Namespace: "shop", Name: "web", At: fieldpath.MakePathOrDie("spec", "hostNetwork"), Value: true,
		Author: compare.Author{Manager: "k9s", Time: new(now.Add(-2 * time.Hour))},
	}}}
	for name, view := range map[string]func(*report.Plan, printers.Options) error{"changes": Review, "summary": ReviewSummary, "markdown": Markdown, "html": HTML} {
		var out strings.Builder
		require.NoError(t, view(r, printers.Options{Out: &out, Now: now}))
		assert.Regexp(t, `(?s)Added by hand \(kept; .*Pod shop/web.*spec\.hostNetwork +true .*k9s, 2h ago`, out.String(), name)
		assert.Contains(t, out.String(), "1 field added by hand", name)
	}
}

func TestPrintDrift(t *testing.T) {
	drifted := func(key string) plan.Difference {
		return plan.Difference{At: fieldpath.MakePathOrDie("data", key), Verdict: plan.VerdictDrift, Authors: []compare.Author{{Manager: "kubectl-edit"}}}
	}
	settings := report.Object{
		Kind: "ConfigMap", Namespace: "shop", Name: "settings",
		Before:      map[string]any{"data": map[string]any{"conf": "a\nlive\n", "mode": "slow"}},
		After:       map[string]any{"data": map[string]any{"conf": "a\napplied\n", "mode": "fast", "size": "3"}},
		Differences: []plan.Difference{drifted("conf"), drifted("mode"), {At: fieldpath.MakePathOrDie("data", "size"), Verdict: plan.VerdictDrift, HasDesired: true}},
	}
	var out strings.Builder
	require.NoError(t, PrintDrift(Drift{Context: "prod", Incomplete: true, Manifests: []DriftedManifest{{Name: "clean"}, {Name: "shop", Objects: []DriftedObject{
		{Object: settings},
		{Object: report.Object{Kind: "Namespace", Name: "old", Missing: true}},
		{Object: report.Object{Kind: "Secret", Namespace: "shop", Name: "login"}, Unknown: "it can't be read"},
	}}}}, printers.Options{Out: &out}))
	assert.Equal(t, `Manifest shop
~ ConfigMap shop/settings  3 fields drifted
  * data.conf (- applied, + live)  drift: kubectl-edit
      - applied
      + live
  * data.mode  applied: fast, live: slow  drift: kubectl-edit
  * data.size  applied: "3", live: `+printers.NotSet+`  drift: field deleted, author unknown
- Namespace old  deleted since the last apply
? Secret shop/login  not checked
    it can't be read

1 object drifted, 1 object missing, 1 object not checked, the comparison is incomplete. Context: prod
`, out.String())
}
