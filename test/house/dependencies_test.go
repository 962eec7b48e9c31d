package house

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var requirement = regexp.MustCompile(`(?m)^\s+(\S+) v\S+`)

// TestDependenciesAreExplained compares docs/contributing/dependencies.md with the imports of
// this module. Every imported module must be explained, and no other.
func TestDependenciesAreExplained(t *testing.T) {
	gomod, err := os.ReadFile(filepath.Join(root, "go.mod"))
	require.NoError(t, err)
	document, err := os.ReadFile(filepath.Join(root, "docs", "contributing", "dependencies.md"))
	require.NoError(t, err)
	// The rules at the end of the document use other modules as examples.
	explained, _, found := strings.Cut(string(document), "\nRules:")
	require.True(t, found)

	var modules []string
	for _, match := range requirement.FindAllStringSubmatch(string(gomod), -1) {
		modules = append(modules, match[1])
	}
	imported := map[string]bool{}
	for _, p := range goPackages(t) {
		for _, path := range slices.Concat(p.Imports, p.TestImports, p.XTestImports) {
			imported[moduleOf(modules, path)] = true
		}
	}
	words := regexp.MustCompile(`[^\s,|()]+`).FindAllString(explained, -1)
	for _, module := range modules {
		assert.Equal(t, imported[module], slices.Contains(words, module),
			"%s: imported / explained in docs/contributing/dependencies.md", module)
	}
}

func TestTranslationsOfKubectlAreNotLinked(t *testing.T) {
	list := exec.CommandContext(t.Context(), "go", "list", "-deps", "./cmd/kubectl-tazuna")
	list.Dir = root
	out, err := list.Output()
	require.NoError(t, err)
	linked := strings.Fields(string(out))
	require.Contains(t, linked, "k8s.io/kubectl/pkg/kuberc")
	assert.NotContains(t, linked, "k8s.io/kubectl/pkg/util/i18n")
}

// moduleOf returns the required module of a package. It is empty for the packages of this module
// and the standard library.
func moduleOf(modules []string, path string) string {
	longest := ""
	for _, module := range modules {
		if within(path, module) && len(module) > len(longest) {
			longest = module
		}
	}
	return longest
}
