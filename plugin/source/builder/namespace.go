package builder

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
)

// readWithNamespaces reads a block that has the fields about namespaces, and these others.
func readWithNamespaces(r config.Reader, block *yamlio.Node, at string, m *config.Manifest, others ...yamlio.Field) {
	r.Mapping(block, at, append([]yamlio.Field{
		{Key: "defaultNamespace", Read: func(v *yamlio.Node, at string) { m.DefaultNamespace = r.Namespace(v, at) }},
		{Key: "namespace", Read: func(v *yamlio.Node, at string) { m.Namespace = r.Namespace(v, at) }},
		{Key: "createNamespace", Read: func(v *yamlio.Node, at string) { m.CreateNamespace = r.Bool(v, at) }},
	}, others...)...)
	if m.Namespace != "" && m.DefaultNamespace != "" {
		r.Found(block, at, "namespace moves all objects, so defaultNamespace has no effect: remove one of them")
	}
	m.DefaultNamespace = cmp.Or(m.Namespace, m.DefaultNamespace)
}

// withNamespaces adds Manifest.Namespace and Manifest.CreateNamespace to a type without releases.
func withNamespaces(build buildFunc) buildFunc {
	return func(ctx context.Context, b Builder, m Manifest) (content, error) {
		all, err := build(ctx, b, m)
		if err != nil {
			return all, err
		}
		if m.Namespace != "" {
			if err := moveToNamespace(ctx, all.Objects, m.Namespace); err != nil {
				return all, fmt.Errorf("move the objects to namespace %s: %w", m.Namespace, err)
			}
		}
		if m.CreateNamespace {
			for _, name := range listUsedNamespaces(all.Objects, cmp.Or(m.DefaultNamespace, b.Namespace)) {
				all.Objects = append(newNamespace(name, mask.BareURL(m.Path)), all.Objects...)
			}
		}
		return all, nil
	}
}

// moveToNamespace lets kustomize set the namespace, so that references such as the subjects of a RoleBinding
// follow. The objects keep their origins.
func moveToNamespace(ctx context.Context, objects []object.Object, namespace string) error {
	var distinct []object.Object
	positions := map[int]int{}
	seen := map[object.Ref]int{}
	for i, o := range objects {
		if o.Name() == "" { // kapp's Config has no name
			continue
		}
		at, isRepeated := seen[o.Ref()]
		if !isRepeated || !object.Equal(distinct[at].Body, o.Body) {
			at = len(distinct)
			distinct = append(distinct, o)
		}
		seen[o.Ref()] = at
		positions[i] = at
	}
	if len(distinct) == 0 {
		return nil
	}
	step := chartPatches{
		file: "namespace",
		text: fmt.Appendf(nil, "resources: [%s]\nnamespace: %q\n", renderedFile, namespace),
	}
	moved, err := step.run(ctx, distinct)
	if err != nil {
		return err
	}
	if len(moved) != len(distinct) {
		return errors.New("kustomize drops objects with the annotation config.kubernetes.io/local-config: remove them from the manifest")
	}
	for i, at := range positions {
		objects[i].Body = moved[at].Body
	}
	return nil
}

// listUsedNamespaces returns the namespaces that objects need.
func listUsedNamespaces(objects []object.Object, defaultNamespace string) []string {
	names := sets.New[string]()
	for _, o := range objects {
		isNamespaced, isKnown, _ := Builtin{}.Namespaced(o.Ref().GroupKind(), o.GVK().Version) // it never fails
		if o.Name() != "" && (isNamespaced || !isKnown) {
			names.Insert(cmp.Or(o.Namespace(), defaultNamespace))
		}
	}
	return sets.List(names.Delete(""))
}

// newNamespace returns a Namespace that is only created if it is missing.
func newNamespace(namespace, path string) []object.Object {
	return []object.Object{{
		Body: map[string]any{
			"apiVersion": "v1",
			"kind":       "Namespace",
			"metadata":   map[string]any{"name": namespace},
		},
		Origin:    object.Origin{File: path},
		IfMissing: true,
	}}
}
