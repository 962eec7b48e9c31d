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
	"plugin/object":                  {},
	"plugin/text/slice":              {},
	"plugin/mask":                    {"plugin/object"},
	"plugin/object/kinds":            {"plugin/object/fields"},
	"plugin/object/placement":        {},
	"plugin/object/links":            {"plugin/object/fields"},
	"plugin/kube/rules/expression":   {},
	"plugin/kube/readiness":          {"plugin/object/fields"},
	"plugin/action/host/trace":       {},
	"plugin/object/yamlio":           {},
	"plugin/text/errorline":          {},
	"plugin/text/linediff":           {},
	"plugin/text/wording":            {},
	"plugin/text/manual":             {},
	"plugin/text/shell":              {},
	"plugin/object/openapi":          {},
	"plugin/source/git":              {},
	"plugin/action/input/repository": {},
	// Access to the cluster, and the records in it.
	"plugin/kube/cluster":               {"plugin/object", "plugin/mask"},
	"plugin/kube/cluster/pods":          {"plugin/kube/cluster", "plugin/object/fields", "plugin/kube/readiness"},
	"plugin/kube/cluster/podlog":        {"plugin/kube/cluster", "plugin/mask", "plugin/kube/cluster/pods"},
	"plugin/engine/diagnose/owned":      {"plugin/kube/cluster", "plugin/kube/cluster/pods", "plugin/kube/readiness", "plugin/kube/rules"},
	"plugin/engine/diagnose/cause":      {"plugin/engine/diagnose/owned", "plugin/text/errorline", "plugin/object/fields", "plugin/kube/cluster/pods", "plugin/kube/cluster/podlog", "plugin/mask", "plugin/kube/cluster", "plugin/kube/readiness"},
	"plugin/engine/diagnose/difference": {"plugin/engine/diagnose/cause", "plugin/engine/diagnose/facts", "plugin/kube/cluster/pods", "plugin/mask", "plugin/object/fields", "plugin/engine/plan/compare", "plugin/kube/readiness", "plugin/kube/rules", "plugin/state", "plugin/state/history"},
	"plugin/engine/diagnose/warnings":   {"plugin/engine/diagnose/owned", "plugin/engine/plan", "plugin/engine/plan/view", "plugin/kube/cluster", "plugin/kube/cluster/pods", "plugin/engine/diagnose/cause", "plugin/object/fields", "plugin/kube/readiness"},
	"plugin/state":                      {"plugin/kube/readiness", "plugin/object", "plugin/mask", "plugin/kube/cluster"},
	"plugin/state/history":              {"plugin/kube/readiness", "plugin/mask", "plugin/kube/cluster", "plugin/state"},
	"plugin/state/secrethistory":        {"plugin/mask", "plugin/kube/cluster", "plugin/state", "plugin/state/history"},
	// Helm's conventions, and its releases in a cluster.
	"plugin/kube/helm":         {"plugin/object", "plugin/object/yamlio"},
	"plugin/kube/helm/patch":   {"plugin/object"},
	"plugin/kube/helm/storage": {"plugin/mask", "plugin/kube/helm", "plugin/object", "plugin/kube/cluster"},
	// Fields of an object and the user's rules for them. They use schemas, but send no requests.
	"plugin/object/fields": {"plugin/object"},
	"plugin/kube/rules":    {"plugin/object", "plugin/mask", "plugin/kube/cluster", "plugin/object/fields", "plugin/kube/rules/expression", "plugin/kube/readiness"},
	// From files to objects: manifests, charts, sources of Secrets and registries.
	"plugin/source/config/tfstate": {"plugin/object", "plugin/mask"},
	"plugin/source/config":         {"plugin/kube/rules/failon", "plugin/object", "plugin/mask", "plugin/source/config/tfstate", "plugin/kube/rules"},
	"plugin/source/builder":        {"plugin/kube/helm", "plugin/object", "plugin/object/fields", "plugin/mask", "plugin/kube/rules", "plugin/source/config", "plugin/source/config/tfstate"},
	// Plans and their execution.
	"plugin/engine/plan":           {"plugin/kube/cluster/pods", "plugin/text/linediff", "plugin/kube/helm", "plugin/object", "plugin/mask", "plugin/kube/cluster", "plugin/state", "plugin/object/fields", "plugin/kube/rules", "plugin/kube/readiness"},
	"plugin/engine/plan/compare":   {"plugin/object", "plugin/kube/cluster", "plugin/state", "plugin/object/fields"},
	"plugin/engine/plan/admission": {"plugin/object", "plugin/object/fields", "plugin/engine/plan"},
	"plugin/engine/plan/held":      {"plugin/object", "plugin/engine/plan"},
	"plugin/engine/plan/apierror":  {},
	"plugin/kube/rules/failon":     {},
	"plugin/engine/plan/check":     {"plugin/object/fields"},
	"plugin/engine/plan/deletion":  {"plugin/engine/plan/view", "plugin/engine/plan/order", "plugin/state", "plugin/kube/cluster/pods", "plugin/kube/helm", "plugin/object", "plugin/kube/cluster", "plugin/object/fields", "plugin/engine/plan", "plugin/text/wording"},
	"plugin/engine/plan/order":     {"plugin/object", "plugin/object/fields", "plugin/kube/rules", "plugin/engine/plan"},
	"plugin/engine/plan/view":      {"plugin/kube/cluster", "plugin/object/fields", "plugin/kube/readiness", "plugin/kube/cluster/pods", "plugin/engine/plan", "plugin/engine/plan/prune"},
	"plugin/engine/plan/effects":   {"plugin/kube/helm", "plugin/engine/plan/view", "plugin/kube/cluster/pods", "plugin/kube/cluster", "plugin/object/fields", "plugin/engine/plan", "plugin/kube/readiness"},
	"plugin/engine/plan/handover":  {"plugin/engine/plan/view", "plugin/kube/cluster/pods", "plugin/kube/cluster", "plugin/object/fields", "plugin/engine/plan", "plugin/kube/readiness"},
	"plugin/engine/plan/prune":     {"plugin/kube/helm", "plugin/object", "plugin/kube/cluster", "plugin/state"},
	// Waiting knows no cluster, graph or record. Only its observer reads.
	"plugin/engine/wait":         {"plugin/engine/diagnose/facts", "plugin/object", "plugin/object/fields", "plugin/engine/diagnose/cause", "plugin/kube/rules", "plugin/engine/plan", "plugin/kube/readiness"},
	"plugin/engine/wait/observe": {"plugin/engine/diagnose/facts", "plugin/engine/diagnose/owned", "plugin/engine/wait", "plugin/kube/cluster", "plugin/kube/cluster/podlog", "plugin/kube/cluster/pods", "plugin/object", "plugin/engine/diagnose/cause", "plugin/engine/plan", "plugin/kube/readiness"},
	"plugin/engine/apply":        {"plugin/engine/diagnose/facts", "plugin/engine/diagnose/owned", "plugin/engine/diagnose/cause", "plugin/engine/wait", "plugin/engine/wait/observe", "plugin/kube/cluster/podlog", "plugin/kube/cluster/pods", "plugin/kube/helm", "plugin/object/fields", "plugin/object", "plugin/mask", "plugin/kube/cluster", "plugin/state", "plugin/kube/rules", "plugin/engine/plan", "plugin/kube/readiness"},
	// The live objects of records, and objects that could be recorded.
	"plugin/engine/diagnose/inventory":  {"plugin/kube/helm", "plugin/engine/diagnose/facts", "plugin/object/fields", "plugin/object", "plugin/mask", "plugin/kube/cluster", "plugin/kube/cluster/pods", "plugin/state", "plugin/kube/rules", "plugin/engine/plan", "plugin/kube/readiness"},
	"plugin/engine/diagnose/facts":      {"plugin/kube/helm", "plugin/engine/plan", "plugin/state", "plugin/state/history", "plugin/kube/readiness"},
	"plugin/action/inspect/helmrecords": {"plugin/kube/helm", "plugin/action/host", "plugin/mask", "plugin/kube/cluster", "plugin/engine/plan/compare", "plugin/state", "plugin/state/history", "plugin/engine/diagnose/inventory", "plugin/engine/diagnose/facts"},
	"plugin/engine/diagnose/logs":       {"plugin/kube/cluster/podlog", "plugin/kube/cluster/pods", "plugin/mask", "plugin/kube/cluster", "plugin/state", "plugin/engine/diagnose/inventory"},
	"plugin/action/host":                {"plugin/mask", "plugin/kube/cluster", "plugin/state", "plugin/source/registry"},
	"plugin/action/input":               {"plugin/action/host", "plugin/kube/helm", "plugin/mask", "plugin/kube/rules", "plugin/source/config", "plugin/source/builder", "plugin/kube/cluster", "plugin/state", "plugin/engine/plan", "plugin/action/host/trace", "plugin/source/config/tfstate"},
	"plugin/action/targeting":           {"plugin/source/config", "plugin/state"},
	// A run from files to record. The packages below it don't depend on it.
	"plugin/action/run": {
		"plugin/action/targeting", "plugin/kube/cluster/podlog", "plugin/kube/cluster/pods", "plugin/kube/helm", "plugin/object", "plugin/mask", "plugin/kube/rules", "plugin/source/config", "plugin/source/builder", "plugin/kube/cluster", "plugin/state",
		"plugin/engine/plan", "plugin/engine/apply", "plugin/engine/diagnose/inventory", "plugin/action/host/trace", "plugin/kube/readiness", "plugin/object/fields", "plugin/state/history", "plugin/action/host", "plugin/action/input", "plugin/action/records", "plugin/action/records/edit", "plugin/engine/diagnose/logs",
		"plugin/engine/diagnose/cause", "plugin/engine/diagnose/difference", "plugin/engine/diagnose/facts", "plugin/engine/wait",
	},
	"plugin/action/run/releases":  {"plugin/object/fields", "plugin/state/history", "plugin/kube/helm", "plugin/object", "plugin/mask", "plugin/kube/cluster", "plugin/state", "plugin/source/builder", "plugin/kube/rules", "plugin/engine/plan", "plugin/engine/diagnose/inventory"},
	"plugin/action/run/images":    {"plugin/mask", "plugin/source/builder", "plugin/kube/cluster", "plugin/engine/diagnose/inventory", "plugin/action/records", "plugin/object", "plugin/engine/plan", "plugin/state", "plugin/state/history"},
	"plugin/action/run/preflight": {"plugin/source/builder", "plugin/action/host", "plugin/engine/plan", "plugin/state", "plugin/action/targeting"},
	"plugin/action/run/journal":   {"plugin/engine/apply", "plugin/source/builder/override", "plugin/kube/cluster", "plugin/mask", "plugin/engine/plan", "plugin/kube/readiness", "plugin/state", "plugin/state/history"},
	"plugin/action/run/helmcheck": {"plugin/source/builder/chart", "plugin/kube/helm", "plugin/object", "plugin/object/fields", "plugin/engine/plan", "plugin/kube/readiness"},
	"plugin/action/run/unchanged": {},
	"plugin/action/run/filetest":  {"plugin/kube/cluster", "plugin/source/config", "plugin/kube/rules/expression"},
	"plugin/action/run/hooks":     {"plugin/engine/wait", "plugin/kube/readiness", "plugin/engine/diagnose/inventory", "plugin/action/host", "plugin/kube/cluster/podlog", "plugin/kube/helm", "plugin/object", "plugin/mask", "plugin/kube/cluster", "plugin/state", "plugin/source/builder/chart", "plugin/kube/rules", "plugin/engine/plan", "plugin/engine/apply"},
	"plugin/action/run/rollback":  {"plugin/action/targeting", "plugin/kube/readiness", "plugin/kube/cluster", "plugin/state/history", "plugin/object/fields", "plugin/object", "plugin/mask", "plugin/state", "plugin/engine/plan"},
	// Commands that plan nothing.
	"plugin/action/records":            {"plugin/kube/helm", "plugin/object/fields", "plugin/action/targeting", "plugin/action/host", "plugin/action/input", "plugin/source/config", "plugin/state", "plugin/state/history", "plugin/engine/plan", "plugin/mask", "plugin/kube/cluster", "plugin/engine/diagnose/inventory"},
	"plugin/action/inspect":            {"plugin/action/run/rollback", "plugin/engine/diagnose/owned", "plugin/source/builder/override", "plugin/action/records", "plugin/engine/diagnose/facts", "plugin/engine/diagnose/warnings", "plugin/object/fields", "plugin/action/targeting", "plugin/kube/cluster/podlog", "plugin/kube/cluster/pods", "plugin/action/host", "plugin/action/input", "plugin/source/config", "plugin/state/history", "plugin/engine/plan", "plugin/object", "plugin/mask", "plugin/kube/cluster", "plugin/state", "plugin/kube/rules", "plugin/engine/diagnose/inventory", "plugin/engine/diagnose/cause", "plugin/object/fields", "plugin/kube/readiness"},
	"plugin/action/input/secretexport": {"plugin/action/host", "plugin/kube/cluster", "plugin/state", "plugin/source/builder/secretsource", "plugin/text/wording"},
	// Application packages. Each package only uses those in its list.
	"plugin/packages/api":       {},
	"plugin/packages/report":    {"plugin/packages/api", "plugin/kube/readiness", "plugin/engine/plan"},
	"plugin/packages/bundle":    {"plugin/object", "plugin/mask", "plugin/source/registry"},
	"plugin/packages/hook":      {"plugin/packages/report", "plugin/object/fields", "plugin/object", "plugin/mask", "plugin/kube/cluster", "plugin/packages/bundle"},
	"plugin/packages/render":    {"plugin/kube/helm", "plugin/object", "plugin/mask", "plugin/source/builder/chart", "plugin/packages/api", "plugin/packages/bundle", "plugin/packages/hook"},
	"plugin/packages/recording": {"plugin/object", "plugin/mask", "plugin/packages/report", "plugin/packages/bundle", "plugin/packages/hook", "plugin/packages/render"},
	"plugin/packages/release": {
		"plugin/kube/helm", "plugin/object", "plugin/mask", "plugin/kube/cluster", "plugin/state", "plugin/source/builder/chart", "plugin/kube/rules", "plugin/engine/plan", "plugin/engine/apply", "plugin/kube/readiness", "plugin/kube/rules/expression", "plugin/kube/cluster/pods", "plugin/packages/api", "plugin/packages/hook",
	},
	"plugin/packages/author": {
		"plugin/kube/helm", "plugin/object", "plugin/mask", "plugin/source/builder", "plugin/packages/report", "plugin/packages/bundle", "plugin/packages/hook", "plugin/packages/render", "plugin/packages/release", "plugin/packages/recording",
	},
	"plugin/packages/controller": {
		"plugin/kube/cluster/pods", "plugin/kube/helm", "plugin/object", "plugin/mask", "plugin/kube/cluster", "plugin/engine/plan", "plugin/kube/readiness", "plugin/kube/rules", "plugin/source/builder", "plugin/packages/recording", "plugin/packages/api", "plugin/packages/report", "plugin/packages/bundle", "plugin/packages/hook", "plugin/packages/render", "plugin/packages/release",
	},
	"plugin/packages/inspect": {
		"plugin/engine/plan", "plugin/object/fields", "plugin/engine/diagnose/warnings",
		"plugin/engine/diagnose/cause", "plugin/kube/cluster/podlog", "plugin/kube/cluster/pods", "plugin/object", "plugin/mask", "plugin/kube/cluster", "plugin/kube/readiness", "plugin/packages/api", "plugin/packages/report", "plugin/packages/bundle", "plugin/packages/hook", "plugin/packages/controller",
	},
	"plugin/packages/install": {
		"plugin/kube/cluster/pods", "plugin/kube/helm", "plugin/object", "plugin/kube/cluster", "plugin/packages/api", "plugin/packages/bundle", "plugin/packages/release", "plugin/packages/controller",
	},
	// Output. It depends on reports, not on a cluster.
	"printers":             {"plugin/object/fields", "plugin/text/linediff", "plugin/object", "plugin/mask", "plugin/state", "plugin/state/history", "plugin/engine/plan", "plugin/packages/report", "plugin/engine/diagnose/facts", "plugin/kube/readiness"},
	"printers/printertest": {"printers", "plugin/engine/plan"},
	// The command line: flags, one call, and the output. Only main imports it.
	"plugin/command": {
		"plugin/action/targeting", "plugin/action/host", "plugin/action/input", "plugin/kube/helm", "plugin/action/run", "plugin/action/records", "plugin/action/records/edit", "plugin/action/inspect", "plugin/engine/diagnose/logs", "plugin/action/input/secretexport", "plugin/packages", "plugin/engine/diagnose/inventory", "plugin/engine/plan", "plugin/engine/apply", "plugin/engine/wait", "plugin/state", "plugin/kube/cluster", "plugin/object", "plugin/mask",
		"plugin/kube/rules", "plugin/source/config", "plugin/source/builder", "plugin/kube/readiness", "plugin/action/host/trace", "plugin/state/history", "plugin/action/input/repository", "plugin/engine/diagnose/cause", "plugin/engine/diagnose/facts", "printers",
	},
	"cmd":                {"plugin/command"},
	"test/tools/gendocs": {"plugin/command"},
	"test/tools/picture": {},
	"test/tools/image":   {},
	"test/tools/summary": {},
	"test/e2e":           {},
	"test/fixture":       {"plugin/object", "plugin/kube/cluster"},
	"test/house":         {},
	"test/node":          {},
	"test/chaos":         {},
	"test/bench":         {"test/growth"},
	"test/growth":        {},
}

// shared lists the packages that every package may import. They only work on values and files.
var shared = []string{"plugin/text/slice", "plugin/source/git", "plugin/object/kinds", "plugin/object/links", "plugin/object/placement", "plugin/text/manual", "plugin/text/shell", "plugin/object", "plugin/object/openapi", "plugin/text/wording", "plugin/object/yamlio"}

// separate lists packages that their folder only groups. The right to import the folder doesn't include them.
var separate = []string{
	"plugin/action/input/repository", "plugin/source/config/tfstate", "plugin/action/input/secretexport", "plugin/kube/cluster/pods", "plugin/kube/cluster/podlog",
	"plugin/object/fields", "plugin/kube/rules/expression", "plugin/state/history", "plugin/action/host/trace", "plugin/action/records/edit",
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
	shortcut := regexp.MustCompile(`\bmask\.(Scrub(Error|Answer)?\(|Masker\{)`)
	var found []string
	for name, text := range textFiles(t) {
		makesMasker := strings.Contains(text, "mask.Default()") || within(name, "plugin/packages") && shortcut.MatchString(text)
		if strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") && makesMasker {
			found = append(found, name)
		}
	}
	assert.ElementsMatch(t, []string{
		"plugin/command/cli/env.go",        // makes it
		"plugin/engine/plan/masking.go",    // a plan carries the rules and secrets of its run
		"plugin/state/storable.go",         // a second check, which must not depend on the run
		"plugin/source/registry/client.go", // hides its own logins, before the run's masker sees the text
	}, found, "use Host.Masker or Plan.Masker")
}
