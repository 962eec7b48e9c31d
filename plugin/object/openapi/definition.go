package openapi

import (
	"encoding/json"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// DefinedSchema returns the schema of one version of a CustomResourceDefinition, before the
// server publishes it. It returns nil if the version has no schema. The schema doesn't describe
// the fields below metadata.
func DefinedSchema(definition map[string]any, version string) *Schema {
	list, _, _ := unstructured.NestedFieldNoCopy(definition, "spec", "versions")
	versions, _ := list.([]any)
	for _, item := range versions {
		v, _ := item.(map[string]any)
		root, found, _ := unstructured.NestedFieldNoCopy(v, "schema", "openAPIV3Schema")
		if v["name"] != version || !found {
			continue
		}
		raw, err := json.Marshal(root)
		if err != nil {
			return nil
		}
		n := decodeNode(raw)
		if n != nil {
			n.Embedded = true // the server adds apiVersion, kind and metadata
		}
		return newDocument(nil).resolve(n)
	}
	return nil
}
