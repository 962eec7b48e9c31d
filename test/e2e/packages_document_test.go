package e2e

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// fence matches a code block in a document, with its info string and its text.
var fence = regexp.MustCompile("(?ms)^```([^\n]*)\n(.*?)^```$")

// TestPackagesDocument runs the examples in docs/packages/write.md. If a block has a file name, it writes
// the file. It runs the commands in console blocks and compares their output. In an output, "..."
// matches any text.
func TestPackagesDocument(t *testing.T) {
	s := newSlowSite(t)
	document, err := os.ReadFile("../../docs/packages/write.md")
	require.NoError(t, err)
	dir, commands := t.TempDir(), 0
	t.Chdir(dir)
	for _, block := range fence.FindAllStringSubmatch(string(document), -1) {
		kind, name, _ := strings.Cut(block[1], " ")
		switch {
		case name != "":
			writeExample(t, filepath.Join(dir, filepath.FromSlash(name)), block[2])
		case kind == "console":
			for _, step := range strings.Split("\n"+block[2], "\n$ ")[1:] {
				command, want, _ := strings.Cut(step, "\n")
				commands++
				checkExample(t, s, command, want)
			}
		}
	}
	assert.Greater(t, commands, 8, "the test found too few commands")
}

func writeExample(t *testing.T, path, text string) {
	t.Helper()
	mode := os.FileMode(0o644)
	if strings.HasPrefix(text, "#!") {
		mode = 0o755
	}
	require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
	require.NoError(t, os.WriteFile(path, []byte(text), mode))
}

// checkExample runs a command and compares its output. Errors are included if the document shows
// one.
func checkExample(t *testing.T, s site, command, want string) {
	t.Helper()
	args, isPlugin := strings.CutPrefix(command, "kubectl tazuna ")
	require.True(t, isPlugin, "%s: this test runs only commands of the plugin", command)
	home := t.TempDir()
	got := s.run(t, []string{"KUBECONFIG=/dev/null", "HOME=" + home, "XDG_CACHE_HOME="}, "kubectl-tazuna", strings.Fields(args)...)
	text := got.stdout
	if strings.HasPrefix(want, "error: ") {
		text = got.stderr[max(0, strings.Index(got.stderr, "error: ")):]
	}
	parts := strings.Split(strings.TrimRight(want, "\n"), "...")
	for i := range parts {
		parts[i] = regexp.QuoteMeta(parts[i])
	}
	assert.Regexp(t, "(?s)^"+strings.Join(parts, ".*")+"\n*$", text, "%s\n%s", command, got.stderr)
}

// applicationsHeading starts the part of docs/reference/troubleshooting.md that needs a packages controller.
const applicationsHeading = "\n## An application isn't ready\n"

// TestPackagesTroubleshooting runs the examples for applications in docs/reference/troubleshooting.md while a
// controller runs. The node simulates Pods that can't start. If an output appears with a
// delay, the test waits for it.
func TestPackagesTroubleshooting(t *testing.T) {
	t.Parallel()
	s := newSlowSite(t).startOwn(t)
	const name = "docs/reference/troubleshooting.md"
	text, err := os.ReadFile(filepath.Join(repository(t), name))
	require.NoError(t, err)
	_, examples, found := strings.Cut(string(text), applicationsHeading)
	require.True(t, found, "%s has no section for applications", name)
	document := strings.ReplaceAll(examples,
		"metadata: {labels: {app: d8a-{{ .Application.Instance.Name }}-migrate}}",
		"metadata: {labels: {app: d8a-{{ .Application.Instance.Name }}-migrate}, annotations: {standin.tazuna.dev/waiting: CreateContainerConfigError}}")
	require.NotEqual(t, examples, document)
	w := newPackagesMasking(t, s, 1) // provides a controller
	w.more = []string{"XDG_RUNTIME_DIR=" + filepath.Dir(w.socket)}
	w.socket = ""
	defer w.controller(t)()
	w.follow(t, reader{patience: patienceOfPackages}, document)
}
