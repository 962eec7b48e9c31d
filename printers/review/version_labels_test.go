package review

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
)

func relabel(name, label string) report.Object {
	o := updateOf(name, nil, nil)
	o.Before = map[string]any{"metadata": map[string]any{"labels": map[string]any{label: "1"}}}
	o.After = map[string]any{"metadata": map[string]any{"labels": map[string]any{label: "2"}}}
	return o
}

func TestVersionLabelsComeLastInMarkdown(t *testing.T) {
	comment := shownBy(t, Markdown, 100,
		relabel("shared-1", "helm.sh/chart"),
		relabel("shared-2", "helm.sh/chart"),
		relabel("shared-3", "helm.sh/chart"),
		relabel("single", "app.kubernetes.io/version"),
		relabel("moved", "team"),
		updateOf("edited", "a", "b"),
		newConfigMap("added", 1),
	)
	order := []string{"moved", "edited", "added", "4 ConfigMaps in shop</code></b> <code>version labels"}
	assert.Regexp(t, "(?s)"+strings.Join(order, ".*"), comment)
}
