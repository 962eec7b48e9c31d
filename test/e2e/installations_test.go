package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// installedManifest is one manifest in several namespaces. The first namespace has the first installation.
type installedManifest struct {
	site
	name, file string
	namespaces []string
}

// installManifest gives each installation two revisions, whose message is the namespace.
// With asEnvironments, each is an environment with the name of its namespace.
func (s site) installManifest(t *testing.T, asEnvironments bool, namespaces ...string) installedManifest {
	t.Helper()
	m := installedManifest{site: s, name: newID("web"), file: filepath.Join(t.TempDir(), "settings.yaml"), namespaces: namespaces}
	write := func(value string) {
		text := fmt.Sprintf("{apiVersion: v1, kind: ConfigMap, metadata: {name: %s}, data: {v: %s}}", m.name, value)
		require.NoError(t, os.WriteFile(m.file, []byte("---\n"+text), 0o600))
	}
	for _, value := range []string{"one", "two"} {
		write(value)
		for _, namespace := range namespaces {
			words := []string{"apply", m.name, "-f", m.file, "-n", namespace, "--message", namespace, "--yes"}
			if asEnvironments {
				words = append(words, "-e", namespace)
			}
			applied := s.run(t, []string{"KUBECONFIG=" + s.kubeconfig}, "kubectl-tazuna", words...)
			require.Zero(t, applied.code, applied.stderr)
		}
	}
	write("three")
	return m
}

// listManifestCommands returns all commands that take a manifest and use records.
func listManifestCommands(parent *cobra.Command) (found []*cobra.Command) {
	for _, cmd := range parent.Commands() {
		if cmd.Flag("manifest") != nil && cmd.Flag("record-namespace") != nil {
			found = append(found, cmd)
		}
		found = append(found, listManifestCommands(cmd)...)
	}
	return found
}

var (
	// optionalUsage matches the parts of a usage line that the test omits: options, alternatives and the manifest.
	optionalUsage = regexp.MustCompile(`\[[^]]*\]| \|.*|MANIFEST|\.\.\.`)
	firstRecord   = regexp.MustCompile(`/tazuna-[a-z]+-web-[0-9a-f]{4}["?]`)
)

// completeLine derives the arguments of a command from its usage. Without --yes, most commands end at their question.
func (m installedManifest) completeLine(cmd *cobra.Command, naming string) []string {
	words := strings.Fields(strings.TrimPrefix(cmd.CommandPath(), cmd.Root().CommandPath()))
	if !strings.Contains(cmd.Use, "MANIFEST") && strings.HasPrefix(naming, "NAME") {
		words = append(words, "--manifest")
	}
	words = append(words, strings.Fields(strings.ReplaceAll(naming, "NAME", m.name))...)
	usage := strings.ReplaceAll(cmd.Use, "[KIND/NAME...]", "KIND/NAME")
	usage = strings.ReplaceAll(optionalUsage.ReplaceAllString(usage, ""), "KIND/NAME", "configmap/"+m.name)
	words = append(words, strings.Fields(strings.ToLower(usage))[1:]...)
	kustomize := cmd.Flag("kustomize")
	if kustomize != nil && !kustomize.Hidden {
		words = append(words, "-f", m.file)
	}
	return words
}

// visit is the result of a command. reached has the installations that its output or its requests name.
type visit struct {
	result
	reached    []string
	hasWritten bool
	isOffline  bool
}

func (m installedManifest) visit(t *testing.T, contextNamespace string, words []string) visit {
	t.Helper()
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	_, _, err := useNamespace(m.kubeconfig, kubeconfig, contextNamespace)
	require.NoError(t, err)
	agent := "kubectl-tazuna/" + newID(newID(m.name))
	v := visit{result: m.run(t, []string{"KUBECONFIG=" + kubeconfig, "TAZUNA_TEST_USER_AGENT=" + agent}, "kubectl-tazuna", words...)}
	require.NoError(t, checkNextSteps(v.stderr))
	requests, err := m.fetchRequests(agent, false)
	require.NoError(t, err)
	v.isOffline = len(requests) == 0
	writes, err := m.fetchRequests(agent, true)
	require.NoError(t, err)
	v.hasWritten = len(writes) > 0
	traces := v.stdout + strings.Join(requests, "\n")
	if slices.ContainsFunc(writes, firstRecord.MatchString) { // every command may read it
		traces += m.namespaces[0]
	}
	v.reached = slice.Filter(m.namespaces, func(namespace string) bool { return strings.Contains(traces, namespace) })
	return v
}

func TestAllCommandsMeanTheSameInstallation(t *testing.T) {
	t.Parallel()
	s := newSlowSite(t)
	first := newID("prod")
	second := newID("staging")
	empty := newID("empty")
	for _, namespace := range []string{first, second, empty} {
		require.Zero(t, s.run(t, nil, "kubectl", "create", "namespace", namespace, "--kubeconfig", s.kubeconfig).code)
	}
	both := []string{first, second}
	type way struct {
		naming, context, want string
		installed             []string
	}
	ways := []way{{"NAME", second, second, both}}
	for _, form := range []string{"NAME -n ?", "NAME/?", "NAME/? -n ?", "--manifest NAME -n ?", "--manifest NAME/?"} {
		ways = append(ways,
			way{strings.ReplaceAll(form, "?", first), second, first, both},
			way{strings.ReplaceAll(form, "?", second), first, second, both})
	}
	for _, naming := range []string{"NAME -n " + empty, "NAME/" + empty} {
		ways = append(ways, way{naming, "default", "", both}, way{naming, "default", "", both[:1]})
	}
	ways = append(ways,
		way{"NAME -e " + second, "default", second, both},
		way{"NAME/" + second + " -e " + second, "default", second, both},
		way{"--manifest NAME -e " + empty, "default", "", both})
	all := listManifestCommands(newCommandTree())
	require.Greater(t, len(all), 15)
	for _, w := range fixture.Sample(4, ways...) {
		asEnvironments := strings.Contains(w.naming, " -e ")
		m := s.installManifest(t, asEnvironments, w.installed...)
		for _, cmd := range all {
			words := m.completeLine(cmd, w.naming)
			v := m.visit(t, w.context, words)
			about := fmt.Sprintf("%v\n%s%s", words, v.stdout, v.stderr)
			switch {
			case v.isOffline:
				assert.Zero(t, v.code, "it has failed before it looked for a record: %s", about)
			case w.want == "":
				assert.Empty(t, v.reached, about)
				beginsEnvironment := asEnvironments && slices.Contains(words, "-f")
				isNamed := strings.Contains(v.stdout+v.stderr, empty)
				assert.True(t, v.code != 0 || isNamed || beginsEnvironment, "it ignores the selection: %s", about)
			case w.want == first: // the name of its record has no namespace
				assert.NotContains(t, v.reached, second, about)
				assert.NotContains(t, v.stderr, "has no record", about)
			case w.naming == "NAME" && cmd.Flag("yes") == nil && !v.hasWritten: // a command that reads may show all
				assert.Contains(t, v.reached, second, about)
			default:
				assert.Equal(t, []string{second}, v.reached, about)
			}
			if v.hasWritten {
				m = s.installManifest(t, asEnvironments, w.installed...)
			}
		}
	}
}
