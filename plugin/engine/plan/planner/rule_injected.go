package planner

import (
	"context"
	"encoding/base64"
	"slices"
	"strings"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// keepInjected keeps the values that a platform injected at the paths of injectionRules: more items
// of a list, or a caBundle in place of a placeholder. An edit by hand is compared as usual.
func keepInjected(_ context.Context, s *subject) (d objectDecision, _ error) {
	c := s.comparison
	for _, p := range rules.InjectionPaths(c.policy.Rules, c.schema, c.desired, c.live) {
		f := compare.Finding{
			Path:    p,
			Atomic:  findAtomicParent(c.schema, p),
			Desired: c.finder.Lookup(c.desired, p),
			Applied: c.finder.Lookup(c.applied, p),
			Live:    c.finder.Lookup(c.live, p),
		}
		owners := c.ownership.AllButUs(f)
		_, isList := f.Live.V.([]any)
		switch {
		case !f.Live.OK || slices.ContainsFunc(owners, c.isByHand):
		case isList && f.Atomic != nil:
			d = append(d, keepInjectedItems(c, f, len(c.ownership.Others(f)) > 0)...)
		case isPlaceholder(f) && len(c.ownership.Others(f)) > 0:
			d = append(d, leave(p))
		}
	}
	return d, nil
}

// keepInjectedItems adds the injected items of an atomic list to the desired and the last applied
// list. After an update of the list, this tool is its only owner. The last applied list then still
// tells which items are injected.
func keepInjectedItems(c *comparison, f compare.Finding, isShared bool) objectDecision {
	isOurs := compare.Holds(c.ownership.Owned(), f.Atomic)
	if !isOurs && !c.finder.Lookup(c.desired, f.Atomic).OK && !c.finder.Lookup(c.applied, f.Atomic).OK {
		return nil // an apply doesn't touch the list
	}
	desired, _ := f.Desired.V.([]any)
	applied, _ := f.Applied.V.([]any)
	live, _ := f.Live.V.([]any)
	if c.applied == nil {
		applied = desired
	}
	injected := findExtraItems(live, applied, c.custom)
	// Without these facts, an extra item may be an earlier form of one of our own.
	isComplete := len(live)-len(injected) == len(applied)
	isKnown := c.applied != nil
	if len(injected) == 0 || !((isShared && (isKnown || isComplete)) || (isOurs && isKnown && isComplete)) {
		return nil
	}
	notInFiles := findExtraItems(live, desired, c.custom)
	stillInjected := slice.Filter(injected, func(i int) bool { return slices.Contains(notInFiles, i) })
	return objectDecision{accept(f.Path), edit(
		[]fields.Edit{{Path: f.Path, To: fields.Some(insertItems(desired, live, stillInjected))}},
		[]fields.Edit{{Path: f.Path, To: fields.Some(insertItems(applied, live, injected))}},
	)}
}

// findExtraItems returns the positions of the live items that match no item of ours. A live item may
// have more fields than ours, because the server adds defaults. Equal items match first.
func findExtraItems(live, ours []any, custom bool) []int {
	hasFields := func(want, have any) bool {
		item := map[string]any{"item": want}
		findings := compare.Bodies(item, item, map[string]any{"item": have}, nil, custom, nil).Findings
		return !slices.ContainsFunc(findings, func(f compare.Finding) bool { return !f.Guessed })
	}
	extra := make([]int, len(live))
	for i := range extra {
		extra[i] = i
	}
	for _, matches := range []func(want, have any) bool{object.Equal, hasFields} {
		var unmatched []any
		for _, item := range ours {
			at := slices.IndexFunc(extra, func(i int) bool { return matches(item, live[i]) })
			if at >= 0 {
				extra = slices.Delete(extra, at, at+1)
			} else {
				unmatched = append(unmatched, item)
			}
		}
		ours = unmatched
	}
	return extra
}

// insertItems returns a copy of our list with these live items, as close to their positions as possible.
func insertItems(ours, live []any, positions []int) []any {
	out := slices.Clone(ours)
	for _, i := range positions {
		out = slices.Insert(out, min(i, len(out)), live[i])
	}
	return out
}

// findAtomicParent returns the outermost value along a path that the server replaces as a whole, or nil.
func findAtomicParent(s *openapi.Schema, p fieldpath.Path) fieldpath.Path {
	for i := range p {
		s = fields.SchemaAt(s, p[i:i+1])
		if s.IsAtomicMap() || (s.Type() == "array" && s.ListType() == openapi.ListAtomic) {
			return p[:i+1]
		}
	}
	if !s.IsKnown() {
		return p // a list without a schema is atomic
	}
	return nil
}

// isPlaceholder reports whether the files have a caBundle without a certificate.
func isPlaceholder(f compare.Finding) bool {
	text, isText := f.Desired.V.(string)
	if !isText || !f.Path[len(f.Path)-1].Equals(fields.Name("caBundle")) {
		return false
	}
	decoded, _ := base64.StdEncoding.DecodeString(text) // a custom resource may have plain PEM
	return !strings.Contains(text+string(decoded), "-----BEGIN ")
}
