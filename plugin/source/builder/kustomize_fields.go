package builder

import (
	"fmt"
	"os"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// kustomization reads the fields of one kustomization file.
type kustomization struct {
	*reading
	dir, file string
	// plugins is set if the resources configure plugins of another kustomization. They
	// aren't objects then.
	plugins bool
}

// readFields reads every field that refers to files. It leaves unknown fields to kustomize,
// which refuses them. kustomize ignores the case of keys.
func (k kustomization) readFields(root *yamlio.Node) {
	forEachEntry(root, func(key, value *yamlio.Node) {
		switch foldKey(key.Value) {
		case "nameprefix":
			k.prefixes = append(k.prefixes, value.Value)
		case "namesuffix":
			k.suffixes = append(k.suffixes, value.Value)
		case "resources", "bases", "components":
			forEachItem(value, k.readResource)
		case "generators", "transformers", "validators":
			forEachItem(value, k.readPlugin)
		case "patches", "patchesstrategicmerge", "patchesjson6902":
			forEachItem(value, k.patch)
		case "secretgenerator":
			k.checkPaths(value)
			forEachItem(value, k.readSecretGenerator)
		case "configmapgenerator":
			k.checkPaths(value)
		case "replacements", "openapi":
			k.checkPaths(value)
			forEachItem(value, func(c *yamlio.Node) { k.checkSize(findValue(c, "path")) })
			k.checkSize(findValue(value, "path"))
		case "crds", "configurations":
			k.path(value)
			forEachItem(value, k.checkSize)
		}
	})
}

func (k kustomization) refuse(n *yamlio.Node, text string) {
	k.errs = append(k.errs, fmt.Errorf("%s:%d: %s", k.file, n.Line, text))
}

// join returns a path relative to the working directory of the process.
func (k kustomization) join(path string) string { return below(k.dir, path) }

// readResource reads a resource file, or the kustomization in a directory.
func (k kustomization) readResource(n *yamlio.Node) {
	path, info, ok := k.find(n)
	switch {
	case !ok:
	case info.IsDir():
		k.readDirectory(path, k.plugins)
	case k.plugins:
		k.pluginFile(path)
	default:
		k.readResourceFile(path)
	}
}

// checkSize refuses a file that is too large for kustomize. kustomize reports other errors.
func (k kustomization) checkSize(n *yamlio.Node) {
	if n == nil || n.Kind != yamlio.ScalarNode || isRemote(n.Value) {
		return
	}
	data, err := k.readInput(k.join(n.Value))
	if err != nil {
		return
	}
	_, large := parseWithinLimits(k.join(n.Value), data)
	k.addError(yamlio.NewError(large))
}

// find returns the path of a resource entry. ok is false if the entry was refused.
func (k kustomization) find(n *yamlio.Node) (path string, info os.FileInfo, ok bool) {
	if n.Kind != yamlio.ScalarNode || !k.checkLocal(n, n.Value) {
		return "", nil, false
	}
	path = k.join(n.Value)
	info, err := k.tree.Stat(path)
	if err != nil {
		k.refuse(n, fmt.Sprintf("%s: no such file or directory", path))
	}
	return path, info, err == nil
}

func (k kustomization) readResourceFile(path string) {
	k.texts[canonicalPath(k.tree, path)] = true
	data, err := k.readText(path)
	k.addError(err)
	if err == nil && isBlank(data) {
		k.emptyFiles = append(k.emptyFiles, path)
	}
	k.resources = append(k.resources, resourceFile{path, data})
}

// readPlugin reads the configuration of a built-in plugin. The configuration may be inline,
// in a file, or the output of another kustomization. kustomize refuses all other
// plugins.
func (k kustomization) readPlugin(n *yamlio.Node) {
	if isInline(n) {
		k.checkPluginPaths(k.file, []byte(n.Value))
		return
	}
	path, info, ok := k.find(n)
	switch {
	case !ok:
	case info.IsDir():
		k.readDirectory(path, true)
	default:
		k.pluginFile(path)
	}
}

func (k kustomization) pluginFile(path string) {
	data, err := k.readInput(path)
	k.addError(err)
	k.checkPluginPaths(path, data)
}

// checkPluginPaths checks the paths in a plugin's configuration.
func (k kustomization) checkPluginPaths(file string, data []byte) {
	k.file = file
	for _, d := range k.parseDocuments(file, data) {
		k.checkPaths(d.Root)
	}
}

// patch reads the Secrets of a patch. The patch is inline text, a path, or a mapping
// with one of them.
func (k kustomization) patch(n *yamlio.Node) {
	forEachEntry(n, func(key, value *yamlio.Node) {
		switch foldKey(key.Value) {
		case "patch":
			k.patchSecrets(value)
		case "path":
			k.patchFile(value)
		}
	})
	switch {
	case n.Kind != yamlio.ScalarNode:
	case isInline(n):
		k.patchSecrets(n)
	default:
		k.patchFile(n)
	}
}

func (k kustomization) patchFile(n *yamlio.Node) {
	if !k.checkLocal(n, n.Value) {
		return
	}
	path := k.join(n.Value)
	k.texts[canonicalPath(k.tree, path)] = true
	data, err := k.readInput(path)
	if err != nil {
		return // kustomize reports the error more clearly
	}
	for _, d := range k.parseDocuments(path, data) {
		k.keepSecrets(d.Root)
	}
}

// foldKey returns a key in the form in which kustomize compares it. kustomize uses
// encoding/json, which ignores case and also treats a few non-ASCII letters as equal to
// ASCII letters.
func foldKey(key string) string { return strings.ToLower(strings.ToUpper(key)) }

// isInline reports whether the value is inline text. kustomize accepts inline text and
// a path in the same field.
func isInline(n *yamlio.Node) bool { return strings.Contains(n.Value, "\n") }
