package e2e

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// TestScripts runs every script in testdata/script. With -short, it runs only the main ones.
func TestScripts(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	main := readMainScripts(t)
	s.unrepeatedScripts = &unrepeatedScripts{}
	t.Cleanup(func() {
		assert.Empty(t, s.unrepeatedScripts.names, "the last apply or destroy of these scripts wasn't reached, so it wasn't repeated")
	})
	s.linked = newLinkedKubectl(t, s.kubeconfig)
	s.spare = newSpareSites(t)
	shared := newSharedSites(t, s)
	testscript.RunT(checkedTest{t}, testscript.Params{
		Files: listScripts(t),
		Setup: func(env *testscript.Env) error {
			if testing.Short() && !slices.Contains(main, scriptName(env)) {
				env.T().Skip(slowReason)
			}
			taken, err := shared.take()
			if err != nil {
				return err
			}
			env.Defer(func() { shared.release(taken) })
			return taken.setUp(env)
		},
		Condition:          s.newCondition(t),
		Cmds:               commands(),
		RequireUniqueNames: true,
	})
}

// newCondition evaluates the conditions [kubernetes:1.30] and [ready-made], which doc.go describes.
func (s site) newCondition(t *testing.T) func(string) (bool, error) {
	t.Helper()
	var versions struct{ ServerVersion struct{ GitVersion string } }
	printed := s.run(t, nil, "kubectl", "version", "-o", "json", "--kubeconfig", s.kubeconfig)
	require.NoError(t, json.Unmarshal([]byte(printed.stdout), &versions), printed.stderr)
	server, err := version.ParseGeneric(versions.ServerVersion.GitVersion)
	require.NoError(t, err)
	return func(condition string) (bool, error) {
		if condition == "ready-made" {
			_, err := os.Stat(filepath.Join(s.bin, "kube-apiserver"))
			return err == nil, nil
		}
		text, known := strings.CutPrefix(condition, "kubernetes:")
		wanted, err := version.ParseGeneric(text)
		if !known || err != nil {
			return false, fmt.Errorf("unknown condition %q", condition)
		}
		return server.AtLeast(wanted), nil
	}
}

// scriptName returns the name of a script. testscript names its directory script-NAME.
func scriptName(env *testscript.Env) string {
	return strings.TrimPrefix(filepath.Base(env.WorkDir), "script-")
}

// script is the state of a running script.
type script struct {
	last lastRun
	site
	id   string
	runs int // number of runs of the plugin so far
	// code is the exit code of the last program, and agent the user agent of the last run of the
	// plugin.
	code  int
	agent string
	again again
	// usesChartFlag is set by TestChartScriptsWithFlags.
	usesChartFlag bool
}

type scriptKey struct{}

// setUp sets the names, the kubeconfig and the PATH of a script.
func (s site) setUp(env *testscript.Env) error {
	id := newID(scriptName(env))
	run := &script{site: s, id: id}
	env.Values[scriptKey{}] = run

	home := filepath.Join(env.WorkDir, "home")
	if err := os.Mkdir(home, 0o755); err != nil {
		return err
	}
	env.Setenv("HOME", home)
	env.Setenv("KUBECONFIG", filepath.Join(home, "kubeconfig"))
	if err := run.use(env, s.kubeconfig); err != nil {
		return err
	}
	env.Setenv("PATH", s.bin+string(os.PathListSeparator)+env.Getenv("PATH"))
	env.Setenv("BIN", s.bin)
	env.Setenv("GOGC", os.Getenv("GOGC"))
	env.Setenv(fixture.SampleVariable, os.Getenv(fixture.SampleVariable))
	env.Setenv("TAZUNA_TEST_LIMITS", os.Getenv("TAZUNA_TEST_LIMITS"))
	env.Setenv("ID", id)
	env.Setenv("NS", id)
	if err := run.prepareAgain(env); err != nil {
		return err
	}
	return replaceNames(env.WorkDir, id)
}

// environment is the environment of a script, both during the setup and while it runs.
type environment interface {
	Getenv(key string) string
	Setenv(key, value string)
}

// use copies a kubeconfig for the script and sets its default namespace to $NS. It also sets
// variables with the names in the kubeconfig.
func (run *script) use(env environment, kubeconfig string) error {
	name, context, err := useNamespace(kubeconfig, env.Getenv("KUBECONFIG"), run.id)
	if err != nil {
		return err
	}
	env.Setenv("CONTEXT", name)
	env.Setenv("CLUSTER", context.Cluster)
	env.Setenv("USER", context.AuthInfo)
	env.Setenv("CONTROLPLANE", run.controlplane)
	return nil
}

// names matches the words that are replaced in the files of a script.
var names = regexp.MustCompile(`\$(ID|NS)\b`)

// replaceNames replaces $ID and $NS in the files of a script by their values.
func replaceNames(dir, id string) error {
	return filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		before, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		after := names.ReplaceAll(before, []byte(id))
		if bytes.Equal(before, after) {
			return nil
		}
		return os.WriteFile(path, after, 0o600)
	})
}

// of returns the state of a script.
func of(ts *testscript.TestScript) *script {
	run, ok := ts.Value(scriptKey{}).(*script)
	if !ok {
		panic(fmt.Sprintf("%T isn't a script", run))
	}
	return run
}
