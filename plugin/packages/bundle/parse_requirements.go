package bundle

import (
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// The buckets of requirements.modules.
const (
	bucketMandatory   = "mandatory"
	bucketConditional = "conditional"
	bucketAnyOf       = "anyOf"
	bucketNoneOf      = "noneOf"
)

func (p *parser) requirements(value *yamlio.Node, at string) {
	r := &p.definition.Requirements
	p.mapping(value, at, true, []yamlio.Field{
		{Key: "kubernetes", Read: func(v *yamlio.Node, at string) { r.Kubernetes = p.versionRequirement(v, at) }},
		{Key: "deckhouse", Read: func(v *yamlio.Node, at string) { r.Deckhouse = p.versionRequirement(v, at) }},
		{Key: "modules", Read: func(v *yamlio.Node, at string) { p.modules(v, at) }},
	})
}

// versionRequirement parses {constraint: RANGE}, or the older form RANGE.
func (p *parser) versionRequirement(value *yamlio.Node, at string) (c Constraint) {
	if yamlio.IsText(value) {
		return p.constraint(value, at)
	}
	before := p.Findings()
	p.mapping(value, at, true, []yamlio.Field{
		{Key: "constraint", Read: func(v *yamlio.Node, at string) { c = p.constraint(v, at) }},
	})
	if c.IsZero() && p.Findings() == before {
		p.Warn(value, at, "has no effect without a constraint")
	}
	return c
}

// modules parses the buckets, or the older mapping of module names to constraints. Buckets are
// lists and constraints are strings, so the two forms can't be confused.
func (p *parser) modules(value *yamlio.Node, at string) {
	pairs, ok := p.Pairs(value, at)
	if !ok {
		return
	}
	if slices.ContainsFunc(pairs, isLegacy) {
		p.legacyModules(pairs, at)
		p.Warn(value, at, "uses the legacy format: list the modules under mandatory and conditional")
		return
	}
	r := &p.definition.Requirements
	buckets := &buckets{parser: p, of: map[string]string{}}
	p.mapping(value, at, true, []yamlio.Field{
		{Key: bucketMandatory, Read: func(v *yamlio.Node, at string) {
			r.Mandatory = buckets.modules(v, at, bucketMandatory, false)
		}},
		{Key: bucketConditional, Read: func(v *yamlio.Node, at string) {
			r.Conditional = buckets.modules(v, at, bucketConditional, true)
		}},
		{Key: bucketAnyOf, Read: func(v *yamlio.Node, at string) { r.AnyOf = buckets.groups(v, at, bucketAnyOf) }},
		{Key: bucketNoneOf, Read: func(v *yamlio.Node, at string) { r.NoneOf = buckets.groups(v, at, bucketNoneOf) }},
	})
}

// isLegacy reports whether an entry has the older form: its key isn't a bucket, and its value is a
// string or null.
func isLegacy(p yamlio.Pair) bool {
	names := []string{bucketMandatory, bucketConditional, bucketAnyOf, bucketNoneOf}
	return (yamlio.IsText(p.Value) || yamlio.IsNull(p.Value)) && !slices.Contains(names, p.Key.Value)
}

// legacyModules parses NAME: RANGE, and NAME: RANGE !optional for a conditional module. A space
// before !optional isn't required.
func (p *parser) legacyModules(pairs []yamlio.Pair, at string) {
	r := &p.definition.Requirements
	slices.SortFunc(pairs, func(a, b yamlio.Pair) int { return strings.Compare(a.Key.Value, b.Key.Value) })
	for _, pair := range pairs {
		value := pair.Value
		here := yamlio.Join(at, pair.Key.Value)
		m := ModuleRequirement{Name: p.label(pair.Key, here)}
		text := ""
		if !yamlio.IsNull(value) {
			text = strings.TrimSpace(p.Text(value, here))
		}
		text, optional := strings.CutSuffix(text, optionalSuffix)
		m.Constraint = p.parseConstraint(text, value, here)
		switch {
		case !optional:
			r.Mandatory = append(r.Mandatory, m)
		case strings.TrimSpace(text) == "":
			p.Warn(value, here, "has no effect: the module is optional and has no version range")
		default:
			r.Conditional = append(r.Conditional, m)
		}
	}
}

// buckets parses requirements on modules, and checks that each module is in only one bucket.
type buckets struct {
	*parser
	of map[string]string // module → bucket
}

// modules parses a list of modules.
func (b *buckets) modules(value *yamlio.Node, at, bucket string, needsRange bool) []ModuleRequirement {
	var all []ModuleRequirement
	b.List(value, at, func(value *yamlio.Node, at string) {
		m, ok := b.module(value, at, bucket)
		if !ok {
			return
		}
		if slices.ContainsFunc(all, func(o ModuleRequirement) bool { return o.Name == m.Name }) {
			b.Found(value, at, "module %s is listed twice", m.Name)
			return
		}
		if needsRange && m.Constraint.IsZero() {
			b.Found(value, at, "module %s needs a constraint to have any effect", m.Name)
		}
		all = append(all, m)
	})
	return all
}

func (b *buckets) module(value *yamlio.Node, at, bucket string) (m ModuleRequirement, ok bool) {
	b.mapping(value, at, true, []yamlio.Field{
		{Key: "name", Read: func(v *yamlio.Node, at string) { m.Name = b.label(v, at) }},
		{Key: "constraint", Read: func(v *yamlio.Node, at string) { m.Constraint = b.constraint(v, at) }},
	})
	if m.Name == "" {
		if value.Kind == yamlio.MappingNode && yamlio.IsNull(b.Lookup(value, "name")) {
			b.Found(value, at, "name is missing")
		}
		return m, false
	}
	other := b.of[m.Name]
	if other != "" && other != bucket {
		b.Found(value, at, "module %s is also listed under %s: list it only once", m.Name, other)
		return m, false
	}
	b.of[m.Name] = bucket
	return m, true
}

// groups parses a list of module groups.
func (b *buckets) groups(value *yamlio.Node, at, bucket string) []ModuleGroup {
	var all []ModuleGroup
	b.List(value, at, func(value *yamlio.Node, at string) {
		var g ModuleGroup
		before := b.Findings()
		ok := b.mapping(value, at, true, []yamlio.Field{
			{Key: "name", Read: func(v *yamlio.Node, at string) { g.Name = b.Filled(v, at) }},
			{Key: "description", Read: func(v *yamlio.Node, at string) { g.Description = b.Text(v, at) }},
			{Key: "modules", Read: func(v *yamlio.Node, at string) { g.Modules = b.modules(v, at, bucket, false) }},
		})
		sound := ok && b.Findings() == before
		switch {
		case sound && g.Name == "":
			b.Found(value, at, "name is missing")
		case sound && len(g.Modules) == 0:
			b.Found(value, at, "group %q has no modules", g.Name)
		case g.Name != "" && slices.ContainsFunc(all, func(o ModuleGroup) bool { return o.Name == g.Name }):
			b.Found(value, at, "group %q appears twice", g.Name)
		}
		all = append(all, g)
	})
	return all
}
