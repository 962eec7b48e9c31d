package e2e

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/stretchr/testify/assert"
)

// TestScripts runs every script in testdata/script.
func TestScripts(t *testing.T) {
	s := newSite(t)
	s.unasked = &unasked{}
	t.Cleanup(func() {
		assert.Empty(t, s.unasked.names, "the last apply or destroy of these scripts wasn't reached, so it wasn't repeated")
	})
	testscript.Run(t, testscript.Params{
		Dir:                filepath.Join("testdata", "script"),
		Setup:              s.setUp,
		Cmds:               commands(),
		RequireUniqueNames: true,
	})
}

// script is the state of a running script.
type script struct {
	site
	id   string
	runs int // number of runs of the plugin so far
	// code is the exit code of the last program, and agent the user agent of the last run of the
	// plugin.
	code  int
	agent string
	again again
}

type scriptKey struct{}

// setUp sets the names, the kubeconfig and the PATH of a script.
func (s site) setUp(env *testscript.Env) error {
	// testscript names the directory script-NAME.
	id := newID(strings.TrimPrefix(filepath.Base(env.WorkDir), "script-"))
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
