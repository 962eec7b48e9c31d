package config

import (
	"cmp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestGuardsOfTheOriginal(t *testing.T) {
	for spec, isAllowed := range map[string]bool{
		"contextMatches: [staging, 'preprod-.*']":                              true,
		"contextMatches: [prod-east]":                                          false,
		"contextMatches: ['pre.*', '.*west'], contextMatchMode: and":           false,
		"serverMatches: ['https://k8s\\.example']":                             true,
		"serverMatches: ['https://k8s']":                                       false,
		"clusterUID: one":                                                      true,
		"clusterUID: two":                                                      false,
		"clusterUID: two, environments: {live: {clusterUID: one}}":             true,
		"clusterUID: two, environments: {live: {contextMatches: ['pre.*']}}":   true,
		"clusterUID: two, environments: {live: {vars: {a: b}}}":                false,
		"contextMatches: ['pre.*'], environments: {live: {clusterUID: two}}":   false,
		"minimumSupportedTazunaVersion: 99.0.0, contextMatches: ['preprod.*']": true,
	} {
		o := withTypes()
		o.Environment = "live"
		o.Lenient = true
		f, err := Parse([]byte("spec: {"+spec+"}"), "tazuna.yaml", o)
		require.NoError(t, err, spec)
		err = cmp.Or(f.CheckContext("preprod-east"), f.CheckServer("https://k8s.example"), f.CheckCluster("preprod-east", "one"))
		assert.Equal(t, isAllowed, err == nil, "%s: %v", spec, err)
	}
}

func TestLenientDropsNoGuard(t *testing.T) {
	for _, spec := range []string{"cluster_uid: one", "environments: {live: {serverMatch: [a]}}", "context_matches: [a], contextMatches: [b]"} {
		o := withTypes()
		o.Lenient = true
		_, err := Parse([]byte("spec: {"+spec+"}"), "tazuna.yaml", o)
		assert.Error(t, err, spec)
	}
}
