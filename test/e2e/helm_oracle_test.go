package e2e

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// differencesFromHelm are the rows of the manual's tables that the oracle needs. Each has the way in which
// it is allowed.
func differencesFromHelm() []string {
	return []string{
		"An unchanged release isn't upgraded, so its hooks don't run.", // Helm repeats with --no-hooks
		"Test hooks and rollback hooks never run.",                     // Helm rolls back with --no-hooks
		"Objects that [left the chart](deleting.md#what-a-chart-drops) are deleted after the `post-upgrade` hooks. PVCs and objects in use stay.", // readHistory omits them
		"An object that is also a hook exists after `apply`, even if the hook's policy deletes it last.",                                          // the charts only share pre hooks, and none runs before a failure
		"An object that is also a `pre-delete` hook stays after `destroy`, unless the hook's policy deletes it.",                                  // the same
		"`destroy` needs the chart and the values of its deletion hooks.",                                                                         // it gets them
		"After a rollback that changed no object, `destroy` still needs the values of the last `apply`.",                                          // an object changes with each deletion hook
		"A finished Job or Pod of an earlier run is replaced, whatever the hook's delete policy.",                                                 // no policy keeps a completed Job
		"A hook's Secret or ConfigMap is updated in place, unless the server refuses that.",                                                       // mergeRecreations
		"A failed installation is installed again.",                                                                                               // only upgrades fail
	}
}

func TestDocsListTheDifferencesFromHelm(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(repository(t), "docs", "reference", "helm-differences.md"))
	require.NoError(t, err)
	for _, difference := range differencesFromHelm() {
		assert.Contains(t, string(text), "\n| "+difference+" | ")
	}
}

// TestHelmOracle plays the lives of random charts with Helm, with a tazuna.yaml and with --chart. After each step,
// all must agree on success, on the hooks that ran and their order, and on the objects. The two forms must also
// have equal records.
func TestHelmOracle(t *testing.T) {
	t.Parallel()
	s := newSlowSite(t)
	for i := range number(t, "TAZUNA_TEST_CHARTS", 2) {
		t.Run(strconv.Itoa(seed(t)+i), func(t *testing.T) {
			t.Parallel()
			compareWithHelm(t, s, rand.New(rand.NewPCG(uint64(seed(t)+i), 0)))
		})
	}
}

// lifeStep is one command in the life of a release.
type lifeStep struct {
	// verb is the command of the plugin.
	verb, values string
	// image is the value of --image. Helm gets it as a value.
	image string
	// isSecond selects the second namespace, which the step creates.
	isSecond, isUnchanged, fails bool
	// mayFail is set if the result depends on the order of Helm's writes, which no preview predicts.
	mayFail bool
}

// newRandomLife returns the steps for a chart. changesAlways is set if each rendering has new values.
func newRandomLife(random *rand.Rand, secondValues string, changesAlways bool) []lifeStep {
	failing := strings.Replace(secondValues, "v: 2", "v: 3, fail: "+choose(random, "pre-upgrade", "post-upgrade"), 1)
	steps := []lifeStep{{verb: "apply", values: "{}"}, {verb: "apply", values: "{}", image: "example.com/app:2"}, {verb: "apply", values: secondValues}}
	repeated := random.IntN(len(steps))
	again := steps[repeated]
	again.isUnchanged = !changesAlways
	steps = slices.Insert(steps, repeated+1, again)
	steps = append(steps, lifeStep{verb: "apply", values: failing, fails: true})
	if random.IntN(2) == 0 {
		steps = append(steps, lifeStep{verb: "apply", values: secondValues})
	}
	steps = append(steps, lifeStep{verb: "rollback"}, lifeStep{verb: "destroy", values: "{}"}, lifeStep{verb: "apply", values: secondValues})

	installed := 1 + random.IntN(4)
	steps = slices.Insert(steps, installed, lifeStep{verb: "apply", values: secondValues, isSecond: true})
	destroyed := installed + 1 + random.IntN(len(steps)-installed)
	return slices.Insert(steps, destroyed, lifeStep{verb: "destroy", values: secondValues, isSecond: true})
}

func compareWithHelm(t *testing.T, s site, random *rand.Rand) {
	t.Helper()
	files, secondValues := newRandomChart(random)
	changesAlways := random.IntN(3) == 0
	addLifeTemplates(files, changesAlways)
	helm := newPlayer(t, s, "helm", files)
	withFile := newPlayer(t, s, "file", files)
	withFlags := newPlayer(t, s, "flags", files)
	for _, step := range newRandomLife(random, secondValues, changesAlways) {
		t.Logf("%+v", step)
		theirs := helm.runHelm(t, step)
		require.Equal(t, step.fails, theirs.code != 0, theirs.stderr)
		want := helm.observe(t, step)
		for _, p := range []*player{withFile, withFlags} {
			ours := p.runPlugin(t, step, p == withFile)
			require.Equal(t, step.fails, ours.code != 0, ours.stderr)
			require.Equal(t, want, p.observe(t, step), "%s:\n%s", p.namespace, ours.stderr)
		}
		require.Equal(t, withFile.readRecords(t), withFlags.readRecords(t))
	}
}

// player has a release of its own, in two namespaces. Its name is that of the first one.
type player struct {
	*sandbox
	chart         string
	first, second *chartObserver
	hasSecond     bool
}

func newPlayer(t *testing.T, s site, name string, files map[string]string) *player {
	t.Helper()
	b := s.newSandbox(t, name)
	b.more = []string{"TAZUNA_DESTROY_EXECUTABLE=true"}
	other := *b
	other.namespace += "-second"
	p := &player{sandbox: b, chart: t.TempDir(), first: newChartObserver(t, b), second: newChartObserver(t, &other)}
	for name, text := range files {
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(p.chart, name)), 0o700))
		require.NoError(t, os.WriteFile(filepath.Join(p.chart, name), []byte(strings.ReplaceAll(text, "GROUP", p.group())), 0o600))
	}
	b.deleteAtEnd(t, schema.GroupVersionResource{Version: "v1", Resource: "namespaces"}, other.namespace)
	b.deleteAtEnd(t, schema.GroupVersionResource{Group: "apiextensions.k8s.io", Version: "v1", Resource: "customresourcedefinitions"}, "things."+p.group())
	return p
}

// group is the API group of the chart's CRD.
func (p *player) group() string { return p.namespace + ".example.com" }

func (p *player) selectNamespace(step lifeStep) string {
	if step.isSecond {
		p.hasSecond = true
		return p.second.namespace
	}
	return p.namespace
}

func (p *player) runHelm(t *testing.T, step lifeStep) result {
	t.Helper()
	args := map[string][]string{
		"apply":    {"upgrade", "--install", p.namespace, p.chart, "--create-namespace", "--values", p.file(t, "values.yaml", step.values)},
		"rollback": {"rollback", p.namespace, "1", "--no-hooks"},
		"destroy":  {"uninstall", p.namespace},
	}[step.verb]
	if step.image != "" {
		args = append(args, "--set", "image="+step.image)
	}
	if step.isUnchanged {
		args = append(args, "--no-hooks")
	}
	args = append(args, "-n", p.selectNamespace(step))
	run := func() result { return p.run(t, p.env(), "helm", args...) }
	if step.verb != "apply" || step.fails || step.mayFail {
		return run()
	}
	forDiff := slices.DeleteFunc(slices.Clone(args[4:]), func(word string) bool { return word == "--no-hooks" })
	return p.checkHelmDiff(t, p.selectNamespace(step), forDiff, run)
}

func (p *player) runPlugin(t *testing.T, step lifeStep, usesFile bool) result {
	t.Helper()
	args := []string{step.verb, p.namespace, "--yes", "-n", p.selectNamespace(step)}
	if step.image != "" {
		args = append(args, "--image", step.image)
	}
	if step.verb != "destroy" {
		args = append(args, "--prune")
	}
	if step.verb == "apply" {
		args = append(args, "--fail-on=-dropped-override") // later steps drop --image on purpose
	}
	switch {
	case step.verb == "rollback":
		args = append(args, "--to", "1")
	case usesFile:
		const text = "spec: {manifests: [{name: %s, type: helm, path: %q, helm: {createNamespace: true, values: %s}}]}"
		args = append(args, "-f", p.file(t, "tazuna.yaml", fmt.Sprintf(text, p.namespace, p.chart, step.values)))
	default:
		args = append(args, "--chart", p.chart, "--create-namespace", "--values", p.file(t, "values.yaml", step.values))
	}
	return p.tazuna(t, args...)
}

// observe returns what has happened in both namespaces, and the objects that exist. The CRD and the second
// Namespace must outlive their releases.
func (p *player) observe(t *testing.T, step lifeStep) map[string]any {
	t.Helper()
	p.kubectl(t, "get", "customresourcedefinition", "things."+p.group())
	seen := map[string]any{"first history": p.first.readHistory(t, step.verb == "destroy"), "first objects": p.first.existing}
	if p.hasSecond {
		seen["second history"] = p.second.readHistory(t, step.verb == "destroy")
		seen["second objects"] = p.second.existing
	}
	return seen
}

// readRecords returns the recorded objects and the revisions, without the player's name.
func (p *player) readRecords(t *testing.T) string {
	t.Helper()
	objects := p.tazuna(t, "status", p.namespace, "-o", "jsonpath={.manifests[*].objects[*]['kind','namespace','name']}")
	revisions := p.tazuna(t, "history", p.namespace, "-o", "jsonpath={.revisions[*]['operation','result','counts']}")
	return strings.ReplaceAll(objects.stdout+"\n"+revisions.stdout, p.namespace, "NAME")
}
