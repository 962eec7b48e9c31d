package state

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestRecordKeepsTheIgnoredNamespacesOfSuccessfulRuns(t *testing.T) {
	for name, c := range map[string]struct {
		origin                  NamespaceOrigin
		defaultNamespace, last  string
		stored                  []string
		ignored, result, wanted string
	}{
		"a successful run":               {origin: FromFiles, ignored: "apps", result: ResultDone, wanted: "apps"},
		"a failed run":                   {origin: FromFiles, ignored: "apps", result: ResultFailed},
		"a run without -n":               {origin: FromFiles, stored: []string{"apps"}, result: ResultDone, wanted: "apps"},
		"a second value":                 {stored: []string{"apps"}, ignored: "ci", result: ResultPartial, wanted: "apps ci"},
		"the -n of an older version":     {origin: FromFlag, defaultNamespace: "apps", last: ResultDone, wanted: "apps"},
		"a failed run of an older one":   {origin: FromFlag, defaultNamespace: "apps", last: ResultFailed},
		"the namespace of a context":     {origin: FromFiles, defaultNamespace: "apps", last: ResultDone},
		"a namespace that objects leave": {origin: FromFlag, defaultNamespace: "shop", last: ResultDone},
		"the oldest value leaves the list": {
			stored: strings.Fields("a b c d e f g h i j"), ignored: "k", result: ResultDone, wanted: "b c d e f g h i j k",
		},
	} {
		rec := RecordOf("web", []Entry{{Key: Key{Manifest: "web", Version: "v1", Kind: "ConfigMap", Namespace: "shop", Name: "web"}}})
		rec.NamespaceOrigin = c.origin
		rec.DefaultNamespace = c.defaultNamespace
		rec.LastRun = Run{Result: c.last, TypedNamespaces: c.stored}
		assert.Equal(t, c.wanted, strings.Join(rec.listTypedNamespaces(c.ignored, c.result), " "), name)
	}
}
