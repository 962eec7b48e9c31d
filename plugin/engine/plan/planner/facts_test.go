package planner

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

func TestDifferencesHaveTheirOriginAndEffect(t *testing.T) {
	const text = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 1
  template:
    spec:
      containers:
      - name: web
        image: web:1
`
	load := func(text string) []object.Object {
		set, err := yamlio.Load(strings.NewReader(text), "web.yaml")
		require.NoError(t, err)
		return set.Objects
	}
	base := strings.NewReplacer("replicas: 1", "replicas: 0", "web:1", "web:0", "- name: web", "- name: web\n        tty: true").Replace(text)
	var got []string
	for _, d := range Against(load(text), load(base), nil, nil).Objects[0].Differences {
		got = append(got, fmt.Sprint(d.Path, " ", d.Origin, " ", d.RestartsPods))
	}
	require.Equal(t, []string{
		".spec.replicas web.yaml:5 false",
		".spec.template.spec.containers[0].image web.yaml:10 true",
		".spec.template.spec.containers[0].tty web.yaml:9 true",
	}, got)
}
