package rules

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// LabelScopingRule is a FieldRule. kapp has an option that turns off those with IsDefault.
type LabelScopingRule struct {
	FieldRule
	IsDefault bool
}

func (r *reader) labelScopingRule(n *yamlio.Node, at string) LabelScopingRule {
	var rule LabelScopingRule
	rule.FieldRule = r.ruleAbout(n, at, pathUse{}, yamlio.Field{
		Key:  "isDefault",
		Read: func(v *yamlio.Node, at string) { rule.IsDefault = r.Bool(v, at) },
	})
	return rule
}
