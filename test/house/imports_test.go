package house

import (
	"encoding/json"
	"io"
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

const module = "github.com/kubectl-tazuna/kubectl-tazuna/"

// layers has the folders of the program, the highest first. A package only imports its own folder and those below it.
var layers = []string{
	"cmd",
	"plugin/command",
	"printers",
	"plugin/action",
	"plugin/packages",
	"plugin/engine",
	"plugin/source",
	"plugin/state",
	"plugin/kube",
	"plugin/mask",
	"plugin/object",
	"plugin/text",
}

// bans lists the imports that the layers allow, but the design doesn't. As in go list, /... includes the packages below.
var bans = []struct {
	from   []string
	to     []string
	reason string
}{
	{
		from:   []string{"printers/..."},
		to:     []string{"plugin/kube/cluster/...", "plugin/action/...", "plugin/source/...", "plugin/engine/apply", "plugin/engine/plan/planner"},
		reason: "printers use no client and compute no fact, so a golden file shows all that they do",
	},
	{
		from:   []string{"plugin/engine/..."},
		to:     []string{"plugin/source/..."},
		reason: "the engine gets objects and not files, so rollbacks and applications can use it too",
	},
	{
		from:   []string{"plugin/source/..."},
		to:     []string{"plugin/state/...", "plugin/kube/cluster/..."},
		reason: "build and diff --against work without a cluster",
	},
	{
		from:   []string{"plugin/engine/plan/...", "plugin/engine/diagnose/...", "plugin/action/inspect/..."},
		to:     []string{"plugin/engine/apply"},
		reason: "diff and status write nothing",
	},
	{
		from:   []string{"plugin/engine/apply"},
		to:     []string{"plugin/engine/plan/planner"},
		reason: "the executor writes the plan that the user has seen, and decides no change itself",
	},
	{
		from:   []string{"plugin/engine/wait/..."},
		to:     []string{"plugin/state/...", "plugin/engine/plan/order", "plugin/engine/apply"},
		reason: "waiting knows no record and no order, so hooks and applications wait in the same way",
	},
	{
		from:   []string{"plugin/engine/wait", "plugin/kube/readiness", "plugin/kube/rules/...", "plugin/action/targeting"},
		to:     []string{"plugin/kube/cluster/..."},
		reason: "these packages only decide, so a table test can show each of their rules",
	},
	{
		from:   []string{"plugin/packages/author/..."},
		to:     []string{"plugin/kube/cluster/..."},
		reason: "authors lint and try a package without a cluster",
	},
	{
		from: []string{
			"plugin/packages/author/...", "plugin/packages/bundle/...", "plugin/packages/hook/...",
			"plugin/packages/render/...", "plugin/packages/release/...", "plugin/packages/report/...",
		},
		to:     []string{"plugin/packages/controller/..."},
		reason: "the commands for authors share these packages with the controller, and must work without it",
	},
}

// goPackage has the output of `go list -json` for one package.
type goPackage struct {
	ImportPath                         string
	Imports, TestImports, XTestImports []string
}

func TestPackagesOnlyImportLowerLayers(t *testing.T) {
	for name, imports := range listProgramImports(t) {
		layer := findLayer(name)
		if !assert.GreaterOrEqual(t, layer, 0, "%s is in none of the layers", name) {
			continue
		}
		for _, imported := range imports {
			assert.GreaterOrEqual(t, findLayer(imported), layer, "%s imports %s, which isn't below it", name, imported)
		}
	}
}

func TestNoPackageHasABannedImport(t *testing.T) {
	all := listProgramImports(t)
	for _, ban := range bans {
		banned := matchPackages(t, all, ban.to)
		for _, name := range matchPackages(t, all, ban.from) {
			for _, imported := range all[name] {
				assert.False(t, slices.Contains(banned, imported), "%s must not import %s: %s", name, imported, ban.reason)
			}
		}
	}
}

// findLayer returns an index of layers, or -1.
func findLayer(name string) int {
	return slices.IndexFunc(layers, func(folder string) bool { return within(name, folder) })
}

// matchPackages fails the test if a pattern matches nothing, so that a moved package doesn't lose its bans.
func matchPackages(t *testing.T, all map[string][]string, patterns []string) (names []string) {
	t.Helper()
	for _, pattern := range patterns {
		folder, hasChildren := strings.CutSuffix(pattern, "/...")
		before := len(names)
		for name := range all {
			if name == folder || (hasChildren && within(name, folder)) {
				names = append(names, name)
			}
		}
		assert.Greater(t, len(names), before, "no package matches %s", pattern)
	}
	return names
}

// listProgramImports returns the packages of this module that each package of the program imports.
func listProgramImports(t *testing.T) map[string][]string {
	t.Helper()
	all := map[string][]string{}
	for _, p := range goPackages(t) {
		name := strings.TrimPrefix(p.ImportPath, module)
		if within(name, "test") || len(p.Imports) == 0 { // a folder that only groups packages has no imports
			continue
		}
		all[name] = nil
		for _, imported := range p.Imports {
			if other, isOurs := strings.CutPrefix(imported, module); isOurs {
				all[name] = append(all[name], other)
			}
		}
	}
	return all
}

// within reports whether a package is a folder, or below it.
func within(name, folder string) bool {
	return name == folder || strings.HasPrefix(name, folder+"/")
}

func goPackages(t *testing.T) []goPackage {
	t.Helper()
	list := exec.CommandContext(t.Context(), "go", "list", "-json=ImportPath,Imports,TestImports,XTestImports", "./...")
	list.Dir = root
	out, err := list.Output()
	require.NoError(t, err, "go list")
	var packages []goPackage
	for decoder := json.NewDecoder(strings.NewReader(string(out))); ; {
		var p goPackage
		err := decoder.Decode(&p)
		if err == io.EOF {
			break
		}
		require.NoError(t, err)
		packages = append(packages, p)
	}
	require.NotEmpty(t, packages)
	return packages
}

// writesYAML lists the only files outside plugin/object/yamlio that import a YAML library. Each needs the
// layout of another program, and none reads the input of a user for its values.
var writesYAML = []string{
	"plugin/source/builder/helmfile/template.go", // toYaml, as in helmfile
	"plugin/source/builder/kustomize_output.go",  // the nodes of kustomize
	"plugin/source/builder/override/image.go",    // the nodes of kustomize
	"plugin/packages/author/pack/version.go",     // sets one key and keeps all comments
	"plugin/packages/controller/debug/server.go", // answers as Deckhouse does
	"plugin/packages/install/print.go",           // as kubectl prints objects
	"plugin/kube/rules/encode.go",                // each path on one line
}

func TestOnlyYamlioParsesYAML(t *testing.T) {
	library := regexp.MustCompile(`(?m)^(import|\t)[\w ]*"[\w.-]+\.\w+/([\w./-]*/)?(go-)?yaml([./]v\d)?"$`)
	var importers []string
	for name, text := range textFiles(t) {
		isProduct := within(name, "plugin") || within(name, "printers") || within(name, "cmd")
		isSource := strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go")
		if isProduct && isSource && !within(name, "plugin/object/yamlio") && library.MatchString(text) {
			importers = append(importers, name)
		}
	}
	assert.ElementsMatch(t, writesYAML, importers, "read files with plugin/object/yamlio")
}

// The method that opens a log belongs to the client, which most packages import. So the rule is about its name.
func TestPodsAndLogsHaveOneReader(t *testing.T) {
	for pattern, allowed := range map[string][]string{
		`\.OpenLog\b|\.GetLogs\(|(newRequest|JoinPath|SubResource)\(.*"log"`: {"plugin/kube/cluster/logs.go", "plugin/kube/cluster/podlog/lines.go"},
		`Resource(: |\()"pods"|\.(List|Collect)\(.*pods\.Mapping`:            {"plugin/kube/cluster/logs.go"},
	} {
		var found []string
		use := regexp.MustCompile(pattern)
		for name, text := range textFiles(t) {
			if within(name, "plugin") && strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") && use.MatchString(text) {
				found = append(found, name)
			}
		}
		assert.ElementsMatch(t, allowed, found, "read Pods with plugin/kube/cluster/pods, and logs with plugin/kube/cluster/podlog")
	}
}

// Package run has a host.Host for its clock and its cluster, but returns its messages as facts.
func TestRunPrintsNothing(t *testing.T) {
	files, err := filepath.Glob("../../plugin/action/run/*.go")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		require.Empty(t, string(regexp.MustCompile(`\b(h|host)\.(Say|Note|Warn|Quote|Notify|Out)\b`).Find(text)), file)
	}
}

func TestRunPassesItsMaskerOn(t *testing.T) {
	shortcut := regexp.MustCompile(`\bmask\.Scrub(Error|Answer)?\(`)
	constructor := regexp.MustCompile(`\bmask\.(New\(|Masker\{)`)
	var found []string
	for name, text := range textFiles(t) {
		makesMasker := constructor.MatchString(text) || within(name, "plugin/packages") && shortcut.MatchString(text)
		if strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") && makesMasker {
			found = append(found, name)
		}
	}
	assert.Equal(t, []string{"plugin/command/cli/env.go"}, found, "use Host.Masker or Plan.Masker")
}
