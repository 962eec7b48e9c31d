package compare

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestCompareProperties(t *testing.T) {
	s := fixture.Schema(t)
	for seed := range uint64(2000) {
		r := rand.New(rand.NewPCG(seed, 1))
		a, b := fixture.RandomThing(r), fixture.RandomThing(r)
		same := fixture.Shuffled(r, a)
		require.Empty(t, paths(Bodies(a, a, a, s, false, nil)), "seed %d: an object differs from itself", seed)
		require.Empty(t, paths(Bodies(a, a, same, s, false, nil)), "seed %d: order of keys made a difference", seed)
		for _, f := range Exact(a, same, s, false).Findings {
			require.True(t, f.Order, "seed %d: order of elements made another difference: %s", seed, f.Path)
		}
		forth, back := Exact(a, b, s, false), Exact(b, a, s, false)
		require.ElementsMatch(t, paths(forth), paths(back), "seed %d: not symmetric", seed)
		if len(forth.Findings) == 0 {
			require.Empty(t, paths(Bodies(a, nil, b, s, false, nil)), "seed %d", seed)
		}
	}
}

// Removing all values that are reported as removed leaves none to remove.
func TestRemovalsConverge(t *testing.T) {
	s := fixture.Schema(t)
	for seed := range uint64(2000) {
		r := rand.New(rand.NewPCG(seed, 2))
		d, a := fixture.RandomThing(r), fixture.RandomThing(r)
		live := a
		for _, f := range Bodies(d, a, a, s, false, nil).Findings {
			if !f.Desired.OK && f.Atomic == nil {
				live = fields.Remove(live, f.Path)
			}
		}
		for _, f := range Bodies(d, a, live, s, false, nil).Findings {
			require.True(t, f.Desired.OK || f.Atomic != nil, "seed %d: %s must still be removed", seed, f.Path)
		}
	}
}

// The texts of the diff differ if and only if the values differ.
func TestRestrictAgreesWithCompare(t *testing.T) {
	s := fixture.Schema(t)
	for seed := range uint64(2000) {
		r := rand.New(rand.NewPCG(seed, 3))
		live, result := fixture.RandomThing(r), fixture.RandomThing(r)
		before, after := Sides(live, result, result, live, s, true)
		differs := len(Exact(result, live, s, false).Findings) > 0
		texts := len(Exact(after, before, s, false).Findings) > 0
		require.Equal(t, differs, texts, "seed %d: verdict and text disagree", seed)
	}
}
