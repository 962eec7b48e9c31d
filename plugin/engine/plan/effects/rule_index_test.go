package effects

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/component-helpers/auth/rbac/validation"
)

func TestRuleIndexAgreesWithKubernetes(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	some := func(words ...string) []string {
		return slices.DeleteFunc(words, func(string) bool { return r.IntN(2) == 0 })
	}
	newRule := func() rbacv1.PolicyRule {
		if r.IntN(4) == 0 { // the server refuses a rule with both URLs and resources
			return rbacv1.PolicyRule{Verbs: some("get", "*"), NonResourceURLs: some("/metrics", "/m*")}
		}
		return rbacv1.PolicyRule{
			Verbs: some("get", "list", "*"), APIGroups: some("", "apps", "*"), Resources: some("pods", "pods/log", "*/log", "*"),
			ResourceNames: some("a", "b"),
		}
	}
	for range 1000 {
		held, wanted := []rbacv1.PolicyRule{newRule(), newRule()}, []rbacv1.PolicyRule{newRule()}
		_, uncovered := validation.Covers(held, wanted)
		require.ElementsMatch(t, uncovered, indexRules(held).findUncovered(wanted), "%v", held)
	}
}
