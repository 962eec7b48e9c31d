package bundle

import (
	"math"
	"regexp"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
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
func ParseDefinition(data []byte, file string) (Definition, []yamlio.Finding) {
	r, value := openDocument(data, file, yamlio.Data)
	if value == nil {
		return Definition{}, r.findings()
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

func (p *parser) read(value *yamlio.Node) {
	d := &p.definition
	ok := p.mapping(value, "", false, []yamlio.Field{
		{Key: "apiVersion", Read: func(v *yamlio.Node, at string) { d.APIVersion = p.Word(v, at, "v1") }},
		{Key: "type", Read: func(v *yamlio.Node, at string) { d.Type = p.Word(v, at, TypeApplication, TypeModule) }},
		{Key: "name", Read: func(v *yamlio.Node, at string) { d.Name = p.label(v, at) }},
		{Key: "version", Read: func(v *yamlio.Node, at string) { d.Version = p.version(v, at) }},
		{Key: "stage", Read: func(v *yamlio.Node, at string) { d.Stage = p.Text(v, at) }},
		{Key: "category", Read: func(v *yamlio.Node, at string) { d.Category = p.Text(v, at) }},
		{Key: "descriptions", Read: func(v *yamlio.Node, at string) { d.Descriptions = p.TextMap(v, at) }},
		{Key: "requirements", Read: func(v *yamlio.Node, at string) { p.requirements(v, at) }},
		{Key: "disable", Read: func(v *yamlio.Node, at string) { p.disable(v, at) }},
		{Key: "licensing", Read: func(v *yamlio.Node, at string) { p.licensing(v, at) }},
		{Key: "versionCompatibilityRules", Read: func(v *yamlio.Node, at string) { p.rules(v, at) }},
		{Key: "weight", Read: p.moduleOnly},
		{Key: "critical", Read: p.moduleOnly},
		{Key: "exclusiveGroup", Read: p.moduleOnly},
		{Key: "subsystems", Read: p.moduleOnly},
	})
	if ok {
		p.checkRequiredKeys(value)
	}
}

// checkRequiredKeys reports missing keys, and packages of type Module.
func (p *parser) checkRequiredKeys(value *yamlio.Node) {
	for _, key := range []string{"type", "name"} {
		if yamlio.IsNull(p.Lookup(value, key)) {
			p.Found(value, "", "%s is missing", key)
		}
	}
	if yamlio.IsNull(p.Lookup(value, "apiVersion")) {
		p.Warn(value, "", "apiVersion is missing; assuming v1")
		p.definition.APIVersion = "v1"
	}
	if p.definition.Type == TypeModule {
		p.Found(p.Lookup(value, "type"), "type", "wanted Application, found Module: modules are installed by the platform itself")
	}
}

// moduleOnly warns about a field that has no effect for applications.
func (p *parser) moduleOnly(value *yamlio.Node, at string) {
	p.Warn(value, at, "has no effect: it only applies to packages of type Module")
}

func (p *parser) label(value *yamlio.Node, at string) string {
	name := p.Filled(value, at)
	if name != "" && !IsName(name) {
		p.Found(value, at, "wanted up to 63 lowercase letters, digits and dashes, found %q", name)
	}
	return name
}

func (p *parser) version(value *yamlio.Node, at string) string {
	version := p.Filled(value, at)
	if version == "" || version == devVersion || IsPackageVersion(version) {
		return version
	}
	if _, err := coreVersion(version); err != nil {
		p.Found(value, at, "%s", err)
	} else {
		p.Warn(value, at, "wanted vMAJOR.MINOR.PATCH: versions in other formats are never listed and can't be tags")
	}
	return version
}

func (p *parser) disable(value *yamlio.Node, at string) {
	d := &p.definition.Disable
	p.mapping(value, at, false, []yamlio.Field{
		{Key: "confirmation", Read: func(v *yamlio.Node, at string) { d.Confirmation = p.Bool(v, at) }},
		{Key: "messages", Read: func(v *yamlio.Node, at string) { d.Messages = p.TextMap(v, at) }},
	})
}

func (p *parser) licensing(value *yamlio.Node, at string) {
	p.mapping(value, at, false, []yamlio.Field{{Key: "editions", Read: func(v *yamlio.Node, at string) {
		p.definition.Editions = map[string]Edition{}
		p.Entries(v, at, func(name, v *yamlio.Node, at string) { p.definition.Editions[name.Value] = p.edition(v, at) })
	}}})
}

func (p *parser) edition(value *yamlio.Node, at string) (e Edition) {
	p.mapping(value, at, false, []yamlio.Field{
		{Key: "available", Read: func(v *yamlio.Node, at string) { e.Available = p.Bool(v, at) }},
		{Key: "enabledInBundles", Read: func(v *yamlio.Node, at string) { e.EnabledInBundles = p.FilledTexts(v, at) }},
	})
	return e
}

func (p *parser) rules(value *yamlio.Node, at string) {
	d := &p.definition
	p.mapping(value, at, true, []yamlio.Field{
		{Key: "upgrade", Read: func(v *yamlio.Node, at string) { d.Upgrade = p.rule(v, at) }},
		{Key: "downgrade", Read: func(v *yamlio.Node, at string) { d.Downgrade = p.rule(v, at) }},
	})
}

func (p *parser) rule(value *yamlio.Node, at string) (r VersionRule) {
	p.mapping(value, at, true, []yamlio.Field{
		{Key: "from", Read: func(v *yamlio.Node, at string) { r.From = p.constraint(v, at) }},
		{Key: "step", Read: func(v *yamlio.Node, at string) { r.Step = p.step(v, at) }},
		{Key: "to", Read: func(v *yamlio.Node, at string) { r.To = p.constraint(v, at) }},
		{Key: "allowSkipPatches", Read: func(v *yamlio.Node, at string) { r.AllowSkipPatches = p.Bool(v, at) }},
		{Key: "allowSkipMinor", Read: func(v *yamlio.Node, at string) { r.AllowSkipMinor = p.Bool(v, at) }},
		{Key: "allowSkipMajor", Read: func(v *yamlio.Node, at string) { r.AllowSkipMajor = p.Bool(v, at) }},
		{Key: "maxRollback", Read: func(v *yamlio.Node, at string) { r.MaxRollback = p.Integer(v, at, 0, math.MaxInt64) }},
	})
	old := []string{"to", "allowSkipPatches", "allowSkipMinor", "allowSkipMajor", "maxRollback"}
	if strings.HasSuffix(at, "downgrade") {
		old = append(old, "from")
	}
	for _, key := range old {
		given := p.Lookup(value, key)
		if !yamlio.IsNull(given) {
			p.Warn(given, yamlio.Join(at, key), "is a legacy key and has no effect: use step with patches, minor and major")
		}
	}
	return r
}

func (p *parser) step(value *yamlio.Node, at string) map[string]int64 {
	limits := map[string]int64{}
	fields := []yamlio.Field{{Key: "patches"}, {Key: "minor"}, {Key: "major"}}
	for i, f := range fields {
		fields[i].Read = func(v *yamlio.Node, at string) { limits[f.Key] = p.Integer(v, at, -1, math.MaxInt32) }
	}
	p.mapping(value, at, true, fields)
	return limits
}
