package main

import (
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"
)

// follow measures the CPU time that status --follow needs for an event, among 1,000 objects.
func (w *testbed) follow(t *table) error {
	const name = "follow"
	file, err := w.mixed(name, 1000, 1)
	if err != nil {
		return err
	}
	if err := w.all(kubectl("create", "namespace", name), tazuna("apply", "-f", file, "--manifest", name, "--yes", "--summary")); err != nil {
		return err
	}
	return t.addMedians(func(t *table, _ int) error { return w.followEvents(t, name) })
}

func (w *testbed) followEvents(t *table, name string) error {
	const (
		events = 30
		pause  = 300 * time.Millisecond // the plugin joins events that come sooner
		start  = 3 * time.Second
		// maxShare limits an event, relative to a whole status. An event costs more if the plugin sees it before the
		// Deployment's controller does, since it then searches why the Deployment isn't ready.
		maxShare = 0.2
	)
	watch := tazuna("status", name, "--follow", "--timeout", (2*start + 2*events*pause).String())
	once, onceErr := w.run(tazuna("status", name))
	idle, idleErr := w.run(watch)

	var changes errgroup.Group
	changes.Go(func() (err error) {
		time.Sleep(start)
		for i := 0; i < events && err == nil; i++ {
			err = w.all(kubectl("annotate", "-n", name, "deployment/o-00010", "--overwrite", fmt.Sprint("event=", i)))
			time.Sleep(pause)
		}
		return err
	})
	busy, busyErr := w.run(watch)
	if err := errors.Join(onceErr, idleErr, busyErr, changes.Wait()); err != nil {
		return err
	}
	each := (busy.cpu - idle.cpu) / events
	r := newRow(fmt.Sprintf("status --follow of 1,000 objects, %d events", events), busy)
	r.comparesCPU = true
	r.against(line{program: "without events", outcome: idle}, 0)
	r.note(each <= maxShare*once.cpu, false, "an event ≤ %g× the CPU time of a status (%.3f s, %.2f×)", maxShare, each, each/once.cpu)
	t.add(r)
	return nil
}
