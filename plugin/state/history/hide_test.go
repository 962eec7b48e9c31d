package history

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func TestSensitiveAnnotationHidesEarlierRevisions(t *testing.T) {
	tests := map[string]struct{ newName, annotation, value string }{
		"whole object":   {"a-ver-1", "werf.io/sensitive", "true"},
		"one path":       {"a-ver-1", "werf.io/sensitive-paths", "data.password"},
		"versioned name": {"a-ver-2", "werf.io/sensitive", "true"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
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
