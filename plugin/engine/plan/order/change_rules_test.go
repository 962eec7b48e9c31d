package order

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
)

// The resulting order satisfies every mandatory relation. An optional relation is only dropped
// if it would create a cycle.
func TestChangeOrderProperties(t *testing.T) {
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 5))
		n := 3 + r.IntN(10)
		var docs []string
		for i := range n {
			annotations := fmt.Sprintf("kapp.k14s.io/change-group: g%d", r.IntN(4))
			if r.IntN(4) == 0 {
				annotations += fmt.Sprintf(", kapp.k14s.io/change-rule: upsert %s upserting g%d", []string{"after", "before"}[r.IntN(2)], r.IntN(4))
			}
			docs = append(docs, cmap(fmt.Sprint("o", i), annotations))
		}
		objects := changes(t, docs...)
		c := randomBindings(t, r, n)
		order, err := rules.ChangeOrderOf(c, listChanges(objects))
		require.NoError(t, err)
		checkOrder(t, seed, order, objects)
	}
}

func randomBindings(t testing.TB, r *rand.Rand, n int) *rules.Config {
	t.Helper()
	text := "changeRuleBindings:\n"
	for range 1 + r.IntN(6) {
		text += fmt.Sprintf("- {rules: [upsert %s upserting g%d], ignoreIfCyclical: true, resourceMatchers: [kindNamespaceNameMatcher: {kind: ConfigMap, namespace: ns, name: o%d}]}\n",
			[]string{"after", "before"}[r.IntN(2)], r.IntN(5), r.IntN(n))
	}
	return ruleSet(t, text)
}

func checkOrder(t *testing.T, seed uint64, order rules.ChangeOrder, objects []*Object) {
	t.Helper()
	g := &Graph{objects: objects}
	for i := range objects {
		g.Nodes = append(g.Nodes, Node{Object: i})
	}
	addChangeOrder(g, order)
	var optional []rules.Relation
	pairs := func(r rules.Relation, each func(later, earlier int)) {
		for _, m := range order.Members[r.Group] {
			switch {
			case m == r.Object:
			case r.Before:
				each(m, r.Object)
			default:
				each(r.Object, m)
			}
		}
	}
	for _, r := range order.Relations {
		if r.Optional {
			optional = append(optional, r)
			continue
		}
		pairs(r, func(later, earlier int) {
			require.True(t, g.reaches(later, earlier), "seed %d: %s", seed, r.Why)
		})
	}
	if !g.isAcyclic() {
		return // the mandatory rules alone form a cycle, which the sort reports
	}
	for _, r := range optional {
		pairs(r, func(later, earlier int) {
			require.True(t, g.reaches(later, earlier) || g.reaches(earlier, later), "seed %d: %s was dropped although it creates no cycle", seed, r.Why)
		})
	}
}
