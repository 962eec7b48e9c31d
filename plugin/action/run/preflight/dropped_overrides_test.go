package preflight

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

func TestOnlyOverridesWithAnEffectAreWarnings(t *testing.T) {
	for name, c := range map[string]struct {
		last             string
		now              Overrides
		warnings, doubts int
	}{
		"repeated":               {last: "--image web", now: Overrides{Given: []string{"--image web"}}},
		"another form of --set":  {last: "--set a", now: Overrides{Given: []string{"--set-string a"}}},
		"dropped image":          {last: "--image web", warnings: 1},
		"image in the files now": {last: "--image web", now: Overrides{KnownImages: sets.New("web")}},
		"dropped variable":       {last: "--var zone", warnings: 1},
		"dropped value":          {last: "--set a", now: Overrides{ChangedKeys: map[string][]string{"--set a": {"a"}}}, warnings: 1},
		"value in the files now": {last: "--set a", now: Overrides{ChangedKeys: map[string][]string{"--set a": nil}}},
		"value without a hash":   {last: "--set a", doubts: 1},
		"value of an undone run": {last: "--set a", now: Overrides{LastRun: state.Run{Result: state.ResultUndone}}},
	} {
		c.now.LastRun.Overrides = []string{c.last}
		findings := c.now.WarnAboutDropped()
		assert.Equal(t, c.warnings, findings.Count(failon.TypeDroppedOverride), name)
		assert.Equal(t, c.doubts, findings.Count(plan.TypeComparison), name)
	}
}
