package main

import (
	"fmt"
	"strings"
	"time"
)

const (
	// maxRestartBytes limits the bytes that a restart reads for each application.
	maxRestartBytes = 32_000
	// maxRestartGrowth limits these bytes relative to the smallest number of applications. It allows
	// for renewals of the Lease and of discovery, which depend on the duration.
	maxRestartGrowth = 1.1
)

// restart is the cost of a controller from its start until it has run all applications.
type restart struct {
	outcome
	applications int
	bytes        int64
}

// restart measures a new controller. It doesn't search for missing objects, because the number of
// searches would depend on the speed of the machine.
func (w *testbed) restart(relay *relay, n int) (restart, error) {
	if _, err := w.cp("requests", "--reset"); err != nil {
		return restart{}, err
	}
	began, read := time.Now(), relay.read.Load()
	b, err := w.controller(relay.kubeconfig, time.Hour)
	if err != nil {
		return restart{}, err
	}
	defer b.stop()
	if err := w.awaitRuns(b, n); err != nil {
		return restart{}, err
	}
	seconds := time.Since(began).Seconds()
	written := -1
	if err := b.until("the statuses are written", func() (_ bool, err error) {
		before := written
		written, err = w.count("--resource", "applications/status", "--count")
		return written == before, err
	}); err != nil {
		return restart{}, err
	}
	cost, err := w.since(b, outcome{}, began)
	if err != nil {
		return restart{}, err
	}
	cost.seconds = seconds
	cost.mebibyte, err = b.memory("VmHWM:")
	return restart{cost.outcome, n, relay.read.Load() - read}, err
}

// awaitRuns waits until the controller answers and has run n applications.
func (w *testbed) awaitRuns(b *background, n int) error {
	return b.until("all applications have run", func() (bool, error) {
		dump := tazuna("packages", "scheduler", "dump", "--socket", controllerSocket, "-o", "jsonpath={.nodes.*.state}")
		dump.dir = b.dir
		out, err := w.run(dump)
		return err == nil && strings.Count(out.stdout, "active") == n+1, nil // the platform is a node too
	})
}

// newRestartRow returns the row of the last restart. The first restart has one application.
func newRestartRow(all []restart, startMebibytes float64) *row {
	last := all[len(all)-1]
	r := newRow(fmt.Sprintf("%d applications, restart", last.applications), last.outcome)
	r.memory(startMebibytes, idleBudget)
	if len(all) == 1 {
		r.work = "1 application, restart"
		r.lines = append(r.lines, line{program: "it reads", instead: fmt.Sprintf("%d bytes", last.bytes)})
		return r
	}
	perApplication := func(of restart) float64 { return float64(of.bytes-all[0].bytes) / float64(of.applications-1) }
	got := perApplication(last)
	r.lines = append(r.lines, line{program: "it reads", instead: fmt.Sprintf("%.0f bytes per further application", got)})
	r.note(got <= maxRestartBytes, true, "≤ %d bytes per application (found %.0f)", maxRestartBytes, got)
	if len(all) > 2 {
		r.note(got <= maxRestartGrowth*perApplication(all[1]), true, "≤ %g× the bytes with %d", maxRestartGrowth, all[1].applications)
	}
	return r
}
