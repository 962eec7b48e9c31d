package config

import (
	"sigs.k8s.io/kustomize/kyaml/yaml"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// testTypes returns two example types, because this package doesn't know the real ones.
func testTypes() []Type {
	kustomize := Type{Name: "kustomize", Block: "kustomize", Read: func(r Reader, block *yaml.Node, at string, m *Manifest) {
		if block != nil {
			r.Mapping(block, at, yamlio.Field{Key: "defaultNamespace", Read: func(v *yaml.Node, at string) { m.DefaultNamespace = r.Namespace(v, at) }})
		}
	}}
	files := Type{Name: "yaml", Block: "yaml", Read: func(r Reader, block *yaml.Node, at string, m *Manifest) {
		if block != nil {
			r.Mapping(block, at,
				yamlio.Field{Key: "defaultNamespace", Read: func(v *yaml.Node, at string) { m.DefaultNamespace = r.Namespace(v, at) }},
				yamlio.Field{Key: "recursive", Read: func(v *yaml.Node, at string) { m.Recursive = r.Bool(v, at) }},
			)
		}
	}}
	return []Type{kustomize, files}
}

func withTypes() LoadOptions { return LoadOptions{Types: testTypes()} }
