package api

import (
	"embed"
	"fmt"
	"io/fs"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

//go:embed crds/*.yaml
var definitions embed.FS

// CRDs returns the CustomResourceDefinitions of all kinds, sorted by file name. The caller may
// change them. An error is a bug in this program.
func CRDs() ([]*unstructured.Unstructured, error) {
	files, err := fs.Glob(definitions, "crds/*.yaml")
	if err != nil {
		return nil, fmt.Errorf("list the embedded CustomResourceDefinitions: %w", err)
	}
	all := make([]*unstructured.Unstructured, 0, len(files))
	for _, file := range files {
		data, err := definitions.ReadFile(file)
		if err != nil {
			return nil, fmt.Errorf("read the definition %s: %w", file, err)
		}
		crd := &unstructured.Unstructured{}
		if err := yamlio.Unmarshal(data, file, &crd.Object); err != nil {
			return nil, fmt.Errorf("read the definition %s: %w", file, err)
		}
		all = append(all, crd)
	}
	return all, nil
}
