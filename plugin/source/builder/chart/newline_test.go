package chart

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// The expected values come from `helm install`, version 4.
func TestTrailingLineBreaksMatchHelm(t *testing.T) {
	const head = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n  k: "
	const hook = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, annotations: {helm.sh/hook: pre-install}}\ndata:\n  k: "
	for _, c := range []struct{ name, template, want string }{
		{"clipped, without a line break", head + "|\n    one", "one\n"},
		{"clipped", head + "|\n    one\n\n\n", "one\n"},
		{"stripped", head + "|-\n    one", "one"},
		{"kept, without a line break", head + "|+\n    one", "one\n"},
		{"kept", head + "|+\n    one\n", "one\n\n"},
		{"clipped, before another document", head + "|\n    one\n---\n", "one\n"},
		{"kept, before another document", head + "|+\n    one\n---\n", "one\n\n"},
		{"kept, with empty lines before another document", head + "|+\n    one\n\n\n---\n", "one\n\n\n\n"},
		{"hook, clipped, without a line break", hook + "|\n    one", "one\n"},
		{"hook, kept", hook + "|+\n    one\n", "one\n"},
	} {
		t.Run(c.name, func(t *testing.T) {
			chart, err := New([]File{
				{Name: "Chart.yaml", Data: []byte("{apiVersion: v2, name: demo, version: 0.1.0}")},
				{Name: "templates/a.yaml", Data: []byte(c.template)},
			})
			assert.NoError(t, err)
			result := render(t, chart, request())
			for _, h := range result.Hooks {
				result.Objects = append(result.Objects, h.Object)
			}
			assert.Equal(t, c.want, data(t, result.Objects[0])["k"])
		})
	}
}
