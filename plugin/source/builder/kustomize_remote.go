package builder

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// isRemote reports whether kustomize might fetch path from a network or run git for it.
// Paths with a scheme always count as remote. Plain relative paths never do.
//
// kustomize treats these as remote: the schemes http, https, ssh and file, the host
// github.com, user@host followed by a repository path, and all of these after "git::".
func isRemote(path string) bool {
	if filepath.IsAbs(path) {
		return false
	}
	path = strings.ToLower(path)
	switch {
	case strings.Contains(path, "://"), strings.HasPrefix(path, "git::"):
		return true
	case regexp.MustCompile(`^(https?|ssh|file):`).MatchString(path):
		return true
	case strings.HasPrefix(path, "github.com/"), strings.HasPrefix(path, "github.com:"):
		return true
	}
	user := regexp.MustCompile(`^[a-z][a-z0-9-]*@`).FindString(path)
	return user != "" && isRepository(path[len(user):])
}

// isRepository distinguishes a host and repository from a directory name that contains
// an @.
func isRepository(path string) bool {
	return strings.Contains(path, ":") || strings.Contains(path, "//") ||
		strings.Contains(path, "git") || strings.Count(path, "/") >= 2
}

// checkLocal reports whether kustomize reads the path from disk. If the path is remote,
// local refuses it, unless kustomize may fetch it.
func (k kustomization) checkLocal(n *yamlio.Node, path string) bool {
	if !isRemote(path) {
		return true
	}
	if k.fetched {
		k.hasUnknownFiles = true
		k.recordSecret(mask.AsSecret(mask.URLSecrets(path)))
		return false
	}
	k.refuse(n, mask.BareURL(path)+": remote files and bases are not fetched without --remote-bases. Copy the files next to the kustomization, or use the flag to fetch them on every run")
	return false
}

// checkPaths checks the values of all keys that refer to files, at any depth.
func (k kustomization) checkPaths(n *yamlio.Node) {
	k.pathsBelow(n, map[*yamlio.Node]bool{})
}

func (k kustomization) pathsBelow(n *yamlio.Node, seen map[*yamlio.Node]bool) {
	n = yamlio.Resolve(n)
	if seen[n] {
		return
	}
	seen[n] = true
	for i, c := range n.Content {
		k.pathsBelow(c, seen)
		if n.Kind != yamlio.MappingNode || i%2 == 0 {
			continue
		}
		key := foldKey(n.Content[i-1].Value)
		if slices.Contains(pathKeys(), key) {
			k.path(yamlio.Resolve(c))
		}
		if key == "env" || key == "envs" {
			k.envFile(yamlio.Resolve(c))
		}
	}
}

// envFile marks an env file of a generator, or a list of them, as text that kustomize parses.
func (k kustomization) envFile(n *yamlio.Node) {
	forEachItem(n, k.envFile)
	if n.Kind == yamlio.ScalarNode {
		k.texts[canonicalPath(k.tree, k.join(n.Value))] = true
	}
}

// pathKeys lists the keys, in lower case, that contain file paths for kustomize and its
// built-in plugins.
func pathKeys() []string {
	return []string{"path", "paths", "files", "env", "envs", "valuesfile", "additionalvaluesfiles"}
}

// path checks a path or a list of paths. In generators, a path may have the form
// KEY=PATH.
func (k kustomization) path(n *yamlio.Node) {
	forEachItem(n, k.path)
	if n.Kind != yamlio.ScalarNode {
		return
	}
	path := n.Value
	_, after, keyed := strings.Cut(path, "=")
	if keyed && !isRemote(path) {
		path = after
	}
	if k.checkLocal(n, path) {
		_, _ = k.readInput(k.join(path)) // kustomize reports the error, if the value is a path at all
	}
}
