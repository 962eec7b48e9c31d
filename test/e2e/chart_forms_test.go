package e2e

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/stretchr/testify/require"
)

// TestChartScriptsWithFlags runs scripts about the life of a chart with --chart in place of their tazuna.yaml.
func TestChartScriptsWithFlags(t *testing.T) {
	t.Parallel()
	s := newSlowSite(t)
	s.unrepeatedScripts = &unrepeatedScripts{}
	var files []string
	for _, name := range []string{"chart-hook-that-hangs", "chart-hooks-are-not-objects", "chart-lookup", "chart-object-becomes-hook"} {
		path, err := findScript(name)
		require.NoError(t, err)
		files = append(files, path)
	}
	testscript.RunT(checkedTest{t}, testscript.Params{
		Files: files,
		Setup: func(env *testscript.Env) error {
			if err := s.setUp(env); err != nil {
				return err
			}
			env.Values[scriptKey{}].(*script).usesChartFlag = true
			return os.Remove(filepath.Join(env.WorkDir, "tazuna.yaml"))
		},
		Condition: s.newCondition(t),
		Cmds:      commands(),
	})
}

// addChartFlags adds the flags that stand for the script's tazuna.yaml, if it has lost that file.
func (run *script) addChartFlags(args []string) []string {
	if !run.usesChartFlag || args[0] == "state" && args[1] == "show" {
		return args
	}
	args = append(slices.Clone(args), "--chart", "chart")
	if !slices.Contains(args, "--manifest") {
		args = append(args, "--manifest", run.id)
	}
	return args
}
