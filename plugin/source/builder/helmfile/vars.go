package helmfile

import (
	"fmt"
	"hash/crc32"
	"strconv"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
)

// Var describes the source of a variable's value. Exactly one source is set.
type Var struct {
	Name string
	// Env is the name of an environment variable, which must be set.
	Env string
	// Static is a string, a []any or a map[string]any.
	Static any
	// OnePassword is a field of a 1Password item.
	OnePassword *OnePassword
	// State and Address name a value in a Terraform state.
	State, Address string
}

// OnePassword identifies a field by its ID, or by its label if Label is set.
type OnePassword struct {
	Vault, Item, Field string
	Label              bool
}

// Secret reports whether the value may be secret. Only static values never are.
func (v Var) Secret() bool { return v.Static == nil }

// Hidden reports whether the value must be masked in every object that contains it.
// This applies to all values from 1Password, and to environment variables whose name
// suggests a secret.
func (v Var) Hidden() bool {
	return v.OnePassword != nil || (v.Env != "" && (mask.IsSecretName(v.Env) || mask.IsSecretName(v.Name)))
}

// Placeholder replaces the value when 1Password isn't read. It is a word that is valid
// everywhere in a template.
func (p OnePassword) Placeholder() string {
	return fmt.Sprintf("notread%08x", crc32.ChecksumIEEE(fmt.Appendf(nil, "%q %q %q", p.Vault, p.Item, p.Field)))
}

// Values holds the values of variables.
type Values struct {
	all    map[string]any
	secret map[string]any
	hidden []string
}

// Set sets the value of a variable.
func (v *Values) Set(name string, value any, secret bool) {
	if v.all == nil {
		v.all = map[string]any{}
		v.secret = map[string]any{}
	}
	v.all[name] = value
	if secret {
		v.secret[name] = value
	}
}

// Hide marks the text of a variable as a value that must be masked in every object.
func (v *Values) Hide(name string) {
	if text, ok := v.all[name].(string); ok {
		v.hidden = append(v.hidden, text)
	}
}

// Get returns the value of a variable.
func (v Values) Get(name string) (any, bool) {
	value, ok := v.all[name]
	return value, ok
}

// secrets returns the secret values as the body of a Secret, the form that mask.Scrub
// expects.
func (v Values) secrets() map[string]any {
	return map[string]any{"apiVersion": "v1", "kind": "Secret", "stringData": v.secret}
}

// ReadVars reads the variables of a manifest of type helmfile.
func ReadVars(r config.Reader, n *yamlio.Node, at string) []Var {
	var all []Var
	r.Entries(n, at, func(key, value *yamlio.Node, at string) {
		all = append(all, varReader{r, value, at, Var{Name: key.Value}}.read())
	})
	return all
}

type varReader struct {
	config.Reader
	node *yamlio.Node
	at   string
	of   Var
}

func (r varReader) read() Var {
	from := ""
	given := map[string]int{}
	var statics []any
	static := func(value any) {
		given["static"]++
		statics = append(statics, value)
	}
	before := r.Findings()
	r.Mapping(r.node, r.at,
		yamlio.Field{
			Key:  "from",
			Read: func(v *yamlio.Node, at string) { from = r.OneOf(v, at, "env", "op", "static", "tfstate") },
		},
		yamlio.Field{Key: "tfstate", Read: func(v *yamlio.Node, at string) {
			given["tfstate"]++
			r.Mapping(v, at, r.TextField("source", &r.of.State), r.TextField("address", &r.of.Address))
			if r.of.State == "" || r.of.Address == "" {
				r.Found(v, at, "wanted source and address")
			}
		}},
		yamlio.Field{Key: "env", Read: func(v *yamlio.Node, at string) { given["env"]++; r.of.Env = r.Text(v, at) }},
		yamlio.Field{Key: "static", Read: func(v *yamlio.Node, at string) { static(r.Text(v, at)) }},
		yamlio.Field{Key: "staticSlice", Read: func(v *yamlio.Node, at string) { static(r.slice(v, at)) }},
		yamlio.Field{Key: "staticMap", Read: func(v *yamlio.Node, at string) { static(r.stringMap(v, at)) }},
		yamlio.Field{
			Key:  "op",
			Read: func(v *yamlio.Node, at string) { given["op"]++; r.of.OnePassword = r.onePassword(v, at) },
		},
	)
	if r.Findings() > before {
		return r.of
	}
	if from == "" {
		r.Missing(r.node, r.at, "from")
		return r.of
	}
	r.checkSingleSource(from, given)
	if len(statics) == 1 {
		r.of.Static = statics[0]
	}
	return r.of
}

// checkSingleSource reports values for other sources than from, and a missing value for from.
func (r varReader) checkSingleSource(from string, given map[string]int) {
	for _, source := range []string{"env", "op", "static", "tfstate"} {
		switch {
		case source == from && given[source] == 1:
		case source == from && source == "static":
			r.Found(r.node, r.at, "wanted exactly one of static, staticSlice and staticMap, found %d", given[source])
		case source == from:
			r.Missing(r.node, r.at, source)
		case given[source] > 0:
			r.Found(r.node, r.at, "wanted a value from %s, found one from %s too", from, source)
		}
	}
	if from == "env" && given["env"] == 1 && r.of.Env == "" {
		r.Missing(r.node, r.at, "env")
	}
}

func (r varReader) slice(n *yamlio.Node, at string) []any {
	all := []any{}
	for _, text := range r.Texts(n, at) {
		all = append(all, text)
	}
	return all
}

func (r varReader) stringMap(n *yamlio.Node, at string) map[string]any {
	all := map[string]any{}
	for key, text := range r.TextMap(n, at) {
		all[key] = text
	}
	return all
}

func (r varReader) onePassword(n *yamlio.Node, at string) *OnePassword {
	op := &OnePassword{}
	key := ""
	before := r.Findings()
	r.Mapping(n, at,
		yamlio.Field{Key: "key", Read: func(v *yamlio.Node, at string) { key = r.OneOf(v, at, "id", "label") }},
		yamlio.Field{Key: "vault", Read: func(v *yamlio.Node, at string) { op.Vault = r.Text(v, at) }},
		yamlio.Field{Key: "item", Read: func(v *yamlio.Node, at string) { op.Item = r.Text(v, at) }},
		yamlio.Field{Key: "field", Read: func(v *yamlio.Node, at string) { op.Field = r.Text(v, at) }},
	)
	op.Label = key == "label"
	if r.Findings() > before {
		return op
	}
	for _, f := range []struct{ key, value string }{{"key", key}, {"vault", op.Vault}, {"item", op.Item}, {"field", op.Field}} {
		if f.value == "" {
			r.Missing(n, at, f.key)
		}
	}
	return op
}

// quotedNames formats names for a message.
func quotedNames(names []string) string {
	text := ""
	for i, n := range names {
		if i > 0 {
			text += ", "
		}
		text += strconv.Quote(n)
	}
	return text
}

// Hidden returns the values that must be masked in every object.
func (v Values) Hidden() []string { return v.hidden }
