package chaos

import (
	"fmt"
	"io"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// TestQueuedPipelinesEndOnTheNewestCommit starts the pipelines of three commits behind a held lock, in a random order.
// Each must succeed, or be refused because a newer one was faster.
func TestQueuedPipelinesEndOnTheNewestCommit(t *testing.T) {
	fixture.SkipWithoutProgram(t, "git")
	w := newTestbed(t, startPlane(t, "--without-controllers"), "queue")
	seed, trials := readSteps(t, 20)
	random, refused := rand.New(rand.NewPCG(seed, 0)), 0
	git := func(args ...string) {
		settings := []string{"-C", w.home, "-c", "user.name=dev", "-c", "user.email=dev@example.com", "-c", "commit.gpgsign=false"}
		out, err := exec.CommandContext(t.Context(), "git", append(settings, args...)...).CombinedOutput()
		require.NoError(t, err, string(out))
	}
	commit := func(n int) (file string) {
		w.write(t, "app.yaml", fmt.Sprintf("{apiVersion: v1, kind: ConfigMap, metadata: {name: app}, data: {commit: c%d}}", n))
		git("add", "app.yaml")
		git("commit", "-m", fmt.Sprint(n))
		git("worktree", "add", "--detach", fmt.Sprint("job-", n))
		return filepath.Join(w.home, fmt.Sprint("job-", n), "app.yaml")
	}
	git("init")
	w.must(t, w.apply(commit(0))...)
	for trial := range trials {
		jobs := []string{commit(3*trial + 1), commit(3*trial + 2), commit(3*trial + 3)}
		random.Shuffle(len(jobs), func(i, j int) { jobs[i], jobs[j] = jobs[j], jobs[i] })
		for _, o := range w.runQueued(t, jobs) {
			require.Contains(t, []int{0, 3}, o.code, o.text)
			if o.code == 3 {
				refused++
			}
		}
		live, err := w.client.Resource(configMaps).Namespace(w.id).Get(t.Context(), "app", metav1.GetOptions{})
		require.NoError(t, err)
		require.Equal(t, fmt.Sprint("c", 3*trial+3), fields.TextAt(live.Object, "data", "commit"))
	}
	require.Positive(t, refused, "no older pipeline came later")
	t.Logf("%d trials ended on the newest commit, and %d runs were refused", trials, refused)
}

// runQueued applies each file while the test holds the lock. It releases the lock when all runs wait for it.
func (w *testbed) runQueued(t *testing.T, files []string) (outcomes []outcome) {
	t.Helper()
	session, err := w.store(t).Begin(t.Context(), state.Address{Manifest: w.id}, "apply")
	require.NoError(t, err)
	var runs []*started
	for _, file := range files {
		run := w.prepare(t, w.apply(file, "--lock-timeout=2m")...)
		waits := &signalWriter{text: "waiting for another run", found: make(chan struct{})}
		run.command.Stderr = io.MultiWriter(run.out, waits)
		run.command.Stdout = nil
		require.NoError(t, run.command.Start())
		select {
		case <-waits.found:
		case <-time.After(time.Minute):
			require.Fail(t, "the run doesn't wait for the lock")
		}
		runs = append(runs, run)
	}
	require.NoError(t, session.End(t.Context()))
	for _, run := range runs {
		outcomes = append(outcomes, run.end(t))
	}
	return outcomes
}

// signalWriter closes a channel when it has got a text.
type signalWriter struct {
	text, written string
	found         chan struct{}
}

func (s *signalWriter) Write(data []byte) (int, error) {
	hadText := strings.Contains(s.written, s.text)
	s.written += string(data)
	if !hadText && strings.Contains(s.written, s.text) {
		close(s.found)
	}
	return len(data), nil
}
