package rules

import (
	"slices"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// Rebased is the result of the rules for an existing object.
type Rebased struct {
	// Left are the paths that keep their live value, whatever the files say. They don't count as
	// differences. An update sends the live value if this tool owns the field, and omits the field
	// otherwise.
	Left []fieldpath.Path
	// Removed are the paths to remove from the desired object.
	Removed []fieldpath.Path
	// Copied are the paths that got their live value from a copy rule, also if the files have the
	// same value. Another live value wouldn't be a difference.
	Copied []fieldpath.Path
	Rulings
}

// Rebase decides which fields belong to the cluster. It applies the rebaseRules in order, each to
// the result of the previous one, and then the exclusions for existing objects. The planner has
// removed server fields from both bodies. Without a live object no rule applies, since objects are
// created as in the files.
func Rebase(c *Config, s *openapi.Schema, desired, live map[string]any) Rebased {
	if c == nil || desired == nil || live == nil {
		return Rebased{}
	}
	r := rebasing{schema: s, desired: desired, live: live, working: desired}
	for _, rule := range c.RebaseRules {
		if !selectsAny(rule.Matchers, r.working) {
			continue
		}
		for _, path := range rule.Paths {
			r.apply(rule, path)
		}
	}
	for _, p := range r.out.outermost() {
		r.classify(p, r.finder.Lookup(r.working, p), r.finder.Lookup(desired, p), r.finder.Lookup(live, p))
	}
	r.out.Copied = slices.DeleteFunc(r.out.Copied, func(p fieldpath.Path) bool {
		return !object.Equal(r.finder.Lookup(r.working, p).V, r.finder.Lookup(live, p).V) // a later rule decided
	})
	r.exclude(c.ExistingExclusions)
	r.out.Left = outermost(r.out.Left)
	r.out.Removed = outermost(r.out.Removed)
	return r.out
}

// rebasing is the state while the rules are applied to one object.
type rebasing struct {
	schema        *openapi.Schema
	desired, live map[string]any
	// working is the desired object after the rules so far.
	working map[string]any
	finder  fields.Finder
	out     Rebased
}

func (r *rebasing) apply(rule RebaseRule, path RulePath) {
	var edits []fields.Edit
	for _, p := range concrete(path, r.schema, r.working, r.desired, r.live) {
		if !reaches(&r.finder, r.working, p) {
			continue
		}
		v, from := r.source(rule.Sources, p)
		if rule.Type == RebaseCopy && !v.OK {
			continue
		}
		if from == SourceExisting && !identity(p) && !aboveIdentity(p) {
			r.out.Copied = append(r.out.Copied, p)
		}
		edits = append(edits, fields.Edit{Path: p, To: v})
		r.out.add(p, rule.At)
	}
	if len(edits) > 0 {
		r.working = fields.Apply(r.working, edits)
		r.keepIdentity()
	}
}

// keepIdentity reverts changes of the fields that identify the object.
func (r *rebasing) keepIdentity() {
	for _, p := range identityPaths() {
		have := r.finder.Lookup(r.working, p)
		want := r.finder.Lookup(r.desired, p)
		switch {
		case have.OK == want.OK && object.Equal(have.V, want.V):
		case want.OK:
			r.working = fields.Set(r.working, p, want.V)
		default:
			r.working = fields.Remove(r.working, p)
		}
	}
}

// source returns the value of the first source that has one, and that source.
func (r *rebasing) source(sources []RebaseSource, p fieldpath.Path) (fields.Value, RebaseSource) {
	for _, s := range sources {
		from := r.desired
		if s == SourceExisting {
			from = r.live
		}
		v := r.finder.Lookup(from, p)
		if v.OK {
			return v, s
		}
	}
	return fields.Value{}, ""
}

// classify compares the value after the rules with the desired and the live one. If it is a mixture
// of both, each child is classified.
func (r *rebasing) classify(p fieldpath.Path, working, desired, live fields.Value) {
	switch {
	case identity(p):
	case working.OK == desired.OK && object.Equal(working.V, desired.V):
	case !working.OK:
		r.out.Removed = append(r.out.Removed, p)
	case live.OK && object.Equal(working.V, live.V) && !aboveIdentity(p):
		r.out.Left = append(r.out.Left, p)
	default:
		for _, e := range children(fields.SchemaAt(r.schema, p), working, desired, live) {
			r.classify(append(p[:len(p):len(p)], e), r.finder.Step(working, e), r.finder.Step(desired, e), r.finder.Step(live, e))
		}
	}
}

// exclude applies the exclusions for existing objects. If the live object doesn't have the field,
// it isn't added again.
func (r *rebasing) exclude(rules []FieldRule) {
	for _, rule := range rules {
		if !selectsAny(rule.Matchers, r.desired) {
			continue
		}
		for _, p := range concrete(rule.Path, r.schema, r.desired, r.live) {
			r.out.add(p, rule.At)
			switch {
			case identity(p) || aboveIdentity(p):
			case r.finder.Lookup(r.live, p).OK:
				r.out.Left = append(r.out.Left, p)
			default:
				r.out.Removed = append(r.out.Removed, p)
			}
		}
	}
}

// children returns the path elements of all direct children of the values.
func children(s *openapi.Schema, values ...fields.Value) []fieldpath.PathElement {
	lists := selectLists(values)
	if len(lists) > 0 {
		return elements(s, lists...)
	}
	var out []fieldpath.PathElement
	for _, key := range fields.Keys(selectMaps(values)...) {
		out = append(out, fields.Name(key))
	}
	return out
}

// identityPaths returns the fields that identify an object.
func identityPaths() []fieldpath.Path {
	return []fieldpath.Path{
		fields.Path([]string{"apiVersion"}), fields.Path([]string{"kind"}),
		fields.Path([]string{"metadata", "name"}), fields.Path([]string{"metadata", "namespace"}),
	}
}

// identity reports whether a path is one of the identityPaths.
func identity(p fieldpath.Path) bool {
	return slices.ContainsFunc(identityPaths(), p.Equals)
}

// aboveIdentity reports whether a path is a parent of one of the identityPaths.
func aboveIdentity(p fieldpath.Path) bool {
	return slices.ContainsFunc(identityPaths(), func(q fieldpath.Path) bool {
		return len(p) < len(q) && fields.AreRelated(p, q)
	})
}

// RebaseType is the effect of a rebase rule on its fields.
type RebaseType string

// The types of rebase rules.
const (
	// RebaseCopy sets the field to the value of the first source that has one.
	RebaseCopy RebaseType = "copy"
	// RebaseRemove removes the field from the desired object.
	RebaseRemove RebaseType = "remove"
)

// RebaseSource is the object that a value is copied from.
type RebaseSource string

// The sources of a copy.
const (
	SourceNew      RebaseSource = "new"      // the desired object
	SourceExisting RebaseSource = "existing" // the live object
)

// RebaseRule changes the desired state of an existing object.
type RebaseRule struct {
	At       Place
	Matchers []ResourceMatcher
	// Paths has at least one element. The keys path and paths of a document both set it.
	Paths []RulePath
	Type  RebaseType
	// Sources is the order of preference; empty for RebaseRemove.
	Sources []RebaseSource
}

// rebaseRule reads a rebase rule, which has either path or paths.
func (r *reader) rebaseRule(n *yamlio.Node, at string) RebaseRule {
	rule := RebaseRule{At: r.place(n, at)}
	use := pathUse{regex: true, keyLast: true}
	single := false
	several := false
	before := r.Findings()
	r.Mapping(n, at, []yamlio.Field{
		r.matchersField(&rule.Matchers),
		{Key: "path", Read: func(v *yamlio.Node, at string) { single = true; rule.Paths = append(rule.Paths, r.path(v, at, use)) }},
		{Key: "paths", Read: func(v *yamlio.Node, at string) {
			several = true
			r.List(v, at, func(v *yamlio.Node, at string) { rule.Paths = append(rule.Paths, r.path(v, at, use)) })
		}},
		{Key: "type", Read: func(v *yamlio.Node, at string) {
			rule.Type = RebaseType(r.word(v, at, string(RebaseCopy), string(RebaseRemove)))
		}},
		{Key: "sources", Read: func(v *yamlio.Node, at string) {
			r.List(v, at, func(v *yamlio.Node, at string) {
				rule.Sources = append(rule.Sources, RebaseSource(r.word(v, at, string(SourceNew), string(SourceExisting))))
			})
		}},
		{Key: "ytt", Read: func(v *yamlio.Node, at string) {
			r.Found(v, at, "ytt overlays are not supported: name the fields with path and type: copy or remove")
		}},
	}...)
	if r.Findings() > before {
		return rule
	}
	if single && several {
		r.Found(n, at, "path and paths are mutually exclusive")
	}
	if rule.Type == RebaseRemove {
		rule.Sources = nil // kapp ignores them too
	}
	for _, key := range slices.Concat(
		absent("resourceMatchers", len(rule.Matchers) == 0),
		absent("path", len(rule.Paths) == 0),
		absent("type", rule.Type == ""),
		absent("sources", rule.Type == RebaseCopy && len(rule.Sources) == 0),
	) {
		r.Found(n, yamlio.Join(at, key), "missing")
	}
	return rule
}

func encodeRebaseRule(r RebaseRule) node {
	n := mappingNode()
	if len(r.Paths) == 1 {
		n.add("path", pathNode(r.Paths[0]))
	} else {
		n.add("paths", encodeList(r.Paths, pathNode))
	}
	n.text("type", string(r.Type))
	if len(r.Sources) > 0 {
		n.add("sources", encodeList(r.Sources, func(s RebaseSource) node { return textNode(string(s)) }).flow())
	}
	return n.add("resourceMatchers", matcherNodes(r.Matchers))
}
