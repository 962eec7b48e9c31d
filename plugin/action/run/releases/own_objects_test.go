package releases

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

func TestObjectsThatAReleaseOwns(t *testing.T) {
	newLive := func(apiVersion, kind, namespace, name string, labels map[string]string) map[string]any {
		u := unstructured.Unstructured{}
		u.SetAPIVersion(apiVersion)
		u.SetKind(kind)
		u.SetNamespace(namespace)
		u.SetName(name)
		u.SetUID(types.UID(name))
		u.SetLabels(labels)
		return u.Object
	}
	const definitions = "apiextensions.k8s.io/v1"
	recorded := map[string]map[string]any{
		"own":                   newLive("v1", "ConfigMap", "shop", "own", nil),
		"own CRD of a template": newLive(definitions, "CustomResourceDefinition", "", "own.example.com", nil),
		"CRD of crds/":          newLive(definitions, "CustomResourceDefinition", "", "things.example.com", nil),
		"created Namespace":     newLive("v1", "Namespace", "", "shop", nil),
		"label of the other":    newLive("v1", "ConfigMap", "shop", "labelled", map[string]string{"app.kubernetes.io/instance": "admin"}),
		"namespace of another":  newLive("v1", "ConfigMap", "admin", "settings", nil),
		"recreated by others":   newLive("v1", "ConfigMap", "shop", "recreated", nil),
	}
	var entries []state.Entry
	for _, live := range recorded {
		o := object.Object{Body: live}
		entries = append(entries, state.Entry{Key: state.KeyOf("site", o), ContentHash: "hash", UID: o.Name()})
	}
	(&unstructured.Unstructured{Object: recorded["recreated by others"]}).SetUID("new")
	rec := state.RecordOf("site", entries)
	rec.CreatedNamespaces = []state.CreatedNamespace{{Name: "shop"}}
	rec.ChartDefinitions = []string{"things.example.com"}
	rec.Renderings = []state.Rendering{{Release: "web", Namespace: "shop"}, {Release: "admin", Namespace: "admin"}}
	recorded["not recorded"] = newLive("v1", "ConfigMap", "shop", "foreign", map[string]string{state.PartOfLabel: "other"})

	past := Set{Records: map[string]*state.Record{"site": rec}}.History("site", "shop")
	var owned []string
	for name, live := range recorded {
		if past.Owns(helm.Key{Name: "web", Namespace: "shop"}, live) {
			owned = append(owned, name)
		}
	}
	assert.ElementsMatch(t, []string{"own", "own CRD of a template"}, owned)
}
