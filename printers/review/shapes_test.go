package review

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
)

// shaper makes values with the keys and words that the view gives a meaning, but in any shape.
type shaper struct{ *rand.Rand }

func (s shaper) pick(words ...string) string { return words[s.IntN(len(words))] }

func (s shaper) newValue(depth int) any {
	switch n := s.IntN(6); {
	case depth > 0 && n < 2:
		body := map[string]any{}
		for range s.IntN(4) {
			key := s.pick("name", "value", "valueFrom", "env", "image", "labels", "metadata", "version", "properties", "items", "verbs", "a.b", "")
			body[key] = s.newValue(depth - 1)
		}
		return body
	case depth > 0 && n < 4:
		list := []any{}
		for range s.IntN(4) {
			list = append(list, s.newValue(depth-1))
		}
		return list
	case n == 4:
		return []any{nil, true, int64(1)}[s.IntN(3)]
	}
	text := ""
	for range s.IntN(4) {
		text += s.pick("a", "b", "--x", "=", "\n", "\n\n", " ", ": ", "名前", "web:1", ", ", " (", "→", strings.Repeat("0a", 20))
	}
	return text
}

func (s shaper) newBody() map[string]any {
	nest := func(value any, keys ...string) map[string]any {
		for i := len(keys) - 1; i > 0; i-- {
			value = map[string]any{keys[i]: value}
		}
		return map[string]any{keys[0]: value}
	}
	version := nest(s.newValue(3), "schema", "openAPIV3Schema", "properties")
	version["name"] = "v1"
	containers := []any{map[string]any{"name": "a", "env": s.newValue(3)}, map[string]any{"name": s.pick("b", "c"), "args": s.newValue(1)}}
	spec := nest(containers, "template", "spec", "containers")
	spec["versions"] = []any{version}
	return map[string]any{"spec": spec, "rules": s.newValue(3), "data": s.newValue(1), "metadata": s.newValue(2)}
}

func TestValuesOfAnyShapeFitTheScreen(t *testing.T) {
	for seed := range uint64(200) {
		s := shaper{rand.New(rand.NewPCG(seed, 1))}
		sides := []map[string]any{s.newBody(), s.newBody(), s.newBody()}
		r := &report.Plan{}
		for i := range 6 {
			r.Objects = append(r.Objects, report.Object{
				APIVersion: "rbac.authorization.k8s.io/v1",
				Kind:       s.pick("Role", "Job", "CustomResourceDefinition"),
				Name:       fmt.Sprint("o", i),
				Op:         []plan.Op{plan.OpUpdate, plan.OpUpdate, plan.OpUpdate, plan.OpCreate}[s.IntN(4)],
				Before:     sides[0],
				After:      sides[1+s.IntN(2)],
			})
		}
		for line := range strings.Lines(show(t, Review, 50, r)) {
			require.LessOrEqual(t, ansi.StringWidth(line), 50, "seed %d: %s", seed, line)
		}
		require.NotEmpty(t, show(t, Markdown, 0, r), "seed %d", seed)
	}
}
