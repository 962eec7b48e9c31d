package e2e

import (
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
	// until is the heading at which the test stops. Another test runs the rest of the document.
	until string
	// prepare is a shell script that creates what the document expects.
	prepare string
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
	// kappApp creates the same objects as `kapp deploy -a web`.
	kappApp = `kubectl create configmap web --from-literal='spec={"labelKey":"kapp.k14s.io/app","labelValue":"17"}'
kubectl label configmap web kapp.k14s.io/is-app=
kubectl create --field-manager=kapp configmap settings --from-literal=mode=fast
kubectl label --field-manager=kapp configmap settings kapp.k14s.io/app=17 kapp.k14s.io/association=v1.1
kubectl annotate --field-manager=kapp configmap settings "kapp.k14s.io/identity=v1;$NAMESPACE//ConfigMap/settings;v1"
`
)

// failedRelease applies two good commits and a bad one.
const failedRelease = `git init -q .
printf '%s\n' 'spec:' '  manifests:' '  - {name: shop, type: yaml, path: web.yaml}' >tazuna.yaml
release() {
	printf '%s\n' 'apiVersion: apps/v1' 'kind: Deployment' 'metadata: {name: web}' 'spec:' '  replicas: 1' '  selector: {matchLabels: {app: web}}' \
		"  template: {metadata: {labels: {app: web}, annotations: {$2}}, spec: {containers: [{name: web, image: 'web:$1'}]}}" >web.yaml
	git add tazuna.yaml web.yaml
	git -c user.name=dev -c user.email=dev@example.com commit -qm "release $1"
	kubectl tazuna apply --yes --wait-timeout "$3"
}
release 1 "" 5m
release 2 "" 5m
! release 3 "standin.tazuna.dev/fail: '2'" 1s
`

// installPackageCRDs runs the controller until its CRDs are served.
const installPackageCRDs = `dir=$(mktemp -d)
kubectl tazuna packages controller --socket "$dir/s" --packages-dir "$dir" --metrics-bind-address= >"$dir/log" 2>&1 &
controller=$!
tries=0
until kubectl wait --for=condition=Established crd/applications.deckhouse.io crd/modules.deckhouse.io crd/packagerepositories.deckhouse.io crd/packagerepositoryoperations.deckhouse.io; do
	tries=$((tries + 1))
	[ $tries -lt 120 ] || { cat "$dir/log"; exit 1; }
	sleep 0.5
done
kill -INT $controller
wait $controller
rm -rf "$dir"
`

// readers returns the documents whose commands need a cluster. ci.md and packages.md have their own
// tests.
func readers() map[string]reader {
	return map[string]reader{
		"docs/quick-start.md": {},
		"README.md": {
			prepare: `kubectl config rename-context "$(kubectl config current-context)" prod-1
mkdir -p platform overlays/prod manifests
` + oneObject + `platform/a.yaml
sed s/settings/more/ platform/a.yaml >overlays/prod/b.yaml
sed s/settings/plain/ platform/a.yaml >manifests/c.yaml
echo 'resources: [b.yaml]' >overlays/prod/kustomization.yaml
`,
			skip: map[string]string{
				"make": "make targets are tested separately", "cp bin/": "writes outside the sandbox", "kubectl tazuna completion kubectl --install": "see completion.txtar",
			},
		},
		"docs/install.md": {
			skip: map[string]string{
				"kubectl krew": "see release-check", "make build": "the binary under test is already built", "cp bin/": "writes outside the sandbox",
				"curl ": "there is no release yet", "sha256sum ": "there is no release yet", "tar ": "there is no release yet",
				"kubectl-tazuna completion bash >": "writes outside the sandbox", "kubectl tazuna completion kubectl --install": "see completion.txtar and release-check",
				"source ": "needs an interactive shell",
			},
		},
		"docs/coming-from.md": {
			prepare: kappApp + oneObject + "old.yaml\nkubectl label --local -f old.yaml app=legacy -o yaml | sed s/settings/old/ | kubectl apply -f -\n",
			fill: []string{
				"web        # or: helm RELEASE, applyset ID", "web",
				"label KIND NAME", "label configmap settings",
				"delete namespace tazuna", "delete namespace tazuna; kubectl create namespace tazuna",
			},
		},
		"docs/state.md": {
			prepare: kappApp + oneObject + "old.yaml\nkubectl label --local -f old.yaml app=web -o yaml | sed s/settings/old/ | kubectl apply -f -\n",
			fill:    []string{"APP", "web"},
			skip: map[string]string{
				"kubectl tazuna state adopt web --from helm": "see state-adopt.txtar", "kubectl tazuna state adopt web --from applyset": "see state-adopt.txtar",
			},
		},
		"docs/troubleshooting.md": {until: applicationsHeading, prepare: applied, fill: []string{"KIND/NAME", "configmap/settings"}},
		"docs/environments.md": {
			prepare: `current=$(kubectl config current-context)
for name in staging-1 prod-1; do
	kubectl config set-context $name --cluster "$(kubectl config view -o "jsonpath={.contexts[?(@.name=='$current')].context.cluster}")" \
		--user "$(kubectl config view -o "jsonpath={.contexts[?(@.name=='$current')].context.user}")"
done
kubectl create namespace shop-staging
kubectl create namespace shop-prod
`,
		},
		"docs/incidents.md": {prepare: failedRelease, fill: []string{"git revert", "git -c user.name=dev -c user.email=dev@example.com revert"}},
		"docs/rules.md":     {prepare: applied},
		"docs/packages-controller.md": {
			prepare: installPackageCRDs,
			skip: map[string]string{
				"kubectl tazuna packages controller": "runs until it is stopped: see packages-controller.txtar",
				"kubectl tazuna packages install":    "there is no image: see packages-install.txtar", "kubectl tazuna packages uninstall": "see packages-install.txtar",
			},
		},
	}
}

// TestDocuments runs the examples in the documents, each document in an empty home directory. If a
// block has a file name, it writes the file. It runs commands in order and compares their output
// with the console block. In an output, "..." matches any text.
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
		document, err := os.ReadFile(filepath.Join(repository(t), name))
		require.NoError(t, err)
		b := s.newSandbox(t, strings.ToLower(strings.TrimSuffix(filepath.Base(name), ".md")))
		t.Run(name, func(t *testing.T) {
			b.follow(t, readers[name], string(document))
		})
		// The next document uses manifests with the same names.
		b.run(t, b.env(), "kubectl", "delete", "configmap,secret,lease", "--all", "-n", "tazuna")
	}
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
	if r.prepare != "" {
		out, code := b.shell(t, r.prepare)
		require.Zero(t, code, out)
	}
	if r.until != "" {
		document, _, _ = strings.Cut(document, r.until)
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
	if compares.MatchString(command) {
		allowed = append(allowed, 1) // exit code 1 reports differences
	}
	require.Contains(t, allowed, code, "%s\n%s", command, out)
	if want != nil {
		assert.Regexp(t, "(?s)^"+pattern(*want)+"\n*$", out, command)
	}
}

// shows reports whether an output matches the document.
func shows(out, want string) bool {
	return regexp.MustCompile("(?s)^" + pattern(want) + "\n*$").MatchString(out)
}

var (
	// asks matches commands of the plugin that ask for confirmation.
	asks     = regexp.MustCompile(`^(kubectl tazuna (?:apply|rollback|destroy|state (?:adopt|forget|rebuild|sync))\b[^#|]*)`)
	compares = regexp.MustCompile(`^kubectl tazuna (diff|plan)\b`)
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

// pattern returns a regular expression for an output with "...".
func pattern(want string) string {
	parts := strings.Split(strings.TrimRight(want, "\n"), "...")
	for i := range parts {
		parts[i] = regexp.QuoteMeta(parts[i])
	}
	return strings.Join(parts, ".*")
}

// shell runs a script in the home directory with the plugin on its PATH. It returns the output and
// the exit code.
func (b *sandbox) shell(t *testing.T, script string) (string, int) {
	t.Helper()
	shell := exec.CommandContext(t.Context(), "sh", "-euc", script)
	shell.Dir = b.home
	shell.Env = append(os.Environ(), append(b.env(), "NAMESPACE="+b.namespace, "PATH="+b.bin+string(os.PathListSeparator)+os.Getenv("PATH"))...)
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
		"docs/ci.md": "TestRecipesOfCI", "docs/packages.md": "TestPackagesDocument",
		"docs/packages-objects.md": "packages-release.txtar, which runs Helm",
		"docs/pull-requests.md":    "TestPullRequestGuide",
		"docs/performance.md":      "make bench",
	}
	files, err := filepath.Glob(filepath.Join(repository(t), "docs", "*.md"))
	require.NoError(t, err)
	require.NotEmpty(t, files)
	read := readers()
	for _, file := range files {
		document, err := os.ReadFile(file)
		require.NoError(t, err)
		name := "docs/" + filepath.Base(file)
		if _, ok := read[name]; ok || elsewhere[name] != "" {
			continue
		}
		for _, block := range fence.FindAllStringSubmatch(string(document), -1) {
			assert.NotContains(t, []string{"sh", "console"}, block[1], "%s: no test runs\n%s", name, block[2])
		}
	}
}
