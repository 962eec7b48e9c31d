package e2e

import (
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// reader defines how the commands of a document are run.
type reader struct {
	// needs is a shell command. If it fails, the document is skipped.
	needs string
	// prepare is a shell script that creates what the document expects.
	prepare string
	// later is a shell script that goes on after the page, with the functions of laterSteps.
	later string
	// env has additional environment variables for all commands, as NAME=value.
	env []string
	// fill has pairs of a placeholder and its value.
	fill []string
	// skip has the prefixes of commands that can't be run in this test, with the reason.
	skip map[string]string
	// patience is how long to wait for the output in a console block.
	patience time.Duration
}

const (
	oneObject = `printf '%s\n' 'apiVersion: v1' 'kind: ConfigMap' 'metadata: {name: settings}' 'data: {mode: fast}' >`
	oneFile   = `printf '%s\n' 'spec:' '  manifests:' '  - {name: web, type: yaml, path: web}' >tazuna.yaml
mkdir web
` + oneObject + `web/settings.yaml
`
	applied = oneFile + "kubectl tazuna apply --yes\n"
)

// readers returns the documents that TestDocuments runs. The name "PAGE#Heading" stands for the rest of a page from
// that heading on, if its examples need another preparation.
func readers() map[string]reader {
	all := startReaders()
	maps.Copy(all, guideReaders())
	maps.Copy(all, referenceReaders())
	return all
}

// TestDocuments runs the examples in the documents, each document in an empty home directory. If a
// block has a file name, it writes the file. It runs commands in order and compares their output
// with the console block, see shows.
//
//nolint:tparallel // the documents share one record, so they run one after the other
func TestDocuments(t *testing.T) {
	t.Parallel()
	s := newSite(t).startOwn(t) // one document deletes the namespace tazuna
	readers := readers()
	for _, name := range keysOf(readers) {
		if testing.Short() && name != "README.md" {
			t.Run(name, func(t *testing.T) { t.Skip(slowReason) })
			continue
		}
		page, _, _ := strings.Cut(name, "#")
		document := readPart(t, readers, name)
		b := s.newSandbox(t, strings.ToLower(strings.TrimSuffix(filepath.Base(page), ".md")))
		t.Run(name, func(t *testing.T) {
			b.follow(t, readers[name], document)
		})
		// The next document uses manifests with the same names.
		b.run(t, b.env(), "kubectl", "delete", "configmap,secret,lease", "--all", "-n", "tazuna")
	}
}

// readPart returns the text for the reader of that name. It ends where another reader of the same page begins.
func readPart(t *testing.T, readers map[string]reader, name string) string {
	t.Helper()
	page, heading, hasHeading := strings.Cut(name, "#")
	text := readText(t, filepath.Join(repository(t), page))
	if hasHeading {
		text = textBelow(t, text, "## "+heading)
	}
	for other := range readers {
		if next, ok := strings.CutPrefix(other, page+"#"); ok {
			text, _, _ = strings.Cut(text, "\n## "+next+"\n")
		}
	}
	return text
}

// textBelow returns the rest of a page below a heading.
func textBelow(t *testing.T, page, heading string) string {
	t.Helper()
	_, rest, found := strings.Cut(page, "\n"+heading+"\n")
	require.True(t, found, "the page has no heading %q", heading)
	return rest
}

func keysOf(m map[string]reader) []string {
	var keys []string
	for key := range m {
		keys = append(keys, key)
	}
	slices.Sort(keys)
	return keys
}

// follow runs the examples of one document.
func (b *sandbox) follow(t *testing.T, r reader, document string) {
	t.Helper()
	b.more = append(b.more, r.env...)
	if r.needs != "" {
		if _, code := b.shell(t, r.needs); code != 0 {
			t.Skip("needs: " + r.needs)
		}
	}
	if r.prepare != "" {
		out, code := b.shell(t, r.prepare)
		require.Zero(t, code, out)
	}
	done := 0
	for _, block := range fence.FindAllStringSubmatch(document, -1) {
		kind, name, _ := strings.Cut(block[1], " ")
		switch {
		case name != "":
			writeExample(t, filepath.Join(b.home, filepath.FromSlash(name)), block[2])
		case kind == "yaml" && isObject(block[2]):
			b.validateObject(t, block[2])
		case kind == "console":
			for _, step := range strings.Split("\n"+block[2], "\n$ ")[1:] {
				command, want, _ := strings.Cut(step, "\n")
				b.runCommand(t, r, command, &want)
				done++
			}
		case kind == "sh":
			for _, command := range commandsOf(block[2]) {
				b.runCommand(t, r, command, nil)
				done++
			}
		}
	}
	assert.NotZero(t, done, "the test found no commands")
	if r.later != "" {
		out, code := b.shell(t, laterSteps+r.later)
		require.Zero(t, code, out)
	}
}

var inNamespace = regexp.MustCompile(`namespace: ([a-z-]+)`)

// isObject reports whether an example is a complete object for the cluster.
func isObject(text string) bool {
	version, ok := strings.CutPrefix(text, "apiVersion: ")
	return ok && !strings.HasPrefix(version, "kapp.k14s.io/") && !strings.HasPrefix(version, "tazuna.pepabo.com/")
}

// validateObject checks with the API server that an object in a document is valid.
func (b *sandbox) validateObject(t *testing.T, object string) {
	t.Helper()
	b.file(t, "example.yaml", object)
	script := "kubectl create --dry-run=server --validate=strict -f example.yaml"
	if namespace := inNamespace.FindStringSubmatch(object); namespace != nil {
		script = "kubectl get namespace " + namespace[1] + " || kubectl create namespace " + namespace[1] + "\n" + script
	}
	out, code := b.shell(t, script)
	require.Zero(t, code, "%s\n%s", object, out)
}

// runCommand runs one command of a document, unless it can't be run in this test.
func (b *sandbox) runCommand(t *testing.T, r reader, command string, want *string) {
	t.Helper()
	for beginning, reason := range r.skip {
		if strings.HasPrefix(command, beginning) {
			t.Logf("not run (%s): %s", reason, command)
			return
		}
	}
	command = withYes(strings.NewReplacer(r.fill...).Replace(command))
	out, code := b.shell(t, command)
	for begun := time.Now(); want != nil && time.Since(begun) < r.patience && !shows(out, *want); {
		time.Sleep(waitPause)
		out, code = b.shell(t, command)
	}
	allowed := []int{0}
	if compares.MatchString(command) && !strings.Contains(command, "--exit-code=false") {
		allowed = append(allowed, 1) // exit code 1 reports differences
	}
	require.Contains(t, allowed, code, "%s\n%s", command, out)
	if want != nil {
		assert.True(t, shows(out, *want), "%s\nthe document has:\n%s\nthe output is:\n%s", command, *want, out)
	}
}

var (
	// asks matches commands of the plugin that ask for confirmation.
	asks     = regexp.MustCompile(`^((?:\w+=\w+ )?kubectl tazuna (?:apply|rollback|destroy|state (?:adopt|forget|rebuild|sync))\b[^#|]*)`)
	compares = regexp.MustCompile(`^kubectl tazuna diff\b`)
)

// withYes adds --yes to a command that asks for confirmation.
func withYes(command string) string {
	if strings.Contains(command, "--yes") {
		return command
	}
	return asks.ReplaceAllStringFunc(command, func(s string) string { return strings.TrimRight(s, " ") + " --yes " })
}

// commandsOf splits a block into commands. A line that ends in | or \ continues.
func commandsOf(block string) []string {
	var out []string
	open := false
	for _, line := range strings.Split(strings.TrimRight(block, "\n"), "\n") {
		if open {
			out[len(out)-1] += "\n" + line
		} else if line != "" && !strings.HasPrefix(line, "#") {
			out = append(out, line)
		}
		open = strings.HasSuffix(line, "|") || strings.HasSuffix(line, `\`)
	}
	return out
}

// shell runs a script in the home directory with the plugin on its PATH. It returns the output and
// the exit code.
func (b *sandbox) shell(t *testing.T, script string) (string, int) {
	t.Helper()
	shell := exec.CommandContext(t.Context(), "sh", "-euc", script)
	shell.Dir = b.home
	shell.Env = append(os.Environ(), b.env()...)
	shell.Env = append(shell.Env, "NAMESPACE="+b.namespace, "SOURCES="+repository(t), "PATH="+b.bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	out, err := shell.CombinedOutput()
	code, err := exitCode(err)
	require.NoError(t, err)
	return hookProgress.ReplaceAllString(string(out), ""), code
}

// hookProgress matches the lines that a hook prints twice on a slow machine.
var hookProgress = regexp.MustCompile(`(?m)^\d\d:\d\d:\d\d   hooks/.*\n`)

func TestCommandsAreSplitAndConfirmed(t *testing.T) {
	assert.Equal(t, []string{"a # x", "b |\n  c", "d \\\n  e"}, commandsOf("a # x\n\n# no\nb |\n  c\nd \\\n  e\n"))
	assert.Equal(t, "kubectl tazuna apply -k x --yes ", withYes("kubectl tazuna apply -k x"))
	assert.Equal(t, "kubectl tazuna apply --yes # why", withYes("kubectl tazuna apply # why"))
	assert.Equal(t, "kubectl tazuna diff", withYes("kubectl tazuna diff"))
}

// TestEveryDocumentedCommandIsTested fails if no test runs the commands of a document.
func TestEveryDocumentedCommandIsTested(t *testing.T) {
	elsewhere := map[string]string{
		"docs/reference/scripting.md":   "TestRecipesOfCI",
		"docs/packages/write.md":        "TestPackagesDocument",
		"docs/packages/run.md":          "TestPackagesTroubleshooting",
		"docs/packages/debug.md":        "TestPackagesTroubleshooting",
		"docs/guides/pipelines.md":      "TestPullRequestGuide",
		"docs/guides/images.md":         "TestPullRequestGuide",
		"docs/reference/performance.md": "make bench",
	}
	root := os.DirFS(repository(t))
	var files []string
	for _, dir := range []string{"docs", "docs/guides", "docs/reference", "docs/packages"} {
		pages, err := fs.Glob(root, dir+"/*.md")
		require.NoError(t, err)
		require.NotEmpty(t, pages)
		files = append(files, pages...)
	}
	read := readers()
	for _, name := range files {
		document, err := fs.ReadFile(root, name)
		require.NoError(t, err)
		if _, ok := read[name]; ok || elsewhere[name] != "" {
			continue
		}
		for _, block := range fence.FindAllStringSubmatch(string(document), -1) {
			assert.NotContains(t, []string{"sh", "console"}, block[1], "%s: no test runs\n%s", name, block[2])
		}
	}
}
