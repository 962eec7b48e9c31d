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

// mayImport defines for every package which packages of this module its code may import. A line
// also applies to the packages below it. A new package needs a line here, so its author must decide
// on which layer it is.
var mayImport = map[string][]string{
	// Values without access to a cluster.
	"plugin/object":           {},
	"plugin/slice":            {},
	"plugin/mask":             {"plugin/object"},
	"plugin/object/kinds":     {"plugin/object/fields"},
	"plugin/object/placement": {},
	"plugin/object/links":     {"plugin/object/fields"},
	"plugin/rules/expression": {},
	"plugin/readiness":        {"plugin/object/fields"},
	"plugin/host/trace":       {},
	"plugin/text/yamlio":      {},
	"plugin/text/errorline":   {},
	"plugin/text/linediff":    {},
	"plugin/text/wording":     {},
	"plugin/text/manual":      {},
	"plugin/text/shell":       {},
	"plugin/object/openapi":   {},
	"plugin/git":              {},
	"plugin/input/repository": {},
	// Access to the cluster, and the records in it.
	"plugin/cluster":             {"plugin/object", "plugin/mask"},
	"plugin/cluster/pods":        {"plugin/cluster", "plugin/object/fields", "plugin/readiness"},
	"plugin/cluster/podlog":      {"plugin/cluster", "plugin/mask", "plugin/cluster/pods"},
	"plugin/inspect/owned":       {"plugin/cluster", "plugin/cluster/pods", "plugin/readiness", "plugin/rules"},
	"plugin/inspect/cause":       {"plugin/inspect/owned", "plugin/text/errorline", "plugin/object/fields", "plugin/cluster/pods", "plugin/cluster/podlog", "plugin/mask", "plugin/cluster", "plugin/readiness"},
	"plugin/inspect/difference":  {"plugin/inspect/cause", "plugin/inspect/facts", "plugin/cluster/pods", "plugin/mask", "plugin/object/fields", "plugin/plan/compare", "plugin/readiness", "plugin/rules", "plugin/state", "plugin/state/history"},
	"plugin/inspect/warnings":    {"plugin/inspect/owned", "plugin/plan", "plugin/plan/view", "plugin/cluster", "plugin/cluster/pods", "plugin/inspect/cause", "plugin/object/fields", "plugin/readiness"},
	"plugin/state":               {"plugin/readiness", "plugin/object", "plugin/mask", "plugin/cluster"},
	"plugin/state/history":       {"plugin/readiness", "plugin/mask", "plugin/cluster", "plugin/state"},
	"plugin/state/secrethistory": {"plugin/mask", "plugin/cluster", "plugin/state", "plugin/state/history"},
	// Helm's conventions, and its releases in a cluster.
	"plugin/helm":         {"plugin/object", "plugin/text/yamlio"},
	"plugin/helm/patch":   {"plugin/object"},
	"plugin/helm/storage": {"plugin/mask", "plugin/helm", "plugin/object", "plugin/cluster"},
	// Fields of an object and the user's rules for them. They use schemas, but send no requests.
	"plugin/object/fields": {"plugin/object"},
	"plugin/rules":         {"plugin/object", "plugin/mask", "plugin/cluster", "plugin/object/fields", "plugin/rules/expression", "plugin/readiness"},
	// From files to objects: manifests, charts, sources of Secrets and registries.
	"plugin/config/tfstate": {"plugin/object", "plugin/mask"},
	"plugin/config":         {"plugin/object", "plugin/mask", "plugin/config/tfstate", "plugin/rules"},
	"plugin/build":          {"plugin/helm", "plugin/object", "plugin/object/fields", "plugin/mask", "plugin/rules", "plugin/config", "plugin/config/tfstate"},
	// Plans and their execution.
	"plugin/plan":           {"plugin/cluster/pods", "plugin/text/linediff", "plugin/helm", "plugin/object", "plugin/mask", "plugin/cluster", "plugin/state", "plugin/object/fields", "plugin/rules", "plugin/readiness"},
	"plugin/plan/compare":   {"plugin/object", "plugin/cluster", "plugin/state", "plugin/object/fields"},
	"plugin/plan/admission": {"plugin/object", "plugin/object/fields", "plugin/plan"},
	"plugin/plan/held":      {"plugin/object", "plugin/plan"},
	"plugin/plan/apierror":  {},
	"plugin/plan/check":     {"plugin/object/fields"},
	"plugin/plan/deletion":  {"plugin/plan/view", "plugin/plan/order", "plugin/state", "plugin/cluster/pods", "plugin/helm", "plugin/object", "plugin/cluster", "plugin/object/fields", "plugin/plan", "plugin/text/wording"},
	"plugin/plan/order":     {"plugin/object", "plugin/object/fields", "plugin/rules", "plugin/plan"},
	"plugin/plan/view":      {"plugin/cluster", "plugin/object/fields", "plugin/readiness", "plugin/cluster/pods", "plugin/plan", "plugin/plan/prune"},
	"plugin/plan/effects":   {"plugin/helm", "plugin/plan/view", "plugin/cluster/pods", "plugin/cluster", "plugin/object/fields", "plugin/plan", "plugin/readiness"},
	"plugin/plan/handover":  {"plugin/plan/view", "plugin/cluster/pods", "plugin/cluster", "plugin/object/fields", "plugin/plan", "plugin/readiness"},
	"plugin/plan/prune":     {"plugin/helm", "plugin/object", "plugin/cluster", "plugin/state"},
	// Waiting knows no cluster, graph or record. Only its observer reads.
	"plugin/wait":         {"plugin/inspect/facts", "plugin/object", "plugin/object/fields", "plugin/inspect/cause", "plugin/rules", "plugin/plan", "plugin/readiness"},
	"plugin/wait/observe": {"plugin/inspect/facts", "plugin/inspect/owned", "plugin/wait", "plugin/cluster", "plugin/cluster/podlog", "plugin/cluster/pods", "plugin/object", "plugin/inspect/cause", "plugin/plan", "plugin/readiness"},
	"plugin/apply":        {"plugin/inspect/facts", "plugin/inspect/owned", "plugin/inspect/cause", "plugin/wait", "plugin/wait/observe", "plugin/cluster/podlog", "plugin/cluster/pods", "plugin/helm", "plugin/object/fields", "plugin/object", "plugin/mask", "plugin/cluster", "plugin/state", "plugin/rules", "plugin/plan", "plugin/readiness"},
	// The live objects of records, and objects that could be recorded.
	"plugin/inspect/inventory":   {"plugin/helm", "plugin/inspect/facts", "plugin/object/fields", "plugin/object", "plugin/mask", "plugin/cluster", "plugin/cluster/pods", "plugin/state", "plugin/rules", "plugin/plan", "plugin/readiness"},
	"plugin/inspect/facts":       {"plugin/helm", "plugin/plan", "plugin/state", "plugin/state/history", "plugin/readiness"},
	"plugin/inspect/helmrecords": {"plugin/helm", "plugin/host", "plugin/mask", "plugin/cluster", "plugin/plan/compare", "plugin/state", "plugin/state/history", "plugin/inspect/inventory", "plugin/inspect/facts"},
	"plugin/inspect/logs":        {"plugin/cluster/podlog", "plugin/cluster/pods", "plugin/mask", "plugin/cluster", "plugin/state", "plugin/inspect/inventory"},
	"plugin/host":                {"plugin/mask", "plugin/cluster", "plugin/state", "plugin/build/registry"},
	"plugin/input":               {"plugin/host", "plugin/helm", "plugin/mask", "plugin/rules", "plugin/config", "plugin/build", "plugin/cluster", "plugin/state", "plugin/plan", "plugin/host/trace", "plugin/config/tfstate"},
	"plugin/target":              {"plugin/config", "plugin/state"},
	// A run from files to record. The packages below it don't depend on it.
	"plugin/run": {
		"plugin/target", "plugin/cluster/podlog", "plugin/cluster/pods", "plugin/helm", "plugin/object", "plugin/mask", "plugin/rules", "plugin/config", "plugin/build", "plugin/cluster", "plugin/state",
		"plugin/plan", "plugin/apply", "plugin/inspect/inventory", "plugin/host/trace", "plugin/readiness", "plugin/object/fields", "plugin/state/history", "plugin/host", "plugin/input", "plugin/records", "plugin/records/edit", "plugin/inspect/logs",
		"plugin/inspect/cause", "plugin/inspect/difference", "plugin/inspect/facts", "plugin/wait",
	},
	"plugin/run/releases":  {"plugin/object/fields", "plugin/state/history", "plugin/helm", "plugin/object", "plugin/mask", "plugin/cluster", "plugin/state", "plugin/build", "plugin/rules", "plugin/plan", "plugin/inspect/inventory"},
	"plugin/run/images":    {"plugin/mask", "plugin/build", "plugin/cluster", "plugin/inspect/inventory", "plugin/records", "plugin/object", "plugin/plan", "plugin/state", "plugin/state/history"},
	"plugin/run/preflight": {"plugin/build", "plugin/host", "plugin/plan", "plugin/state", "plugin/target"},
	"plugin/run/journal":   {"plugin/apply", "plugin/build/override", "plugin/cluster", "plugin/mask", "plugin/plan", "plugin/readiness", "plugin/state", "plugin/state/history"},
	"plugin/run/helmcheck": {"plugin/build/chart", "plugin/helm", "plugin/object", "plugin/object/fields", "plugin/plan", "plugin/readiness"},
	"plugin/run/unchanged": {},
	"plugin/run/filetest":  {"plugin/cluster", "plugin/config", "plugin/rules/expression"},
	"plugin/run/hooks":     {"plugin/wait", "plugin/readiness", "plugin/inspect/inventory", "plugin/host", "plugin/cluster/podlog", "plugin/helm", "plugin/object", "plugin/mask", "plugin/cluster", "plugin/state", "plugin/build/chart", "plugin/rules", "plugin/plan", "plugin/apply"},
	"plugin/run/rollback":  {"plugin/target", "plugin/readiness", "plugin/cluster", "plugin/state/history", "plugin/object/fields", "plugin/object", "plugin/mask", "plugin/state", "plugin/plan"},
	// Commands that plan nothing.
	"plugin/records":            {"plugin/helm", "plugin/object/fields", "plugin/target", "plugin/host", "plugin/input", "plugin/config", "plugin/state", "plugin/state/history", "plugin/plan", "plugin/mask", "plugin/cluster", "plugin/inspect/inventory"},
	"plugin/inspect":            {"plugin/run/rollback", "plugin/inspect/owned", "plugin/build/override", "plugin/records", "plugin/inspect/facts", "plugin/inspect/warnings", "plugin/object/fields", "plugin/target", "plugin/cluster/podlog", "plugin/cluster/pods", "plugin/host", "plugin/input", "plugin/config", "plugin/state/history", "plugin/plan", "plugin/object", "plugin/mask", "plugin/cluster", "plugin/state", "plugin/rules", "plugin/inspect/inventory", "plugin/inspect/cause", "plugin/object/fields", "plugin/readiness"},
	"plugin/input/secretexport": {"plugin/host", "plugin/cluster", "plugin/state", "plugin/build/secretsource", "plugin/text/wording"},
	// Application packages. Each package only uses those in its list.
	"plugin/packages/api":       {},
	"plugin/packages/report":    {"plugin/packages/api", "plugin/readiness", "plugin/plan"},
	"plugin/packages/bundle":    {"plugin/object", "plugin/mask", "plugin/build/registry"},
	"plugin/packages/hook":      {"plugin/packages/report", "plugin/object/fields", "plugin/object", "plugin/mask", "plugin/cluster", "plugin/packages/bundle"},
	"plugin/packages/render":    {"plugin/helm", "plugin/object", "plugin/mask", "plugin/build/chart", "plugin/packages/api", "plugin/packages/bundle", "plugin/packages/hook"},
	"plugin/packages/recording": {"plugin/object", "plugin/mask", "plugin/packages/report", "plugin/packages/bundle", "plugin/packages/hook", "plugin/packages/render"},
	"plugin/packages/release": {
		"plugin/helm", "plugin/object", "plugin/mask", "plugin/cluster", "plugin/state", "plugin/build/chart", "plugin/rules", "plugin/plan", "plugin/apply", "plugin/readiness", "plugin/rules/expression", "plugin/cluster/pods", "plugin/packages/api", "plugin/packages/hook",
	},
	"plugin/packages/author": {
		"plugin/helm", "plugin/object", "plugin/mask", "plugin/build", "plugin/packages/report", "plugin/packages/bundle", "plugin/packages/hook", "plugin/packages/render", "plugin/packages/release", "plugin/packages/recording",
	},
	"plugin/packages/controller": {
		"plugin/cluster/pods", "plugin/helm", "plugin/object", "plugin/mask", "plugin/cluster", "plugin/plan", "plugin/readiness", "plugin/rules", "plugin/build", "plugin/packages/recording", "plugin/packages/api", "plugin/packages/report", "plugin/packages/bundle", "plugin/packages/hook", "plugin/packages/render", "plugin/packages/release",
	},
	"plugin/packages/inspect": {
		"plugin/plan", "plugin/object/fields", "plugin/inspect/warnings",
		"plugin/inspect/cause", "plugin/cluster/podlog", "plugin/cluster/pods", "plugin/object", "plugin/mask", "plugin/cluster", "plugin/readiness", "plugin/packages/api", "plugin/packages/report", "plugin/packages/bundle", "plugin/packages/hook", "plugin/packages/controller",
	},
	"plugin/packages/install": {
		"plugin/cluster/pods", "plugin/helm", "plugin/object", "plugin/cluster", "plugin/packages/api", "plugin/packages/bundle", "plugin/packages/release", "plugin/packages/controller",
	},
	// Output. It depends on reports, not on a cluster.
	"printers":             {"plugin/object/fields", "plugin/text/linediff", "plugin/object", "plugin/mask", "plugin/state", "plugin/state/history", "plugin/plan", "plugin/packages/report", "plugin/inspect/facts", "plugin/readiness"},
	"printers/printertest": {"printers", "plugin/plan"},
	// The command line: flags, one call, and the output. Only main imports it.
	"plugin/command": {
		"plugin/target", "plugin/host", "plugin/input", "plugin/helm", "plugin/run", "plugin/records", "plugin/records/edit", "plugin/inspect", "plugin/inspect/logs", "plugin/input/secretexport", "plugin/packages", "plugin/inspect/inventory", "plugin/plan", "plugin/apply", "plugin/wait", "plugin/state", "plugin/cluster", "plugin/object", "plugin/mask",
		"plugin/rules", "plugin/config", "plugin/build", "plugin/readiness", "plugin/host/trace", "plugin/state/history", "plugin/input/repository", "plugin/inspect/cause", "plugin/inspect/facts", "printers",
	},
	"cmd":                {"plugin/command"},
	"test/tools/gendocs": {"plugin/command"},
	"test/tools/picture": {},
	"test/tools/image":   {},
	"test/tools/summary": {},
	"test/e2e":           {},
	"test/fixture":       {"plugin/object", "plugin/cluster"},
	"test/house":         {},
	"test/node":          {},
	"test/chaos":         {},
	"test/bench":         {"test/growth"},
	"test/growth":        {},
}

// shared lists the packages that every package may import. They only work on values and files.
var shared = []string{"plugin/slice", "plugin/git", "plugin/object/kinds", "plugin/object/links", "plugin/object/placement", "plugin/text/manual", "plugin/text/shell", "plugin/object", "plugin/object/openapi", "plugin/text/wording", "plugin/text/yamlio"}

// separate lists packages that their folder only groups. The right to import the folder doesn't include them.
var separate = []string{
	"plugin/input/repository", "plugin/config/tfstate", "plugin/input/secretexport", "plugin/cluster/pods", "plugin/cluster/podlog",
	"plugin/object/fields", "plugin/rules/expression", "plugin/state/history", "plugin/host/trace", "plugin/records/edit",
}

// goPackage has the output of `go list -json` for one package.
type goPackage struct {
	ImportPath                         string
	Imports, TestImports, XTestImports []string
}

func TestImports(t *testing.T) {
	for _, p := range goPackages(t) {
		name := strings.TrimPrefix(p.ImportPath, module)
		if len(p.Imports) == 0 { // such as a folder that only groups packages
			continue
		}
		line, ok := lineOf(name)
		if !assert.True(t, ok, "%s: mayImport has no rule for this package", name) {
			continue
		}
		for _, imported := range p.Imports {
			other, ours := strings.CutPrefix(imported, module)
			if !ours || within(other, line) && !slices.Contains(separate, other) || slices.Contains(shared, other) {
				continue
			}
			allowed := slices.ContainsFunc(mayImport[line], func(a string) bool { return within(other, a) && (other == a || !slices.Contains(separate, other)) })
			assert.True(t, allowed, "%s must not import %s", name, other)
		}
	}
}

// lineOf returns the most specific line of mayImport for a package.
func lineOf(name string) (line string, ok bool) {
	for candidate := range mayImport {
		if within(name, candidate) && (!ok || len(candidate) > len(line)) {
			line, ok = candidate, true
		}
	}
	return line, ok
}

// within reports whether a package is the package of the line or below it.
func within(name, line string) bool {
	return name == line || strings.HasPrefix(name, line+"/")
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

// writesYAML lists the only files outside plugin/text/yamlio that import a YAML library. Each needs the
// layout of another program, and none reads the input of a user for its values.
var writesYAML = []string{
	"plugin/build/helmfile/template.go",          // toYaml, as in helmfile
	"plugin/build/kustomize_output.go",           // the nodes of kustomize
	"plugin/build/override/image.go",             // the nodes of kustomize
	"plugin/packages/author/pack/version.go",     // sets one key and keeps all comments
	"plugin/packages/controller/debug/server.go", // answers as Deckhouse does
	"plugin/packages/install/print.go",           // as kubectl prints objects
	"plugin/rules/encode.go",                     // each path on one line
}

func TestOnlyYamlioParsesYAML(t *testing.T) {
	library := regexp.MustCompile(`(?m)^(import|\t)[\w ]*"[\w.-]+\.\w+/([\w./-]*/)?(go-)?yaml([./]v\d)?"$`)
	var importers []string
	for name, text := range textFiles(t) {
		isProduct := within(name, "plugin") || within(name, "printers") || within(name, "cmd")
		isSource := strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go")
		if isProduct && isSource && !within(name, "plugin/text/yamlio") && library.MatchString(text) {
			importers = append(importers, name)
		}
	}
	assert.ElementsMatch(t, writesYAML, importers, "read files with plugin/text/yamlio")
}

// The method that opens a log belongs to the client, which most packages import. So the rule is about its name.
func TestPodsAndLogsHaveOneReader(t *testing.T) {
	for pattern, allowed := range map[string][]string{
		`\.OpenLog\b|\.GetLogs\(|(newRequest|JoinPath|SubResource)\(.*"log"`: {"plugin/cluster/logs.go", "plugin/cluster/podlog/lines.go"},
		`Resource(: |\()"pods"|\.(List|Collect)\(.*pods\.Mapping`:            {"plugin/cluster/logs.go"},
	} {
		var found []string
		use := regexp.MustCompile(pattern)
		for name, text := range textFiles(t) {
			if within(name, "plugin") && strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") && use.MatchString(text) {
				found = append(found, name)
			}
		}
		assert.ElementsMatch(t, allowed, found, "read Pods with plugin/cluster/pods, and logs with plugin/cluster/podlog")
	}
}

// Package run has a host.Host for its clock and its cluster, but returns its messages as facts.
func TestRunPrintsNothing(t *testing.T) {
	files, err := filepath.Glob("../../plugin/run/*.go")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		require.Empty(t, string(regexp.MustCompile(`\b(h|host)\.(Say|Note|Warn|Quote|Notify|Out)\b`).Find(text)), file)
	}
}

func TestRunPassesItsMaskerOn(t *testing.T) {
	shortcut := regexp.MustCompile(`\bmask\.(Scrub(Error|Answer)?\(|Masker\{)`)
	var found []string
	for name, text := range textFiles(t) {
		makesMasker := strings.Contains(text, "mask.Default()") || within(name, "plugin/packages") && shortcut.MatchString(text)
		if strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") && makesMasker {
			found = append(found, name)
		}
	}
	assert.ElementsMatch(t, []string{
		"plugin/command/cli/env.go",       // makes it
		"plugin/plan/masking.go",          // a plan carries the rules and secrets of its run
		"plugin/state/storable.go",        // a second check, which must not depend on the run
		"plugin/build/registry/client.go", // hides its own logins, before the run's masker sees the text
	}, found, "use Host.Masker or Plan.Masker")
}
