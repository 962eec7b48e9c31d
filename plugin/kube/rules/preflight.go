package rules

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// PreflightRule names a check before the first write.
type PreflightRule struct {
	At Place
	// Name is one of PreflightChecks.
	Name string
	// Config has the settings of the check as JSON values. It is nil without settings.
	Config map[string]any
}

// PreflightChecks returns the names of the checks in kapp.
func PreflightChecks() []string { return []string{"CRDUpgradeSafety", "PermissionValidation"} }

func (r *reader) preflightRule(n *yamlio.Node, at string) PreflightRule {
	rule := PreflightRule{At: r.place(n, at)}
	r.strict(n, at, []yamlio.Field{
		{Key: "name", Read: func(v *yamlio.Node, at string) { rule.Name = r.word(v, at, PreflightChecks()...) }},
		{Key: "config", Read: func(v *yamlio.Node, at string) { rule.Config = r.Map(v, at) }},
	}, func() []string { return absent("name", rule.Name == "") })
	return rule
}

func encodePreflightRule(r PreflightRule) node {
	n := mappingNode().text("name", r.Name)
	if r.Config != nil {
		n.add("config", valueNode(r.Config))
	}
	return n
}
