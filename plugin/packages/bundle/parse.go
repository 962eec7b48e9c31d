package bundle

import (
	"math"
	"regexp"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/document"
)

// DefinitionFile is the file that makes a directory a package.
const DefinitionFile = "package.yaml"

// dnsLabel matches names of packages and modules. They must be DNS labels, because names of
// objects and repositories contain them.
var dnsLabel = regexp.MustCompile(`^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$`)

// IsName reports whether a text is a valid name for a package.
func IsName(text string) bool { return dnsLabel.MatchString(text) }

// ParseDefinition parses package.yaml. If a finding is an Error, the Definition has only the
// valid parts.
func ParseDefinition(data []byte, file string) (Definition, []Finding) {
	r, value, findings := openDocument(data, file, document.One)
	if r == nil {
		return Definition{}, findings
	}
	p := &parser{reader: r}
	p.read(value)
	return p.definition, r.findings()
}

// parser parses package.yaml into a Definition.
type parser struct {
	*reader
	definition Definition
}

func (p *parser) read(value any) {
	d := &p.definition
	ok := p.mapping(value, "", false, []document.Field{
		{Key: "apiVersion", Read: func(v any, at string) { d.APIVersion = p.Word(v, at, "v1") }},
		{Key: "type", Read: func(v any, at string) { d.Type = p.Word(v, at, TypeApplication, TypeModule) }},
		{Key: "name", Read: func(v any, at string) { d.Name = p.label(v, at) }},
		{Key: "version", Read: func(v any, at string) { d.Version = p.version(v, at) }},
		{Key: "stage", Read: func(v any, at string) { d.Stage = p.Text(v, at) }},
		{Key: "category", Read: func(v any, at string) { d.Category = p.Text(v, at) }},
		{Key: "descriptions", Read: func(v any, at string) { d.Descriptions = p.textMap(v, at) }},
		{Key: "requirements", Read: func(v any, at string) { p.requirements(v, at) }},
		{Key: "disable", Read: func(v any, at string) { p.disable(v, at) }},
		{Key: "licensing", Read: func(v any, at string) { p.licensing(v, at) }},
		{Key: "versionCompatibilityRules", Read: func(v any, at string) { p.rules(v, at) }},
		{Key: "weight", Read: p.moduleOnly},
		{Key: "critical", Read: p.moduleOnly},
		{Key: "exclusiveGroup", Read: p.moduleOnly},
		{Key: "subsystems", Read: p.moduleOnly},
	})
	if ok {
		p.complete(value)
	}
}

// complete reports missing keys, and packages of type Module.
func (p *parser) complete(value any) {
	mapping, _ := value.(map[string]any)
	for _, key := range []string{"type", "name"} {
		if mapping[key] == nil {
			p.Found("", "%s is missing", key)
		}
	}
	if mapping["apiVersion"] == nil {
		p.warn("", "apiVersion is missing; assuming v1")
		p.definition.APIVersion = "v1"
	}
	if p.definition.Type == TypeModule {
		p.Found("type", "wanted Application, found Module: modules are installed by the platform itself")
	}
}

// moduleOnly warns about a field that has no effect for applications.
func (p *parser) moduleOnly(_ any, at string) {
	p.warn(at, "has no effect: it only applies to packages of type Module")
}

func (p *parser) label(value any, at string) string {
	name := p.Filled(value, at)
	if name != "" && !IsName(name) {
		p.Found(at, "wanted up to 63 lowercase letters, digits and dashes, found %q", name)
	}
	return name
}

func (p *parser) version(value any, at string) string {
	version := p.Filled(value, at)
	if version == "" || version == devVersion || IsVersion(version) {
		return version
	}
	if _, err := coreVersion(version); err != nil {
		p.Found(at, "%s", err)
	} else {
		p.warn(at, "wanted vMAJOR.MINOR.PATCH: versions in other formats are never listed and can't be tags")
	}
	return version
}

func (p *parser) disable(value any, at string) {
	d := &p.definition.Disable
	p.mapping(value, at, false, []document.Field{
		{Key: "confirmation", Read: func(v any, at string) { d.Confirmation = p.Truth(v, at) }},
		{Key: "messages", Read: func(v any, at string) { d.Messages = p.textMap(v, at) }},
	})
}

func (p *parser) licensing(value any, at string) {
	p.mapping(value, at, false, []document.Field{{Key: "editions", Read: func(v any, at string) {
		editions, ok := v.(map[string]any)
		if !ok {
			p.Found(at, "wanted a mapping, found %s", document.KindOf(v))
			return
		}
		p.definition.Editions = map[string]Edition{}
		for _, name := range sortedKeys(editions) {
			p.definition.Editions[name] = p.edition(editions[name], document.Join(at, name))
		}
	}}})
}

func (p *parser) edition(value any, at string) (e Edition) {
	p.mapping(value, at, false, []document.Field{
		{Key: "available", Read: func(v any, at string) { e.Available = p.Truth(v, at) }},
		{Key: "enabledInBundles", Read: func(v any, at string) { e.EnabledInBundles = p.Texts(v, at) }},
	})
	return e
}

func (p *parser) rules(value any, at string) {
	d := &p.definition
	p.mapping(value, at, true, []document.Field{
		{Key: "upgrade", Read: func(v any, at string) { d.Upgrade = p.rule(v, at) }},
		{Key: "downgrade", Read: func(v any, at string) { d.Downgrade = p.rule(v, at) }},
	})
}

func (p *parser) rule(value any, at string) (r VersionRule) {
	p.mapping(value, at, true, []document.Field{
		{Key: "from", Read: func(v any, at string) { r.From = p.constraint(v, at) }},
		{Key: "step", Read: func(v any, at string) { r.Step = p.step(v, at) }},
		{Key: "to", Read: func(v any, at string) { r.To = p.constraint(v, at) }},
		{Key: "allowSkipPatches", Read: func(v any, at string) { r.AllowSkipPatches = p.Truth(v, at) }},
		{Key: "allowSkipMinor", Read: func(v any, at string) { r.AllowSkipMinor = p.Truth(v, at) }},
		{Key: "allowSkipMajor", Read: func(v any, at string) { r.AllowSkipMajor = p.Truth(v, at) }},
		{Key: "maxRollback", Read: func(v any, at string) { r.MaxRollback = p.Integer(v, at, 0, math.MaxInt64) }},
	})
	given, _ := value.(map[string]any)
	old := []string{"to", "allowSkipPatches", "allowSkipMinor", "allowSkipMajor", "maxRollback"}
	if strings.HasSuffix(at, "downgrade") {
		old = append(old, "from")
	}
	for _, key := range old {
		if given[key] != nil {
			p.warn(document.Join(at, key), "is a legacy key and has no effect: use step with patches, minor and major")
		}
	}
	return r
}

func (p *parser) step(value any, at string) map[string]int64 {
	limits, fields := map[string]int64{}, []document.Field{{Key: "patches"}, {Key: "minor"}, {Key: "major"}}
	for i, f := range fields {
		fields[i].Read = func(v any, at string) { limits[f.Key] = p.Integer(v, at, -1, math.MaxInt32) }
	}
	p.mapping(value, at, true, fields)
	return limits
}
