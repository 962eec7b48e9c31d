package rollback

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
)

func TestOnlySelectedObjectsCountAsUnrestored(t *testing.T) {
	const settings = "{apiVersion: v1, kind: ConfigMap, metadata: {name: settings, labels: {app: web}}, data: {v: "
	then := entries(t, settings+"one}}")
	then[0].Body = nil
	r := newDestination(then, entries(t, settings+"two}}")).Restore(nil)
	defaults, err := rules.Defaults()
	require.NoError(t, err)
	for name, c := range map[string]struct {
		only   report.Selection
		counts bool
	}{
		"no selection":  {counts: true},
		"its kind":      {report.Selection{Kinds: []string{"configmaps"}}, true},
		"another kind":  {report.Selection{Kinds: []string{"Deployment"}}, false},
		"its name":      {report.Selection{Names: []string{"web", "set*"}}, true},
		"another name":  {report.Selection{Names: []string{"web"}}, false},
		"its label":     {report.Selection{Labels: labels.Set{"app": "web"}.AsSelector()}, true},
		"another label": {report.Selection{Labels: labels.Set{"app": "db"}.AsSelector()}, false},
		"updates":       {report.Selection{Ops: []plan.Op{plan.OpUpdate}}, true},
		"deletions":     {report.Selection{Ops: []plan.Op{plan.OpDelete}}, false},
	} {
		assert.Equal(t, c.counts, len(r.ListUnrestored(&plan.Plan{Rules: &defaults}, c.only)) > 0, name)
	}
}
