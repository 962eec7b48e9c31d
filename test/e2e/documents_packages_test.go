package e2e

import (
	"io"
	"log"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/rogpeppe/go-internal/txtar"
	"github.com/stretchr/testify/require"
)

// exampleRegistry is the registry in the pages about packages.
const exampleRegistry = "registry.example.com"

// startPlainRegistry starts a registry without TLS and credentials, and returns its host.
func startPlainRegistry(t *testing.T) string {
	t.Helper()
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	t.Cleanup(server.Close)
	return strings.TrimPrefix(server.URL, "http://")
}

// readPackagesPage returns a page of docs/packages, with pairs of old and new text replaced.
func readPackagesPage(t *testing.T, name string, replacements ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(repository(t), "docs", "packages", name))
	require.NoError(t, err)
	return strings.NewReplacer(replacements...).Replace(string(text))
}

// TestPackagesDocument follows docs/packages/write.md without a cluster. Then it lints the package
// with the package.yaml of docs/packages/format.md.
func TestPackagesDocument(t *testing.T) {
	t.Parallel()
	b := newSlowSite(t).newSandbox(t, "write")
	page := readPackagesPage(t, "write.md", exampleRegistry, startPlainRegistry(t))
	b.follow(t, reader{
		env: []string{"KUBECONFIG=" + os.DevNull},
		prepare: `mkdir -p charts/redis/templates
echo '{apiVersion: v2, name: redis, version: 1.0.0}' >charts/redis/Chart.yaml
` + oneObject + "charts/redis/templates/settings.yaml",
		fill: []string{
			"packages push", "packages push --registry-plain-http",
			"wrong.yaml", "wrong.yaml" + exitsWithOne,
			"lint shop --strict", "lint shop --strict", // takes precedence over the next pair
			"lint shop", "lint shop" + exitsWithOne,
		},
		skip: map[string]string{"kubectl tazuna packages dev": "runs until it is stopped: see packages-every-command.txtar"},
	}, page)
	b.follow(t, reader{}, readPackagesPage(t, "format.md")+"```sh\nkubectl tazuna packages lint shop --strict\n```\n")
}

// These make a shell command succeed only if it has that exit code.
const (
	exitsWithOne   = " && exit 9 || test $? = 1"
	exitsWithThree = " && exit 9 || test $? = 3"
)

// TestPackagesTroubleshooting follows docs/packages/run.md and debug.md while a controller runs.
func TestPackagesTroubleshooting(t *testing.T) {
	t.Parallel()
	w := newPackagesMasking(t, newSlowSite(t).startOwn(t), 1) // provides a controller
	host := startPlainRegistry(t)
	w.more = []string{"XDG_RUNTIME_DIR=" + filepath.Dir(w.socket), "REPOSITORY=" + host + "/packages"}
	w.socket = ""
	defer w.controller(t)()

	// The applications of debug.md reach their states while run.md is followed.
	examples, err := txtar.ParseFile(filepath.Join(repository(t), "test", "e2e", "testdata", "packages-pages.txtar"))
	require.NoError(t, err)
	for _, file := range examples.Files {
		writeExample(t, filepath.Join(w.home, filepath.FromSlash(file.Name)), string(file.Data))
	}
	w.follow(t, reader{
		prepare: string(examples.Comment), patience: patienceOfPackages,
		fill: []string{
			"kubectl tazuna packages install", "kubectl tazuna packages install --dry-run=client -o yaml",
			"kubectl tazuna packages scan", "./publish-update && kubectl tazuna packages scan",
			"--version v1.1.0", "--version v1.1.0" + exitsWithOne,
			"applicationpackageversions -o name", "applicationpackageversions -o name | grep /main-",
		},
		skip: map[string]string{
			"kubectl tazuna packages controller": "this test runs it",
			"kubectl tazuna packages uninstall":  "see packages-install.txtar",
		},
	}, readPackagesPage(t, "run.md", "repo: "+exampleRegistry, "scheme: HTTP\n    repo: "+host))
	failingReplay := []string{"--bundle ./chat 2>&1", "--bundle packages/chat 2>&1", "--bundle ./chat", "--bundle packages/chat" + exitsWithOne}
	w.follow(t, reader{prepare: "./delete-files", patience: patienceOfPackages, fill: failingReplay}, readPackagesPage(t, "debug.md"))
}

func TestAScriptRunsTheRecipeForAPassword(t *testing.T) {
	page, err := os.ReadFile("../../docs/packages/write.md")
	require.NoError(t, err)
	script, err := os.ReadFile("testdata/script/packages-runtime/packages-keep-passwords.txtar")
	require.NoError(t, err)
	_, recipe, _ := strings.Cut(string(script), "-- shop/templates/recipe.yaml --\n")
	recipe, _, _ = strings.Cut(recipe, "\n-- ")
	require.Contains(t, recipe, "randAlphaNum")
	require.Contains(t, string(page), recipe)
}
