package apply

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// TestDisturbedRunsGetTheRightVerdict disturbs releases at random moments. A run must succeed and prune exactly if the
// release gets healthy and keeps its values. TAZUNA_TEST_SEED selects other releases.
func TestDisturbedRunsGetTheRightVerdict(t *testing.T) {
	releases := uint64(fixture.SampleSize(20, 60))
	seed, err := strconv.ParseUint(cmp.Or(os.Getenv("TAZUNA_TEST_SEED"), "1"), 10, 64)
	require.NoError(t, err)
	good := 0
	for i := range releases {
		synctest.Test(t, func(t *testing.T) {
			d := &disturbedRelease{fakeRelease: newFakeRelease(t), random: rand.New(rand.NewPCG(seed, i))}
			d.addWorkloads()
			d.addOperator()
			d.addReloader()
			hasFailedPart := d.addOwned()
			r := d.apply(t.Context())
			isGood := len(d.faults) == 0
			about := fmt.Sprintf("seed %d, release %d, faults %v, after %s: %+v", seed, i, d.faults, r.Elapsed, r.Objects)
			require.Equal(t, isGood, r.Verdict == VerdictDone, about)
			require.Equal(t, isGood, d.hasPruned(), about)
			if !isGood {
				return
			}
			good++
			assert.Equal(t, hasFailedPart, strings.Contains(fmt.Sprint(r.Warnings), "Part p"), about)
			for _, w := range d.workloads {
				assert.True(t, w.isHealthy(), "%s: %s", w.name, about)
			}
			assert.Equal(t, "True", readiness.FindCondition(d.cluster.objects["Widget x/a"].Object, "Ready").Status, about)
		})
	}
	assert.InDelta(t, releases/2, good, float64(releases)/4, "both verdicts must be frequent")
}

type disturbedRelease struct {
	*fakeRelease
	random    *rand.Rand
	workloads []*fakeWorkload
	// faults are the disturbances that last.
	faults []string
	// busy is the time that the slowest workload needs. A run can't notice what begins after its end.
	busy time.Duration
}

func (d *disturbedRelease) between(from, to time.Duration) time.Duration {
	return from + time.Duration(d.random.Int64N(int64(to-from)))
}

func (d *disturbedRelease) happens() bool { return d.random.IntN(2) == 0 }

func (d *disturbedRelease) hasFault(name string) bool {
	if d.random.IntN(6) > 0 {
		return false
	}
	d.faults = append(d.faults, name)
	return true
}

// addWorkloads adds a slow database, and a chain of workers that each crash until the one before is up.
func (d *disturbedRelease) addWorkloads() {
	d.busy = d.between(4*time.Second, 50*time.Second)
	d.workloads = []*fakeWorkload{d.update("db", &fakeWorkload{startup: d.busy})}
	for i := range d.random.IntN(4) {
		worker := &fakeWorkload{life: d.between(time.Second, d.busy-time.Second), needs: d.workloads[i]}
		d.workloads = append(d.workloads, d.update(fmt.Sprint("worker", i), worker))
	}
	if d.hasFault("crash") {
		d.update("broken", &fakeWorkload{life: d.between(time.Second, d.busy-time.Second)})
	}
	web := d.update("web", &fakeWorkload{startup: d.between(0, d.busy)})
	d.workloads = append(d.workloads, web)
	switch {
	case d.hasFault("another image"):
		d.at(d.between(0, d.busy-time.Second), func() { d.setImage(web, "app:3") })
	case d.happens():
		d.at(d.between(0, d.busy-time.Second), func() { d.setImage(web, "app:2@sha256:abc") })
	}
}

func (d *disturbedRelease) addOperator() {
	report := d.addWidget()
	success := d.between(time.Second, 2*d.busy)
	failure := d.between(success, max(success+3*time.Second, d.busy)-time.Second)
	report(0, "False")
	report(success, "True")
	switch {
	case d.hasFault("late failure"):
		report(failure, "False")
	case d.happens():
		report(failure, "False")
		report(failure+d.between(0, time.Minute), "True")
	}
}

func (d *disturbedRelease) addReloader() {
	w := &fakeWorkload{startup: d.between(2*time.Second, 2*d.busy)}
	d.addReloaded(w, d.happens())
	d.workloads = append(d.workloads, w)
	if d.hasFault("crash after a reload") {
		w.life = time.Second
	}
	latest := readiness.MaxSilence
	if d.happens() { // without a trace of a reloader, only the last look can find the restart
		d.exec.Reloads[0].HasReloader = false
		latest = d.busy
	}
	if w.life > 0 || d.happens() {
		d.at(d.between(0, latest-time.Second), func() { d.restart(w) })
	}
}

// addOwned adds a dependent of the custom resource that may fail late, and may recover.
func (d *disturbedRelease) addOwned() (staysFailed bool) {
	report := d.addPart()
	report(0, "Ready")
	if d.happens() {
		return false
	}
	failure := d.between(time.Second, d.busy-2*time.Second)
	report(failure, "Failed")
	if d.happens() {
		return true
	}
	report(d.between(failure, d.busy-time.Second), "Ready")
	return false
}
