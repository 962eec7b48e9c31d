package check

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestForbiddenNames(t *testing.T) {
	for text, want := range map[string]string{
		"batch/v1, kind: CronJob, metadata: {name: db_backup}":                                                     "this name: use at most 52 lower-case",
		"batch/v1, kind: CronJob, metadata: {name: " + strings.Repeat("a", 53) + "}":                               "this name",
		"v1, kind: Service, metadata: {name: a.b}":                                                                 "this name: use at most 63",
		"v1, kind: Secret, metadata: {name: a.b, namespace: Shop}":                                                 "the name of its namespace",
		"v1, kind: Pod, metadata: {name: a}, spec: {containers: [{name: a, ports: [{name: prometheus-metrics}]}]}": "the name of a port",
		"rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: 'system:A_b'}":                                 "",
	} {
		got := Names([]object.Object{{Body: fixture.Body(t, "{apiVersion: "+text+"}")}})
		if want == "" {
			assert.Empty(t, got)
		} else if assert.Len(t, got, 1, text) {
			assert.Contains(t, got[0].Text, "Kubernetes forbids "+want)
		}
	}
}
