package planner

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestObjectsArePairedAcrossNamespaces(t *testing.T) {
	// An object is MANIFEST/NAMESPACE/NAME. One without a namespace is a Namespace.
	parse := func(text string) map[object.Ref]string {
		out := map[object.Ref]string{}
		for word := range strings.FieldsSeq(text) {
			parts, kind := strings.Split(word, "/"), "ConfigMap"
			if parts[1] == "" {
				kind = "Namespace"
			}
			out[object.Ref{Kind: kind, Namespace: parts[1], Name: parts[2]}] = parts[0]
		}
		return out
	}
	for name, c := range map[string]struct{ base, desired, want string }{
		"with their Namespace":      {"m/s/a m//s", "m/p/a m//p", "s/a>p/a /s>/p"},
		"equal identities first":    {"m/shared/a m/s/a", "m/shared/a m/p/a", "s/a>p/a"},
		"with another hash":         {"m/s/a-2456789bcd", "m/p/a-fghkmt2456", "s/a-2456789bcd>p/a-fghkmt2456"},
		"not within a namespace":    {"m/s/a-2456789bcd", "m/s/a-fghkmt2456", ""},
		"by manifest":               {"m/s1/a n/s2/a", "m/p1/a n/p2/a", "s1/a>p1/a s2/a>p2/a"},
		"by the other pairs":        {"m/s1/a m/s2/a m/s1/b", "m/p1/a m/p2/a m/p1/b", "s1/a>p1/a s1/b>p1/b s2/a>p2/a"},
		"not with two candidates":   {"m/s/a", "m/p1/a m/p2/a", ""},
		"not with a different name": {"m/s/a m//s", "m/p/b m//p", ""},
	} {
		got := []string{}
		for from, to := range PairAcrossNamespaces(parse(c.desired), parse(c.base)) {
			got = append(got, from.Namespace+"/"+from.Name+">"+to.Namespace+"/"+to.Name)
		}
		assert.ElementsMatch(t, strings.Fields(c.want), got, name)
	}
}
