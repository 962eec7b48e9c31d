package text

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

func TestFieldsPrintsOneLinePerPath(t *testing.T) {
	var out bytes.Buffer
	o := printers.DefaultOptions(&out)
	o.Summary, o.ShowIgnored = false, true
	r := &report.Plan{Objects: []report.Object{{
		APIVersion: "apps/v1", Kind: "Deployment", Namespace: "shop", Name: "web", Op: plan.OpUpdate,
		Differences: []plan.Difference{
			{Path: ".spec.replicas", Verdict: plan.VerdictDrift, Live: int64(5), Desired: int64(2), HasLive: true, HasDesired: true, AuthorUnknown: true},
			{Path: ".data.old", Verdict: plan.VerdictRemove, Live: "x", HasLive: true},
		},
		Hidden: []plan.Difference{{Path: ".spec.x", Verdict: plan.VerdictIneffective, Desired: true, HasDesired: true}},
	}, {APIVersion: "v1", Kind: "ConfigMap", Name: "same"}}}
	require.NoError(t, Fields(r, o))
	require.Equal(t, `@@ update deployment/web (apps/v1) namespace: shop @@
  drift       .spec.replicas: 5 -> 2  # drift: author unknown
  remove      .data.old: "x" -> <none>
  ineffective .spec.x: <none> -> true  # the server undoes this value
`, out.String())
}
