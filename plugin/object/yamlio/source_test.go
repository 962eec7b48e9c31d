package yamlio

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

const twoPods = `# a comment
apiVersion: v1
kind: Pod
metadata: {name: a}
---
apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: Pod
  metadata:
    name: b
    labels: &labels {app: b}
  spec:
    containers:
    - name: web
      env:
      - name: PORT
        value: 8080
    nodeSelector:
      <<: *labels
`

func TestPositionIsTheLineOfTheField(t *testing.T) {
	set, err := Load(strings.NewReader(twoPods), "pods.yaml")
	require.NoError(t, err)
	require.Len(t, set.Objects, 2)
	for field, want := range map[string]string{
		"spec.containers[0].env[0].value": "pods.yaml:19",
		"spec.containers[0].env":          "pods.yaml:17",
		"spec.containers[0].image":        "pods.yaml:16", // the field is missing, so the container's line is used
		"spec.containers[1].image":        "pods.yaml:15",
		"spec.nodeSelector.app":           "pods.yaml:13",
		"data":                            "pods.yaml:9",
	} {
		assert.Equal(t, want, set.Objects[1].Position(object.ParsePath(field)), field)
	}
	assert.Equal(t, "pods.yaml:3", set.Objects[0].Position(object.Path{"kind"}))

	changed := set.Objects[1].DeepCopy()
	changed.Body["kind"] = "Other"
	assert.Equal(t, "pods.yaml:9", changed.Position(object.Path{"kind"}), "a patch has set another value, which isn't in the file")
	changed.Source = nil
	assert.Equal(t, "pods.yaml", changed.Position(object.Path{"kind"}), "the lines of a template's output aren't those of the template")
}

func TestPositionInJSON(t *testing.T) {
	set, err := Load(strings.NewReader("{\"apiVersion\": \"v1\",\n\"kind\": \"Pod\",\n\"metadata\": {\"name\": \"a\"},\n\"spec\": {\n\"a\": 1}}\n"), "a.json")
	require.NoError(t, err)
	assert.Equal(t, "a.json:5", set.Objects[0].Position(object.Path{"spec", "a"}))
}

func TestDescribeNamesTheItemsOfLists(t *testing.T) {
	set, err := Load(strings.NewReader(twoPods), "pods.yaml")
	require.NoError(t, err)
	for field, want := range map[string]string{
		"spec.containers[0].env[0].value": "spec.containers[web].env[PORT].value",
		"spec.containers[1].env":          "spec.containers[1].env",
		"metadata.labels[a.b/c]":          `metadata.labels["a.b/c"]`,
		"":                                "",
	} {
		assert.Equal(t, want, object.ParsePath(field).Describe(set.Objects[1].Body), field)
	}
}
