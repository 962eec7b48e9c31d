package e2e

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// leastObjects is the minimum number of objects in a set.
const leastObjects = 30

// TestSets applies each set in test/testdata/sets to its own empty cluster. The sets are similar to
// real deployments. One run must be sufficient, and the next one must have nothing to do.
func TestSets(t *testing.T) {
	t.Parallel()
	s := newSlowSite(t)
	sets, err := filepath.Glob(filepath.Join("..", "testdata", "sets", "*"))
	require.NoError(t, err)
	require.NotEmpty(t, sets)
	for _, set := range sets {
		if info, err := os.Stat(set); err != nil || !info.IsDir() {
			continue
		}
		t.Run(filepath.Base(set), func(t *testing.T) {
			t.Parallel()
			testSet(t, s.startOwn(t), set)
		})
	}
}

func testSet(t *testing.T, s site, set string) {
	t.Helper()
	files := []string{"-f", set, "-R", "--manifest", filepath.Base(set)}
	if file := filepath.Join(set, "tazuna.yaml"); exists(file) {
		files = []string{"-f", file}
	}
	env := []string{"KUBECONFIG=" + s.kubeconfig, "HOME=" + t.TempDir()}
	tazuna := func(agent, command string, args ...string) result {
		t.Helper()
		all := append([]string{command}, append(args, files...)...)
		return s.run(t, append(env, "TAZUNA_TEST_USER_AGENT="+agent), "kubectl-tazuna", all...)
	}

	first := tazuna("kubectl-tazuna/first.", "apply", "--yes", "--timeout=3m")
	require.Zero(t, first.code, "first apply:\n%s", first.stderr)

	diff := tazuna("kubectl-tazuna/diff.", "diff", "-o", "json")
	assert.Zero(t, diff.code, "diff after the apply:\n%s%s", tazuna("kubectl-tazuna/again.", "diff").stdout, diff.stderr)
	var r report
	require.NoError(t, json.Unmarshal([]byte(diff.stdout), &r))
	assert.GreaterOrEqual(t, len(r.Objects), leastObjects)

	second := tazuna("kubectl-tazuna/second.", "apply", "--yes")
	assert.Zero(t, second.code, "second apply:\n%s%s", second.stdout, second.stderr)
	assert.Empty(t, s.requests(t, "kubectl-tazuna/second.", true), "write requests of the second apply")
	for _, agent := range []string{"kubectl-tazuna/first.", "kubectl-tazuna/second."} {
		assert.NotEmpty(t, s.requests(t, agent, false), "the control plane saw no request of %s", agent)
	}
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

// requests returns the requests with a user agent as JSON texts, or only the write requests.
func (s site) requests(t *testing.T, agent string, writes bool) []string {
	t.Helper()
	found, err := s.fetchRequests(agent, writes)
	require.NoError(t, err)
	return found
}
