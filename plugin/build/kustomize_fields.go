package build

import (
	"errors"
	"fmt"
	"os"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// kustomization reads the fields of one kustomization file.
type kustomization struct {
	*reading
	dir, file string
	// plugins is set if the resources configure plugins of another kustomization. They
	// aren't objects then.
	plugins bool
}

// fields reads every field that refers to files. It leaves unknown fields to kustomize,
// which refuses them. kustomize ignores the case of keys.
func (k kustomization) fields(root *yaml.Node) {
	entries(root, func(key, value *yaml.Node) {
		switch folded(key.Value) {
		case "nameprefix":
			k.prefixes = append(k.prefixes, value.Value)
		case "namesuffix":
			k.suffixes = append(k.suffixes, value.Value)
		case "resources", "bases", "components":
			each(value, k.resource)
		case "generators", "transformers", "validators":
			each(value, k.plugin)
		case "patches", "patchesstrategicmerge", "patchesjson6902":
			each(value, k.patch)
		case "secretgenerator":
			k.paths(value)
			each(value, k.secret)
		case "configmapgenerator":
			k.paths(value)
		case "replacements", "openapi":
			k.paths(value)
			each(value, func(c *yaml.Node) { k.sizes(valueOf(c, "path")) })
			k.sizes(valueOf(value, "path"))
		case "crds", "configurations":
			k.path(value)
			each(value, k.sizes)
		}
	})
}

func (k kustomization) refuse(n *yaml.Node, text string) {
	k.errs = append(k.errs, fmt.Errorf("%s:%d: %s", k.file, n.Line, text))
}

// join returns a path relative to the working directory of the process.
func (k kustomization) join(path string) string { return below(k.dir, path) }

// resource reads a resource file, or the kustomization in a directory.
func (k kustomization) resource(n *yaml.Node) {
	path, info, ok := k.find(n)
	switch {
	case !ok:
	case info.IsDir():
		k.directory(path, k.plugins)
	case k.plugins:
		k.pluginFile(path)
	default:
		k.objects(path)
	}
}

// sizes refuses a file that is too large for kustomize. kustomize reports other errors.
func (k kustomization) sizes(n *yaml.Node) {
	if n == nil || n.Kind != yaml.ScalarNode || remote(n.Value) {
		return
	}
	data, err := readInput(k.join(n.Value))
	if err != nil {
		return
	}
	var size *sizeError
	if _, err := documentRoots(data); errors.As(err, &size) {
		k.errs = append(k.errs, fmt.Errorf("%s: %w", k.join(n.Value), size))
	}
}

// find returns the path of a resource entry. ok is false if the entry was refused.
func (k kustomization) find(n *yaml.Node) (path string, info os.FileInfo, ok bool) {
	if n.Kind != yaml.ScalarNode || !k.local(n, n.Value) {
		return "", nil, false
	}
	path = k.join(n.Value)
	info, err := os.Stat(path)
	if err != nil {
		k.refuse(n, fmt.Sprintf("%s: no such file or directory", path))
	}
	return path, info, err == nil
}

// objects records the objects and Secrets of a resource file.
func (k kustomization) objects(path string) {
	k.texts[canonical(path)] = true
	data, err := readInput(path)
	k.failed(err)
	if err == nil && blank(data) {
		k.emptyFiles = append(k.emptyFiles, path)
	}
	for i, root := range k.documents(path, data) {
		k.source(root, object.Origin{File: path, Document: i + 1}, data)
		k.keepSecrets(root)
	}
}

// plugin reads the configuration of a built-in plugin. The configuration may be inline,
// in a file, or the output of another kustomization. kustomize refuses all other
// plugins.
func (k kustomization) plugin(n *yaml.Node) {
	if isInline(n) {
		k.configuration(k.file, []byte(n.Value))
		return
	}
	path, info, ok := k.find(n)
	switch {
	case !ok:
	case info.IsDir():
		k.directory(path, true)
	default:
		k.pluginFile(path)
	}
}

func (k kustomization) pluginFile(path string) {
	data, err := readInput(path)
	k.failed(err)
	k.configuration(path, data)
}

// configuration checks the paths in a plugin's configuration.
func (k kustomization) configuration(file string, data []byte) {
	k.file = file
	for _, root := range k.documents(file, data) {
		k.paths(root)
	}
}

// patch reads the Secrets of a patch. The patch is inline text, a path, or a mapping
// with one of them.
func (k kustomization) patch(n *yaml.Node) {
	entries(n, func(key, value *yaml.Node) {
		switch folded(key.Value) {
		case "patch":
			k.patchSecrets(value)
		case "path":
			k.patchFile(value)
		}
	})
	switch {
	case n.Kind != yaml.ScalarNode:
	case isInline(n):
		k.patchSecrets(n)
	default:
		k.patchFile(n)
	}
}

func (k kustomization) patchFile(n *yaml.Node) {
	if !k.local(n, n.Value) {
		return
	}
	path := k.join(n.Value)
	k.texts[canonical(path)] = true
	data, err := readInput(path)
	if err != nil {
		return // kustomize reports the error more clearly
	}
	for _, root := range k.documents(path, data) {
		k.keepSecrets(root)
	}
}

// folded returns a key in the form in which kustomize compares it. kustomize uses
// encoding/json, which ignores case and also treats a few non-ASCII letters as equal to
// ASCII letters.
func folded(key string) string { return strings.ToLower(strings.ToUpper(key)) }

// isInline reports whether the value is inline text. kustomize accepts inline text and
// a path in the same field.
func isInline(n *yaml.Node) bool { return strings.Contains(n.Value, "\n") }
