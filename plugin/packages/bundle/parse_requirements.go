package bundle

import (
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/document"
)

// The buckets of requirements.modules.
const (
	bucketMandatory   = "mandatory"
	bucketConditional = "conditional"
	bucketAnyOf       = "anyOf"
	bucketNoneOf      = "noneOf"
)

func (p *parser) requirements(value any, at string) {
	r := &p.definition.Requirements
	p.mapping(value, at, true, []document.Field{
		{Key: "kubernetes", Read: func(v any, at string) { r.Kubernetes = p.versionRequirement(v, at) }},
		{Key: "deckhouse", Read: func(v any, at string) { r.Deckhouse = p.versionRequirement(v, at) }},
		{Key: "modules", Read: func(v any, at string) { p.modules(v, at) }},
	})
}

// versionRequirement parses {constraint: RANGE}, or the older form RANGE.
func (p *parser) versionRequirement(value any, at string) (c Constraint) {
	if _, plain := value.(string); plain {
		return p.constraint(value, at)
	}
	before := len(p.Findings)
	p.mapping(value, at, true, []document.Field{
		{Key: "constraint", Read: func(v any, at string) { c = p.constraint(v, at) }},
	})
	if c.IsZero() && len(p.Findings) == before {
		p.warn(at, "has no effect without a constraint")
	}
	return c
}

// modules parses the buckets, or the older mapping of module names to constraints. Buckets are
// lists and constraints are strings, so the two forms can't be confused.
func (p *parser) modules(value any, at string) {
	mapping, ok := value.(map[string]any)
	if !ok {
		p.Found(at, "wanted a mapping, found %s", document.KindOf(value))
		return
	}
	if isLegacy(mapping) {
		p.legacyModules(mapping, at)
		return
	}
	r := &p.definition.Requirements
	buckets := &buckets{parser: p, of: map[string]string{}}
	p.mapping(mapping, at, true, []document.Field{
		{Key: bucketMandatory, Read: func(v any, at string) {
			r.Mandatory = buckets.modules(v, at, bucketMandatory, false)
		}},
		{Key: bucketConditional, Read: func(v any, at string) {
			r.Conditional = buckets.modules(v, at, bucketConditional, true)
		}},
		{Key: bucketAnyOf, Read: func(v any, at string) { r.AnyOf = buckets.groups(v, at, bucketAnyOf) }},
		{Key: bucketNoneOf, Read: func(v any, at string) { r.NoneOf = buckets.groups(v, at, bucketNoneOf) }},
	})
}

// isLegacy reports whether a mapping has the older form: any key that isn't a bucket has a
// string or null as its value.
func isLegacy(mapping map[string]any) bool {
	names := []string{bucketMandatory, bucketConditional, bucketAnyOf, bucketNoneOf}
	for key, value := range mapping {
		_, text := value.(string)
		if (text || value == nil) && !slices.Contains(names, key) {
			return true
		}
	}
	return false
}

// legacyModules parses NAME: RANGE, and NAME: RANGE !optional for a conditional module. A space
// before !optional isn't required.
func (p *parser) legacyModules(mapping map[string]any, at string) {
	r := &p.definition.Requirements
	for _, name := range sortedKeys(mapping) {
		here := document.Join(at, name)
		m := ModuleRequirement{Name: p.label(name, here)}
		text := ""
		if mapping[name] != nil {
			text = strings.TrimSpace(p.Text(mapping[name], here))
		}
		text, optional := strings.CutSuffix(text, optionalSuffix)
		m.Constraint = p.constraint(text, here)
		switch {
		case !optional:
			r.Mandatory = append(r.Mandatory, m)
		case strings.TrimSpace(text) == "":
			p.warn(here, "has no effect: the module is optional and has no version range")
		default:
			r.Conditional = append(r.Conditional, m)
		}
	}
	p.warn(at, "uses the legacy format: list the modules under mandatory and conditional")
}

// buckets parses requirements on modules, and checks that each module is in only one bucket.
type buckets struct {
	*parser
	of map[string]string // module → bucket
}

// modules parses a list of modules.
func (b *buckets) modules(value any, at, bucket string, needsRange bool) []ModuleRequirement {
	var all []ModuleRequirement
	b.List(value, at, func(value any, at string) {
		m, ok := b.module(value, at, bucket)
		if !ok {
			return
		}
		if slices.ContainsFunc(all, func(o ModuleRequirement) bool { return o.Name == m.Name }) {
			b.Found(at, "module %s is listed twice", m.Name)
			return
		}
		if needsRange && m.Constraint.IsZero() {
			b.Found(at, "module %s needs a constraint to have any effect", m.Name)
		}
		all = append(all, m)
	})
	return all
}

func (b *buckets) module(value any, at, bucket string) (m ModuleRequirement, ok bool) {
	b.mapping(value, at, true, []document.Field{
		{Key: "name", Read: func(v any, at string) { m.Name = b.label(v, at) }},
		{Key: "constraint", Read: func(v any, at string) { m.Constraint = b.constraint(v, at) }},
	})
	if m.Name == "" {
		if mapping, is := value.(map[string]any); is && mapping["name"] == nil {
			b.Found(at, "name is missing")
		}
		return m, false
	}
	if other := b.of[m.Name]; other != "" && other != bucket {
		b.Found(at, "module %s is also listed under %s: list it only once", m.Name, other)
		return m, false
	}
	b.of[m.Name] = bucket
	return m, true
}

// groups parses a list of module groups.
func (b *buckets) groups(value any, at, bucket string) []ModuleGroup {
	var all []ModuleGroup
	b.List(value, at, func(value any, at string) {
		var g ModuleGroup
		before := len(b.Findings)
		ok := b.mapping(value, at, true, []document.Field{
			{Key: "name", Read: func(v any, at string) { g.Name = b.Filled(v, at) }},
			{Key: "description", Read: func(v any, at string) { g.Description = b.Text(v, at) }},
			{Key: "modules", Read: func(v any, at string) { g.Modules = b.modules(v, at, bucket, false) }},
		})
		sound := ok && len(b.Findings) == before
		switch {
		case sound && g.Name == "":
			b.Found(at, "name is missing")
		case sound && len(g.Modules) == 0:
			b.Found(at, "group %q has no modules", g.Name)
		case g.Name != "" && slices.ContainsFunc(all, func(o ModuleGroup) bool { return o.Name == g.Name }):
			b.Found(at, "group %q appears twice", g.Name)
		}
		all = append(all, g)
	})
	return all
}
