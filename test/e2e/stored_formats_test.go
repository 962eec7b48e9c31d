package e2e

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/stretchr/testify/require"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture/captured"
)

const (
	// capturesDir has a capture for each of storedFormats, and the files that its program has applied.
	capturesDir = "../testdata/formats"
	// formatScriptsDir has the scripts that run once for each format.
	formatScriptsDir = "testdata/formats"
)

// storedFormat is a row of the table in docs/reference/record.md.
type storedFormat struct {
	number int
	commit string
}

var storedFormats = []storedFormat{
	{1, "be25257"},
	{2, "50eb6b8"},
	{3, "d57d9b0"},
	{4, "62b333bd"},
	{5, "b8a5ce8f"},
	{5, "379a99b1"}, // with more optional fields
	{5, "2ca403f1"},
	{5, "6aae1328"},
}

// TestStoredFormats opens the records, histories, kept secret values and applications of each format.
func TestStoredFormats(t *testing.T) {
	t.Parallel()
	s := newSlowSite(t)
	for _, format := range storedFormats {
		t.Run(format.commit, func(t *testing.T) {
			t.Parallel()
			format.runScript(t, s, "open-format", "")
		})
	}
}

// TestCaptureStoredFormat writes the capture for a new row of storedFormats. TAZUNA_TEST_CAPTURE is the path
// of the program of that commit, and ends with the commit.
func TestCaptureStoredFormat(t *testing.T) {
	program := os.Getenv("TAZUNA_TEST_CAPTURE")
	if program == "" {
		t.Skip("only `make capture-format` writes a capture")
	}
	i := findStoredFormat(program)
	require.GreaterOrEqual(t, i, 0, "%s ends with no commit of storedFormats", program)
	storedFormats[i].runScript(t, newSite(t), "capture-format", program)
}

// findStoredFormat returns the index of the commit with which a text ends, or -1.
func findStoredFormat(text string) int {
	return slices.IndexFunc(storedFormats, func(f storedFormat) bool { return strings.HasSuffix(text, f.commit) })
}

// runScript runs a script of formatScriptsDir. The condition [format:3] holds for that format and later ones, and
// [since:2ca403f1] for that commit and later ones.
func (f storedFormat) runScript(t *testing.T, s site, name, program string) {
	t.Helper()
	s.unrepeatedScripts = &unrepeatedScripts{}
	s.spare = newSpareSites(t)
	testscript.RunT(checkedTest{t}, testscript.Params{
		Files: []string{filepath.Join(formatScriptsDir, name+".txtar")},
		Setup: func(env *testscript.Env) error {
			env.Setenv("COMMIT", f.commit)
			env.Setenv("PROGRAM", program)
			return s.setUp(env)
		},
		Condition: func(condition string) (bool, error) {
			if commit, isCommit := strings.CutPrefix(condition, "since:"); isCommit {
				return slices.Index(storedFormats, f) >= findStoredFormat(commit), nil
			}
			first, err := strconv.Atoi(strings.TrimPrefix(condition, "format:"))
			return f.number >= first, err
		},
		Cmds: commands(),
	})
}

func cmdCapturedFiles(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) > 0 {
		ts.Fatalf("usage: captured-files")
	}
	ts.Check(os.CopyFS(ts.MkAbs("."), os.DirFS(filepath.Join(capturesDir, "files"))))
}

func cmdCapture(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: capture COMMIT")
	}
	path := filepath.Join(capturesDir, args[0]+".json")
	ts.Check(captured.Save(context.Background(), connectScript(ts), path, ts.Getenv("WORK")))
}

// cmdRestore needs an empty control plane.
func cmdRestore(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: restore COMMIT")
	}
	definitions, err := filepath.Abs("../../plugin/packages/api/crds")
	ts.Check(err)
	ts.Check(ts.Exec("kubectl", "create", "-f", definitions))
	ts.Check(ts.Exec("kubectl", "wait", "--for", "condition=Established", "--timeout", "2m", "-f", definitions))
	ts.Check(captured.Restore(context.Background(), connectScript(ts), filepath.Join(capturesDir, args[0]+".json")))
}

func connectScript(ts *testscript.TestScript) dynamic.Interface {
	config, err := clientcmd.BuildConfigFromFlags("", ts.Getenv("KUBECONFIG"))
	ts.Check(err)
	config.QPS = -1
	client, err := dynamic.NewForConfig(config)
	ts.Check(err)
	return client
}
