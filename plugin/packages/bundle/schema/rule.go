package schema

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// rule is a CEL rule at one position of the schema.
type rule struct {
	at         pointer
	expression string
	message    string
	// computed is an expression for the message, or "".
	computed  string
	fieldPath string
	// optionalOld means that the rule also runs without an old value. oldSelf is then an
	// optional.
	optionalOld bool
	// platform marks a rule of x-deckhouse-validations; see the package documentation.
	platform bool

	typed, untyped *program // at least one is set after compiling
	misfit         string   // why the rule can't be compiled with types, or ""
}

// rulesOf reads the rules of a node.
func (b *builder) rulesOf(n *node) {
	r := &ruleReader{builder: b, node: n}
	r.list(rulesKey, r.platformRule)
	r.list(kubeRulesKey, r.kubeRule)
	if len(n.rules) > 0 && slices.ContainsFunc(n.at, skipsRules) {
		b.warn(n.at, "rules in a branch of anyOf, oneOf or not are never evaluated")
	}
}

func skipsRules(key string) bool { return key == "anyOf" || key == "oneOf" || key == "not" }

type ruleReader struct {
	*builder
	node *node
}

func (r *ruleReader) list(key string, read func(*yamlio.Node, *yamlio.Reader) *rule) {
	value, given := r.node.raw[key]
	if !given {
		return
	}
	list, err := yamlio.NewNode(value, 0)
	if err != nil {
		r.fault(r.node.at.to(key), "%v", err)
		return
	}
	reader := &yamlio.Reader{}
	reader.List(list, "", func(entry *yamlio.Node, at string) {
		here := r.node.at.to(key, indexOf(at))
		if entry.Kind != yamlio.MappingNode {
			reader.Found(entry, at, "wanted a rule, found %s", yamlio.KindOf(entry))
			return
		}
		made := read(entry, reader)
		made.at = here
		r.node.rules = append(r.node.rules, made)
	})
	for _, f := range reader.Faults {
		r.fault(r.node.at.to(key), "%s", f)
	}
}

// indexOf returns the number in "[3]".
func indexOf(at string) string { return at[1 : len(at)-1] }

func (r *ruleReader) platformRule(entry *yamlio.Node, reader *yamlio.Reader) *rule {
	made := &rule{platform: true}
	reader.Mapping(entry, "", []yamlio.Field{
		{Key: "expression", Read: func(v *yamlio.Node, at string) { made.expression = reader.Filled(v, at) }},
		{Key: "message", Read: func(v *yamlio.Node, at string) { made.message = reader.Filled(v, at) }},
	}...)
	for _, key := range []string{"expression", "message"} {
		if yamlio.IsNull(reader.Lookup(entry, key)) {
			reader.Found(entry, "", "%s is missing", key)
		}
	}
	return made
}

func (r *ruleReader) kubeRule(entry *yamlio.Node, reader *yamlio.Reader) *rule {
	made := &rule{}
	reader.Mapping(entry, "", []yamlio.Field{
		{Key: "rule", Read: func(v *yamlio.Node, at string) { made.expression = reader.Filled(v, at) }},
		{Key: "message", Read: func(v *yamlio.Node, at string) { made.message = reader.Filled(v, at) }},
		{Key: "messageExpression", Read: func(v *yamlio.Node, at string) { made.computed = reader.Filled(v, at) }},
		{Key: "reason", Read: func(v *yamlio.Node, at string) { reader.Filled(v, at) }},
		{Key: "fieldPath", Read: func(v *yamlio.Node, at string) { made.fieldPath = reader.Filled(v, at) }},
		{Key: "optionalOldSelf", Read: func(v *yamlio.Node, at string) { made.optionalOld = reader.Bool(v, at) }},
	}...)
	if yamlio.IsNull(reader.Lookup(entry, "rule")) {
		reader.Found(entry, "", "rule is missing")
	}
	if made.message == "" {
		made.message = "failed rule: " + made.expression
	}
	return made
}
