package order

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
)

// ruleSet reads rules, given without apiVersion and kind.
func ruleSet(t testing.TB, text string) *rules.Config {
	t.Helper()
	c, err := rules.Parse([]byte("apiVersion: kapp.k14s.io/v1alpha1\nkind: Config\n"+text), "rules.yaml")
	require.NoError(t, err)
	return &c
}

// defaultRules reads the built-in rules.
func defaultRules(t testing.TB) *rules.Config {
	t.Helper()
	c, err := rules.Defaults()
	require.NoError(t, err)
	return &c
}
