package history

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestSensitiveAnnotationHidesEarlierRevisions(t *testing.T) {
	tests := map[string]struct{ newName, annotation, value string }{
		"whole object":   {"a-ver-1", "werf.io/sensitive", "true"},
		"one path":       {"a-ver-1", "werf.io/sensitive-paths", "data.password"},
		"versioned name": {"a-ver-2", "werf.io/sensitive", "true"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			w := newTestbed(t)
			w.apply(Done, configMap("a-ver-1", map[string]any{"password": "clear-word"}), settings("public"))
			marked := unstructured.Unstructured{Object: configMap(test.newName, map[string]any{"password": "other"})}
			marked.SetAnnotations(map[string]string{test.annotation: test.value})
			w.apply(Done, marked.Object, settings("changed"))

			_, text := w.stored()
			assert.NotContains(t, text, "clear-word")
			assert.Contains(t, fmt.Sprint(w.bodies(1)), "public", "other objects keep their bodies")
		})
	}
}

func TestEarlierHashesDoNotSpread(t *testing.T) {
	w := newTestbed(t)
	w.options.Hasher.Secrets = mask.NewSecrets("old-value", "same-value")
	w.apply(Done, configMap("a", map[string]any{"changed": "old-value", "same": "same-value"}))
	w.options.Hasher.Secrets = nil
	second := configMap("a", map[string]any{"changed": "new-value", "same": "same-value"})
	w.apply(Done, second)
	w.apply(Done, configMap("a", map[string]any{"other": "x"}))

	assert.Equal(t, []map[string]any{second}, w.bodies(2))
	first, err := w.read().Objects(1)
	require.NoError(t, err)
	assert.Len(t, first[0].Hidden, 2)
	assert.True(t, mask.IsKeyed(object.Field(first[0].Body, "data", "changed")))
	assert.Equal(t, "same-value", object.Field(first[0].Body, "data", "same"), "revision 2 has it in plain text")
}

// Commit 2e9a56af has adopted a Helm release with the image r.example/shop/web:1, and deployed the tags 2 and 3.
func TestNextApplyRepairsAHashedImageFromTheRecord(t *testing.T) {
	w := newTestbed(t)
	w.load("testdata/hashed-images-2e9a56af.json", "shop")
	w.apply(Done, settings("next"))

	assert.Contains(t, fmt.Sprint(w.bodies(4)), "r.example/shop/web:3")
	assert.Contains(t, fmt.Sprint(w.bodies(3)), "image:hmac:")
}
