package house

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"
)

// A package is compiled again if any of its dependencies has another version. One old
// golang.org/x/sys costs minutes in every first build. test/helm can't share them: Helm needs its own client-go.
func TestControlPlaneSharesCompiledPackages(t *testing.T) {
	files := textFiles(t)
	ours := requiredVersions(files["go.mod"])
	require.NotEmpty(t, ours)
	theirs := requiredVersions(files["test/controlplane/go.mod"])
	require.NotEmpty(t, theirs)
	for module, version := range theirs {
		if wanted, shared := ours[module]; shared {
			assert.Equal(t, wanted, version, "test/controlplane: %s has another version in go.mod", module)
		}
	}
}

// Another import would make `make test` compile all of Kubernetes.
func TestOnlyOneProgramImportsTheServers(t *testing.T) {
	files := textFiles(t)
	var importers []string
	for _, name := range namesOf(files, ".go") {
		if strings.Contains(files[name], "test/controlplane/internal/"+`linked"`) {
			importers = append(importers, name)
		}
	}
	assert.Equal(t, []string{"test/controlplane/cmd/controlplane/main.go"}, importers)
}

func requiredVersions(gomod string) map[string]string {
	versions := map[string]string{}
	for _, match := range regexp.MustCompile(`(?m)^\s+(\S+) (v\S+)`).FindAllStringSubmatch(gomod, -1) {
		versions[match[1]] = match[2]
	}
	return versions
}

func TestReleaseIsCompiledLikeMakeBuild(t *testing.T) {
	files := textFiles(t)
	var config struct {
		Builds []struct{ Flags, Ldflags []string }
	}
	require.NoError(t, yaml.Unmarshal([]byte(files[".goreleaser.yaml"]), &config))
	require.Len(t, config.Builds, 1)
	build := config.Builds[0]

	flags := strings.TrimSpace(strings.ReplaceAll(files["test/tools/goflags"], "'", ""))
	assert.Equal(t, flags, strings.Join(build.Flags, " "))
	linker, _, _ := strings.Cut(strings.Join(build.Ldflags, " "), "main.version=")
	assert.Contains(t, files["Makefile"], "LDFLAGS := "+linker+"main.version=")
}

// A programmer who types go test ./... must learn how to run the skipped tests.
func TestSkipsForMissingServersNameAMakeTarget(t *testing.T) {
	files := textFiles(t)
	skip := regexp.MustCompile(`\.Skip\("[^"]*(TAZUNA_|control plane|helm)[^"]*"`)
	found := 0
	for _, name := range namesOf(files, ".go") {
		for _, call := range skip.FindAllString(files[name], -1) {
			found++
			assert.Contains(t, call, "`make ", name)
		}
	}
	assert.NotZero(t, found)
}

// A renamed test would silently return to the stage that skips it.
func TestListedTestsExist(t *testing.T) {
	files := textFiles(t)
	for _, list := range []string{"test/tools/bulk-tests.txt", "test/tools/long-tests.txt", "test/tools/promise-tests.txt"} {
		names := regexp.MustCompile(`(?m)^Test\w+$`).FindAllString(files[list], -1)
		require.NotEmpty(t, names, list)
		for _, name := range names {
			isDefined := func(file string) bool { return strings.Contains(files[file], "func "+name+"(") }
			assert.True(t, slices.ContainsFunc(namesOf(files, "_test.go"), isDefined), "%s: %s doesn't exist", list, name)
		}
	}
}
