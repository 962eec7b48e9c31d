package rules

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// randomRules returns rebase rules with overlapping paths. They have either paths into lists or
// rules for complete lists, never both: a copied element can't be added to a desired list that
// doesn't have it.
func randomRules(r *rand.Rand) string {
	paths := []string{
		"[spec, replicas]", "[spec, selector]", "[spec, selector, app]", "[spec, args]", "[metadata]",
		"[metadata, labels]", `[spec, {regex: "^[lr]"}]`, "[spec, new, deep]",
	}
	if r.IntN(2) == 0 {
		paths = append(paths, "[spec]", "[spec, ports]")
	} else {
		paths = append(paths, "[spec, ports, {allIndexes: true}, name]", "[spec, ports, {index: 1}, name]")
	}
	var b strings.Builder
	b.WriteString("rebaseRules:\n")
	for range 1 + r.IntN(5) {
		action := []string{
			"type: remove", "type: copy, sources: [new]", "type: copy, sources: [existing]",
			"type: copy, sources: [new, existing]", "type: copy, sources: [existing, new]",
		}[r.IntN(5)]
		fmt.Fprintf(&b, "- {path: %s, %s, resourceMatchers: [allMatcher: {}]}\n", paths[r.IntN(len(paths))], action)
	}
	return b.String()
}

// literally applies the rules to the desired object step by step. It relies on concrete.
func literally(c *Config, s *openapi.Schema, desired, live map[string]any) map[string]any {
	out := desired
	for _, rule := range c.RebaseRules {
		for _, p := range concrete(rule.Paths[0], s, out, desired, live) {
			if rule.Type == RebaseRemove {
				out = fields.Remove(out, p)
				continue
			}
			for _, source := range rule.Sources {
				v := fields.Lookup(map[RebaseSource]map[string]any{SourceNew: desired, SourceExisting: live}[source], p)
				if v.OK && reaches(&fields.Finder{}, out, p) {
					out = fields.Set(out, p, v.V)
				}
				if v.OK {
					break
				}
			}
		}
	}
	return out
}

// Applying the paths of Rebase, as a plan does, gives the same object as applying the rules step by
// step. Only the identity of the object differs, since rules can't change it.
func TestRebaseEqualsApplyingRulesStepByStep(t *testing.T) {
	s := fixture.Schema(t)
	for seed := range uint64(3000) {
		r := rand.New(rand.NewPCG(seed, 7))
		desired, live := fixture.RandomThing(r), fixture.Shuffled(r, fixture.RandomThing(r))
		fields.MapAt(live, "metadata")["labels"] = map[string]any{"a": fmt.Sprint(r.IntN(2))}
		if r.IntN(2) == 0 {
			fields.MapAt(desired, "metadata")["labels"] = map[string]any{"a": fmt.Sprint(r.IntN(2)), "b": "1"}
		}
		rules := randomRules(r)
		c := ruleSet(t, rules)

		got := desired
		made := Rebase(c, s, desired, live)
		for _, p := range made.Left {
			require.True(t, fields.Lookup(live, p).OK, "seed %d: %s is left to the cluster, but the live object doesn't have it\n%s", seed, p, rules)
			got = fields.Set(got, p, fields.Lookup(live, p).V)
		}
		for _, p := range made.Removed {
			got = fields.Remove(got, p)
		}
		want := literally(c, s, desired, live)
		meta, _ := want["metadata"].(map[string]any)
		meta = fields.Copy(meta)
		meta["name"], want = "x", fields.Copy(want)
		want["metadata"] = meta
		require.True(t, object.Equal(tidy(want), tidy(got)), "seed %d\n%s\ndesired %v\nlive %v\nwant %v\ngot %v", seed, rules, desired, live, want, got)
		require.True(t, slices.Equal(texts(made.Left), texts(outermost(made.Left))))
	}
}

// tidy removes empty maps, which both ways may leave behind.
func tidy(body map[string]any) map[string]any {
	out := map[string]any{}
	for k, v := range body {
		if m, ok := v.(map[string]any); ok {
			if m = tidy(m); len(m) == 0 {
				continue
			}
			v = m
		}
		out[k] = v
	}
	return out
}
