package rules

import (
	"bytes"
	"errors"
	"io"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/yamlio"
)

// Parse reads a text that contains only kapp configuration. All invalid rules are reported in one
// *yamlio.Error. file is the name in messages and in the places of rules.
func Parse(data []byte, file string) (Config, error) {
	r := newReader(file)
	r.documents(data)
	return r.result()
}

// reader reads kapp configuration from YAML nodes. It collects the rules of several documents in
// config, in order.
type reader struct {
	*yamlio.Reader
	config Config
	// depth is the nesting of the current matcher.
	depth int
}

func newReader(file string) *reader {
	return &reader{Reader: &yamlio.Reader{File: file}}
}

// result returns the configuration, or an error with everything that is invalid.
func (r *reader) result() (Config, error) {
	if err := r.Err(); err != nil {
		return Config{}, err
	}
	return r.config, nil
}

// documents reads all documents that aren't empty. It reports an error if it finds no such document.
func (r *reader) documents(data []byte) {
	if line, problem := yamlio.Mistyped(data); line > 0 {
		r.FoundAt(line, "", "%s", problem)
		return
	}
	documents := yaml.NewDecoder(bytes.NewReader(data))
	for count := 0; ; {
		root, err := yamlio.NextDocument(documents)
		switch {
		case errors.Is(err, io.EOF):
			if count == 0 {
				r.FoundAt(0, "", "no kapp configuration: wanted a document with apiVersion: %s and kind: %s", APIVersion, Kind)
			}
			return
		case err != nil:
			r.FoundAt(yamlio.SyntaxError(err))
			return
		case root != nil:
			count++
			r.root(root)
		}
	}
}

// root reads one document. It ignores metadata, which is allowed since kapp reads the document as
// an object.
func (r *reader) root(n *yaml.Node) {
	var c Config
	var version, kind string
	r.strict(n, "", append([]yamlio.Field{
		{Key: "apiVersion", Read: func(v *yaml.Node, at string) { version = r.only(v, at, APIVersion) }},
		{Key: "kind", Read: func(v *yaml.Node, at string) { kind = r.only(v, at, Kind) }},
		{Key: "metadata", Read: func(*yaml.Node, string) {}},
	}, r.sections(&c)...), func() []string {
		return append(absent("apiVersion", version == ""), absent("kind", kind == "")...)
	})
	r.config = r.config.With(c)
}

// only reads a text with exactly one allowed value.
func (r *reader) only(n *yaml.Node, at, want string) string {
	value := r.Text(n, at)
	if value != "" && value != want {
		r.Found(n, at, "wanted %s, found %q", want, value)
	}
	return value
}

// sections lists the top-level keys with rules.
func (r *reader) sections(c *Config) []yamlio.Field {
	return []yamlio.Field{
		{Key: "minimumRequiredVersion", Read: func(v *yaml.Node, at string) { c.MinimumRequiredVersion = r.minimumVersion(v, at) }},
		{Key: "rebaseRules", Read: each(r, &c.RebaseRules, r.rebaseRule)},
		{Key: "diffAgainstLastAppliedFieldExclusionRules", Read: each(r, &c.LastAppliedExclusions, r.exclusionRule)},
		{Key: "diffAgainstExistingFieldExclusionRules", Read: each(r, &c.ExistingExclusions, r.exclusionRule)},
		{Key: "diffMaskRules", Read: each(r, &c.MaskRules, r.fieldRule)},
		{Key: "ownershipLabelRules", Read: each(r, &c.OwnershipLabelRules, r.fieldRule)},
		{Key: "labelScopingRules", Read: each(r, &c.LabelScopingRules, r.labelScopingRule)},
		{Key: "templateRules", Read: each(r, &c.TemplateRules, r.templateRule)},
		{Key: "waitRules", Read: each(r, &c.WaitRules, r.waitRule)},
		{Key: "changeGroupBindings", Read: each(r, &c.ChangeGroupBindings, r.changeGroupBinding)},
		{Key: "changeRuleBindings", Read: each(r, &c.ChangeRuleBindings, r.changeRuleBinding)},
		{Key: "additionalLabels", Read: func(v *yaml.Node, at string) { c.AdditionalLabels = r.labels(v, at) }},
		{Key: "preflightRules", Read: each(r, &c.PreflightRules, r.preflightRule)},
	}
}

// each reads a list of rules.
func each[T any](r *reader, into *[]T, read func(n *yaml.Node, at string) T) func(*yaml.Node, string) {
	return func(n *yaml.Node, at string) {
		r.List(n, at, func(v *yaml.Node, at string) { *into = append(*into, read(v, at)) })
	}
}

// strict reads a mapping and reports missing keys. It doesn't report them if there are other
// errors: a misspelt "knid" needs only one message.
func (r *reader) strict(n *yaml.Node, at string, fields []yamlio.Field, missing func() []string) {
	before := r.Findings()
	r.Mapping(n, at, fields...)
	if r.Findings() > before {
		return
	}
	for _, key := range missing() {
		r.Found(n, yamlio.Join(at, key), "missing")
	}
}

// absent returns the key in a list if it is absent.
func absent(key string, is bool) []string {
	if !is {
		return nil
	}
	return []string{key}
}

// place returns the position of a rule.
func (r *reader) place(n *yaml.Node, at string) Place {
	return Place{File: r.File, Line: n.Line, Rule: at}
}

// word reads a text that must be one of the known words.
func (r *reader) word(n *yaml.Node, at string, known ...string) string {
	value := r.Text(n, at)
	for _, k := range known {
		if value == k {
			return value
		}
	}
	if value != "" {
		r.Found(n, at, "wanted %s, found %q%s", strings.Join(known, " or "), value, wording.Near(value, known))
	}
	return ""
}
