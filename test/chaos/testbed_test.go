package chaos

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
)

// testbed is a namespace with the files of one manifest. Both have the same name.
type testbed struct {
	plane
	id     string
	home   string
	client dynamic.Interface
	config *rest.Config
	runs   int
}

// newTestbed creates the namespace.
func newTestbed(t *testing.T, p plane, id string) *testbed {
	t.Helper()
	config, err := clientcmd.BuildConfigFromFlags("", p.kubeconfig)
	require.NoError(t, err)
	config.QPS, config.WarningHandler = -1, rest.NoWarnings{}
	client, err := dynamic.NewForConfig(config)
	require.NoError(t, err)
	w := &testbed{plane: p, id: id, home: t.TempDir(), client: client, config: config}
	w.create(t, schema.GroupVersionResource{Version: "v1", Resource: "namespaces"},
		fmt.Sprintf(`{"apiVersion":"v1","kind":"Namespace","metadata":{"name":%q}}`, id))
	return w
}

// create creates an object with another field manager.
func (w *testbed) create(t *testing.T, gvr schema.GroupVersionResource, text string) {
	t.Helper()
	var u unstructured.Unstructured
	require.NoError(t, u.UnmarshalJSON([]byte(text)))
	_, err := w.client.Resource(gvr).Namespace(u.GetNamespace()).Create(t.Context(), &u, metav1.CreateOptions{FieldManager: "other-user"})
	require.NoError(t, err)
}

// write writes a file into the home directory. It replaces ID by the testbed's name.
func (w *testbed) write(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(w.home, name)
	require.NoError(t, os.WriteFile(path, []byte(strings.ReplaceAll(text, "ID", w.id)), 0o600))
	return path
}

// outcome is the result of a run of the plugin.
type outcome struct {
	code   int
	killed bool
	text   string // the output of both streams
}

// started is a run that may still be in progress.
type started struct {
	command *exec.Cmd
	out     *bytes.Buffer
	agent   string
	pidFile string
}

// longestRun limits the duration of a run. It is much longer than any successful run.
const longestRun = 5 * time.Minute

// prepare returns a run without starting it, so that rules can be added before.
func (w *testbed) prepare(t *testing.T, args ...string) *started {
	t.Helper()
	return w.prepareFor(t, longestRun, args...)
}

// prepareFor is prepare with another time limit.
func (w *testbed) prepareFor(t *testing.T, limit time.Duration, args ...string) *started {
	t.Helper()
	w.runs++
	s := &started{
		agent:   fmt.Sprintf("kubectl-tazuna/chaos-%s-%d.", w.id, w.runs),
		pidFile: filepath.Join(w.home, fmt.Sprintf("pid-%d", w.runs)),
		out:     &bytes.Buffer{},
	}
	// The shell writes its own pid and then becomes the plugin. So even a rule for the first
	// request finds the pid.
	script := fmt.Sprintf("echo $$ >%q; exec %q \"$@\"", s.pidFile, filepath.Join(w.bin, "kubectl-tazuna"))
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	t.Cleanup(cancel)
	s.command = exec.CommandContext(ctx, "sh", append([]string{"-c", script, "sh"}, args...)...)
	s.command.Env = append(os.Environ(), "HOME="+w.home, "XDG_CACHE_HOME=", "KUBECONFIG="+w.kubeconfig, "TAZUNA_TEST_USER_AGENT="+s.agent)
	s.command.Env = append(s.command.Env, "TAZUNA_DESTROY_EXECUTABLE=true", "TAZUNA_VIEW=text")
	s.command.Stdout, s.command.Stderr = s.out, s.out
	return s
}

// end waits until the run has ended.
func (s *started) end(t *testing.T) outcome {
	t.Helper()
	err := s.command.Wait()
	state := s.command.ProcessState
	require.NotNil(t, state, "%v", err)
	return outcome{code: state.ExitCode(), killed: !state.Exited(), text: s.out.String()}
}

// run starts the run and waits until it has ended.
func (s *started) run(t *testing.T) outcome {
	t.Helper()
	require.NoError(t, s.command.Start())
	return s.end(t)
}

// apply returns the arguments that apply a file as the testbed's manifest.
func (w *testbed) apply(file string, more ...string) []string {
	return append([]string{"apply", "--yes", "-f", file, "--manifest", w.id, "-n", w.id, "--prune", "--prune-protected", "--summary"}, more...)
}

// must performs a run without faults, which must succeed.
func (w *testbed) must(t *testing.T, args ...string) outcome {
	t.Helper()
	o := w.prepare(t, args...).run(t)
	require.Equal(t, 0, o.code, "kubectl-tazuna %q: %s", args, o.text)
	return o
}

// recover does what a user would do after a run with an unknown result: repeat it. It removes the
// lock first, since otherwise the run would wait until the lock of the killed run has expired.
func (w *testbed) recover(t *testing.T, file string, flags ...string) {
	t.Helper()
	w.must(t, "state", "unlock", "--yes", "--force", w.id)
	w.must(t, append(w.apply(file), flags...)...)
	again := w.must(t, w.apply(file)...)
	require.Contains(t, again.text, "Nothing to do", "the second run has no changes")
}

// readSteps returns the seed and the number of steps of a model. Without TAZUNA_TEST_STEPS both are fixed.
func readSteps(t *testing.T, usual int) (seed uint64, steps int) {
	t.Helper()
	text := os.Getenv("TAZUNA_TEST_STEPS")
	if text == "" {
		return 1, usual
	}
	steps, err := strconv.Atoi(text)
	require.NoError(t, err)
	return seedOf(t), steps
}

// callTool runs kubectl or helm in the namespace.
func (w *testbed) callTool(t *testing.T, program string, args ...string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), longestRun)
	defer cancel()
	cmd := exec.CommandContext(ctx, filepath.Join(w.bin, program), append(args, "-n", w.id)...)
	cmd.Env = append(os.Environ(), "HOME="+w.home, "KUBECONFIG="+w.kubeconfig)
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, string(out))
}

// listLive returns the objects of a resource in the namespace.
func (w *testbed) listLive(t *testing.T, group, resource string) []unstructured.Unstructured {
	t.Helper()
	gvr := schema.GroupVersionResource{Group: group, Version: "v1", Resource: resource}
	list, err := w.client.Resource(gvr).Namespace(w.id).List(t.Context(), metav1.ListOptions{})
	require.NoError(t, err)
	return list.Items
}
