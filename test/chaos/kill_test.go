package chaos

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// sampleKills is the number of kills in `make test-stress`.
const sampleKills = 10

// TestKillAtEveryRequest kills a run at its k-th request. The run creates, updates and prunes
// objects. After the next run, objects and record must be the same as without the kill, and the history
// must be complete.
func TestKillAtEveryRequest(t *testing.T) {
	w := newTestbed(t, startPlane(t, "--without-controllers"), "kill")
	one, two := w.write(t, "one.yaml", before()), w.write(t, "two.yaml", after())
	w.must(t, w.apply(one)...)
	start := w.snapshot(t)
	undisturbed := w.prepare(t, w.apply(two)...)
	require.Zero(t, undisturbed.run(t).code, undisturbed.out.String())
	want := w.snapshot(t)
	require.Equal(t, [2]int{20, 26}, [2]int{len(start.Entries), len(want.Entries)}, "objects of the two versions")

	killed := map[string]int{}
	for _, k := range w.kills(t, undisturbed.agent) {
		w.must(t, w.apply(one)...)
		w.snapshot(t).requireEqual(t, start, "back at the start, before the kill at "+k.String())
		run := w.prepare(t, w.apply(two)...)
		w.fault(t, run.agent, fmt.Sprintf("nth=%d", k.nth), "--kill-pid-file", run.pidFile, "--when", k.when)
		o := run.run(t)
		require.True(t, o.killed || o.code == 0, "at %s: %s", k, o.text)
		killed[fmt.Sprintf("%s, killed %v", k.when, o.killed)]++
		w.recover(t, two)
		w.snapshot(t).requireEqual(t, want, "after the kill at "+k.String())
		w.checkHistory(t, w.id, []int{20, 26}, "after the kill at "+k.String())
	}
	t.Logf("kills: %v", killed)
	assert.NotZero(t, killed["before, killed true"]+killed["after, killed true"])
}

// checkHistory checks that the runs themselves have stored all revisions, that the last one is good,
// and that none has lost an object.
func (w *testbed) checkHistory(t *testing.T, manifest string, sizes []int, when string) {
	t.Helper()
	store := w.store(t)
	record, err := store.Read(t.Context(), state.Address{Manifest: manifest})
	require.NoError(t, err)
	h, err := history.Read(t.Context(), store, record, mask.Hasher{})
	require.NoError(t, err)
	last, _ := h.Last()
	require.Equal(t, history.Done, last.Result, when)
	for _, r := range h.Revisions {
		require.Empty(t, r.Imported, "revision %d %s", r.Number, when)
		entries, err := h.Objects(r.Number)
		require.NoError(t, err)
		require.Contains(t, sizes, len(entries), "revision %d %s", r.Number, when)
		for _, e := range entries {
			require.NotNil(t, e.Body, "%s in revision %d %s", e.Key, r.Number, when)
		}
	}
}

// kill is the moment at which a run is killed.
type kill struct {
	nth  int
	when string
}

func (k kill) String() string { return fmt.Sprintf("request %d, %s it is performed", k.nth, k.when) }

// kills returns the moments for this test. With TAZUNA_TEST_CHAOS these are all requests, and
// otherwise a sample. Some are after the last request of the undisturbed run, since another run may
// need more requests.
func (w *testbed) kills(t *testing.T, agent string) []kill {
	t.Helper()
	count, err := strconv.Atoi(strings.TrimSpace(w.control(t, "requests", "--user-agent", agent, "--count")))
	require.NoError(t, err)
	var all []kill
	for nth := 1; nth <= count+2; nth++ {
		all = append(all, kill{nth, "before"}, kill{nth, "after"})
	}
	if os.Getenv("TAZUNA_TEST_CHAOS") != "" {
		return all
	}
	var some []kill
	for i := range sampleKills {
		some = append(some, all[(i*2+1)*len(all)/(2*sampleKills)])
	}
	return some
}
