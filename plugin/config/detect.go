package config

import (
	"bytes"
	"errors"
	"io"
	"regexp"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/yamlio"
)

// IsTazunaFile reports whether data is a tazuna.yaml and not plain Kubernetes objects.
// A tazuna.yaml has the kind Tazuna, or it has a spec but neither apiVersion nor kind.
// Only the first document with content counts. If data is a template that isn't valid
// YAML, the function only checks the keys at the beginning of lines.
func IsTazunaFile(data []byte) bool {
	data = yamlio.Text(data)
	root, err := firstDocument(data)
	if err != nil && bytes.Contains(data, []byte("{{")) {
		return looksLikeTazunaFile(data)
	}
	if err != nil || root == nil || root.Kind != yaml.MappingNode {
		return false
	}
	var kind, version, spec *yaml.Node
	for i := 0; i+1 < len(root.Content); i += 2 {
		switch root.Content[i].Value {
		case "kind":
			kind = root.Content[i+1]
		case "apiVersion":
			version = root.Content[i+1]
		case "spec":
			spec = root.Content[i+1]
		}
	}
	if kind != nil {
		return kind.Kind == yaml.ScalarNode && kind.Value == Kind
	}
	return version == nil && spec != nil
}

// firstDocument returns the root of the first document that isn't empty, or nil.
func firstDocument(data []byte) (*yaml.Node, error) {
	documents := yaml.NewDecoder(bytes.NewReader(data))
	for {
		root, err := yamlio.NextDocument(documents)
		if errors.Is(err, io.EOF) {
			return nil, nil
		}
		if err != nil || root != nil {
			return root, err
		}
	}
}

// looksLikeTazunaFile checks the keys at the beginning of lines.
func looksLikeTazunaFile(data []byte) bool {
	has := func(pattern string) bool { return regexp.MustCompile(`(?m)^` + pattern).Match(data) }
	if has(`kind:`) {
		return has(`kind:\s*['"]?` + Kind + `['"]?\s*(#.*)?$`)
	}
	return !has(`apiVersion:`) && has(`spec:`)
}
