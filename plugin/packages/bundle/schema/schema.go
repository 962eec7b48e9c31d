package schema

import (
	"maps"
	"slices"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
)

// Kind names the schema in messages.
type Kind string

// The two schemas of a package.
const (
	Settings Kind = "settings"
	Values   Kind = "values"
)

// Schema is a loaded schema. It is immutable, so several goroutines may use it.
type Schema struct {
	kind   Kind
	source *source
	root   *node
	// always is the compiled schema. rendering also has the requirements of
	// x-required-for-helm.
	always, rendering *jsonschema.Schema
	// besides has the settings that a values schema doesn't declare, by name.
	besides map[string]*node
}

// Set has the schemas of a package. A schema is nil if the package doesn't have it.
type Set struct {
	Settings *Schema
	Values   *Schema
}

// Load loads the schemas of a bundle. Either file may be nil. If a finding is an Error, the
// schema of that file is nil.
func Load(settings, values *bundle.File) (Set, []yamlio.Finding) {
	var set Set
	var findings []yamlio.Finding
	var parent *source
	if settings != nil {
		parent, findings = readSource(*settings)
		if parent != nil && parent.raw[extendKey] != nil {
			findings = append(findings, parent.finding(bundle.Error, pointer{extendKey}, "only the values schema can extend another schema"))
		} else if parent != nil {
			var more []yamlio.Finding
			set.Settings, more = compile(Settings, parent)
			findings = append(findings, more...)
		}
	}
	if values == nil {
		return set, findings
	}
	child, more := readSource(*values)
	findings = append(findings, more...)
	if child == nil {
		return set, findings
	}
	child, more = child.extend(parent, settings != nil)
	findings = append(findings, more...)
	if bundle.AsError(more) == nil {
		set.Values, more = compile(Values, child)
		findings = append(findings, more...)
		findings = append(findings, set.undeclaredSettings()...)
	}
	return set, unique(findings)
}

// undeclaredSettings warns about settings that the values schema doesn't allow. Settings are part of
// the values, so every patch of a hook would fail the validation.
func (s Set) undeclaredSettings() []yamlio.Finding {
	if s.Settings == nil || s.Values == nil || s.Values.root.open {
		return nil
	}
	var names []string
	for _, name := range s.Settings.Properties() {
		if len(s.Values.root.propertySchemas(name)) == 0 {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	s.Values.besides = s.Settings.root.properties
	return []yamlio.Finding{s.Values.source.finding(bundle.Warning, nil,
		"values include the settings, but this schema doesn't allow %s: add x-extend: {schema: settings.yaml}",
		strings.Join(names, ", "))}
}

// compile creates a Schema and checks it completely.
func compile(kind Kind, src *source) (*Schema, []yamlio.Finding) {
	b := &builder{source: src, made: map[string]*node{}}
	s := &Schema{kind: kind, source: src, root: b.node(pointer{}, src.raw)}
	findings := b.findings
	if bundle.AsError(findings) == nil {
		findings = append(findings, s.checkDefaults(b.all)...)
	}
	if bundle.AsError(findings) == nil {
		findings = append(findings, s.compileDocuments(b.requiredForHelm)...)
	}
	if bundle.AsError(findings) == nil {
		findings = append(findings, s.compileRules(b.all)...)
	}
	if bundle.AsError(findings) == nil {
		findings = append(findings, s.checkPortable(b.all)...)
	}
	if bundle.AsError(findings) != nil {
		return nil, findings
	}
	return s, findings
}

// unique drops duplicate findings. They occur because the values schema includes that of the
// settings.
func unique(findings []yamlio.Finding) []yamlio.Finding {
	seen := map[yamlio.Finding]bool{}
	var once []yamlio.Finding
	for _, f := range findings {
		if !seen[f] {
			seen[f] = true
			once = append(once, f)
		}
	}
	return once
}

// Properties lists the properties at the top level, sorted.
func (s *Schema) Properties() []string {
	return slices.Sorted(maps.Keys(s.root.properties))
}

// RequiresForRendering reports whether some properties are required only when templates are
// rendered; see Check.Rendering.
func (s *Schema) RequiresForRendering() bool { return s.rendering != nil }
