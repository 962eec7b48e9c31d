package rules

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// system is a random set of versioned objects that refer to each other, sometimes in cycles, and of
// Pods that use them.
type system struct {
	values []int
	links  map[int]int
	keep   []int
}

func newSystem(r *rand.Rand) *system {
	s := &system{links: map[int]int{}}
	for i := range 1 + r.IntN(6) {
		s.values = append(s.values, 0)
		s.keep = append(s.keep, 1+r.IntN(4))
		if r.IntN(2) == 0 {
			s.links[i] = r.IntN(7)
		}
	}
	return s
}

func (s *system) text(r *rand.Rand) string {
	var docs []string
	for i, value := range s.values {
		annotations := fmt.Sprintf("kapp.k14s.io/num-versions: '%d'", s.keep[i])
		if to, ok := s.links[i]; ok {
			annotations += fmt.Sprintf(", kapp.k14s.io/versioned-explicit-ref: '{apiVersion: v1, kind: ConfigMap, name: o%d}'", to)
		}
		docs = append(docs, fixture.VersionedConfigMap(fmt.Sprint("o", i), fmt.Sprint(value), annotations))
	}
	for i := range s.values {
		docs = append(docs, strings.ReplaceAll(referring(fmt.Sprint("o", i)), "name: user", fmt.Sprint("name: user", i)))
	}
	r.Shuffle(len(docs), func(i, j int) { docs[i], docs[j] = docs[j], docs[i] })
	return strings.Join(docs, "")
}

// These rules hold for random changes in any order of the files: a run without changes creates no
// version, no more versions are kept than configured, every referenced version exists, and an
// existing version never changes.
func TestVersionsProperties(t *testing.T) {
	for seed := range uint64(150) {
		r := rand.New(rand.NewPCG(seed, 3))
		s, v := newSystem(r), versions{}
		for step := range 8 {
			if step > 0 {
				s.values[r.IntN(len(s.values))] += r.IntN(3)
			}
			before := versions{}
			for ref, body := range v {
				before[ref] = body
			}
			out := v.run(t, s.text(r))
			for ref, body := range before {
				if now, ok := v[ref]; ok && IsVersion(body) {
					require.True(t, object.Equal(body, now), "seed %d: %s changed", seed, ref)
				}
			}
			checkVersions(t, seed, s, v, out)

			again := v.run(t, s.text(r))
			require.Empty(t, again.Shown, "seed %d: nothing changed", seed)
			require.Empty(t, again.Surplus, "seed %d: nothing changed", seed)
			require.ElementsMatch(t, fixture.Names(out.Objects), fixture.Names(again.Objects), "seed %d", seed)
		}
	}
}

func checkVersions(t *testing.T, seed uint64, s *system, v versions, out Versioning) {
	t.Helper()
	count := map[string]int{}
	for ref := range v {
		if base, _, ok := SplitVersion(ref.Name); ok {
			count[base]++
		}
	}
	for i, keep := range s.keep {
		require.LessOrEqual(t, count[fmt.Sprint("o", i)], keep+1, "seed %d", seed)
	}
	desired := map[string]bool{}
	for _, o := range out.Objects {
		desired[o.Name()] = true
	}
	for _, o := range out.Objects {
		if o.Ref().Kind == "Pod" {
			require.True(t, desired[referred(o)], "seed %d: %s refers to %s", seed, o.Ref(), referred(o))
		}
	}
	for _, ref := range append(out.Kept, out.Surplus...) {
		require.False(t, desired[ref.Name], "seed %d: %s is both old and desired", seed, ref)
	}
}
