package confine

import (
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// kinds knows only kinds of the core group.
func kinds(gk schema.GroupKind, _ string) (namespaced, known bool, err error) {
	if gk.Group == "broken.example" {
		return false, false, errors.New("no answer")
	}
	return gk.Kind != "Namespace" && gk.Kind != "Node", gk.Group == "", nil
}

var teamA = Space{Namespace: "team-a", Kinds: kinds}

func objects(t *testing.T, text string) []object.Object {
	t.Helper()
	set, err := yamlio.Load(strings.NewReader(text), "lib/templates/a.yaml")
	require.NoError(t, err)
	return set.Objects
}

func TestObjectsStayInTheNamespaceOfTheirInstance(t *testing.T) {
	const elsewhere = "objects must be in the namespace of their instance"
	for name, c := range map[string]struct {
		text string
		want []string
	}{
		"without a namespace":                {text: "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}"},
		"with the namespace of the instance": {text: "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: team-a}}"},
		"an unknown kind":                    {text: "{apiVersion: example.com/v1, kind: Thing, metadata: {name: a}}"},
		"external reference": {
			text: "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: team-b}}",
			want: []string{`ConfigMap a: wanted no metadata.namespace, found "team-b": ` + elsewhere},
		},
		"an unknown kind in another namespace": {
			text: "{apiVersion: example.com/v1, kind: Thing, metadata: {name: a, namespace: team-b}}",
			want: []string{`Thing a: wanted no metadata.namespace, found "team-b": ` + elsewhere},
		},
		"cluster-scoped": {
			text: "{apiVersion: v1, kind: Namespace, metadata: {name: team-a}}",
			want: []string{"Namespace team-a: " + OfCluster},
		},
		"cluster-scoped with the namespace of the instance": {
			text: "{apiVersion: v1, kind: Node, metadata: {name: a, namespace: team-a}}",
			want: []string{"Node a: " + OfCluster},
		},
		"in a nested List": {
			text: "{apiVersion: v1, kind: List, items: [{apiVersion: v1, kind: List, items: [" +
				"{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: team-b}}, {apiVersion: v1, kind: Node, metadata: {name: b}}]}]}",
			want: []string{`ConfigMap a: wanted no metadata.namespace, found "team-b": ` + elsewhere, "Node b: " + OfCluster},
		},
	} {
		t.Run(name, func(t *testing.T) {
			err := teamA.Check(objects(t, c.text))
			if c.want == nil {
				require.NoError(t, err)
				return
			}
			require.ErrorContains(t, err, "an application can only have objects in its own namespace team-a")
			for _, line := range c.want {
				assert.ErrorContains(t, err, line)
			}
			assert.ErrorContains(t, err, "lib/templates/a.yaml")
			var outside *Error
			require.ErrorAs(t, err, &outside)
			assert.Len(t, outside.Faults, len(c.want))
		})
	}
	err := teamA.Check(objects(t, "{apiVersion: broken.example/v1, kind: Thing, metadata: {name: a}}"))
	assert.ErrorContains(t, err, "check whether Thing.broken.example is namespaced: no answer")
}

func TestSpaceWithoutNamespaceRejectsExplicitNamespaces(t *testing.T) {
	faults, err := Space{}.Faults(objects(t, "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: team-a}}"))
	require.NoError(t, err)
	require.Len(t, faults, 1)
	assert.Equal(t, Namespace, faults[0].Rule)
}

func TestLookupsStayInTheNamespaceOfTheInstance(t *testing.T) {
	const advice = ": templates can only read the namespace of their instance, team-a: pass .Release.Namespace"
	for name, c := range map[string]struct{ version, kind, namespace, name, want string }{
		"an object":                           {"v1", "Secret", "team-a", "x", ""},
		"a list":                              {"v1", "Secret", "team-a", "", ""},
		"an unknown kind":                     {"example.com/v1", "Thing", "team-a", "x", ""},
		"another namespace":                   {"v1", "Secret", "team-b", "x", `lookup of Secret "x" in namespace "team-b"` + advice},
		"a list of another namespace":         {"v1", "Secret", "team-b", "", `lookup of Secret in namespace "team-b"` + advice},
		"all namespaces":                      {"v1", "Secret", "", "", `lookup of Secret in all namespaces` + advice},
		"an unknown kind without a namespace": {"example.com/v1", "Thing", "", "x", `lookup of Thing "x" in all namespaces` + advice},
		"a cluster-scoped object":             {"v1", "Node", "", "x", `lookup of Node "x": templates can't read cluster-scoped objects, only those in the namespace of their instance, team-a`},
		"the Namespace of the instance":       {"v1", "Namespace", "team-a", "team-a", `lookup of Namespace "team-a": templates can't read cluster-scoped objects, only those in the namespace of their instance, team-a`},
		"an invalid apiVersion":               {"a/b/c", "Secret", "team-a", "x", `lookup of Secret "x": unexpected GroupVersion string: a/b/c`},
		"a kind whose group is unavailable":   {"broken.example/v1", "Thing", "team-a", "x", `lookup of Thing "x": check whether Thing.broken.example is namespaced: no answer`},
	} {
		t.Run(name, func(t *testing.T) {
			err := teamA.CheckLookup(c.version, c.kind, c.namespace, c.name)
			if c.want == "" {
				require.NoError(t, err)
				return
			}
			assert.EqualError(t, err, c.want)
		})
	}
}
