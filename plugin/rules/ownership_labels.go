package rules

import (
	"sigs.k8s.io/kustomize/kyaml/yaml"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/yamlio"
)

// LabelScopingRule is a FieldRule. kapp has an option that turns off those with IsDefault.
type LabelScopingRule struct {
	FieldRule
	IsDefault bool
}

func (r *reader) labelScopingRule(n *yaml.Node, at string) LabelScopingRule {
	var rule LabelScopingRule
	rule.FieldRule = r.ruleAbout(n, at, pathUse{}, yamlio.Field{
		Key: "isDefault", Read: func(v *yaml.Node, at string) { rule.IsDefault = r.Bool(v, at) },
	})
	return rule
}
