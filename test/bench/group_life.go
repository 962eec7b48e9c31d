package main

import (
	"fmt"
	"slices"
	"time"
)

// life measures a set of objects from the first installation to the deletion.
type life struct {
	w *testbed
	t *table
	n int
	// delay is added to each request.
	delay  time.Duration
	ours   string
	others []*rival
}

// maxFarPeerObjects limits the objects of other programs with added latency. Each of their commands
// needs a minute for 1,000 objects.
const maxFarPeerObjects = 1000

// life measures a first installation, an unchanged set, a set with 1 % changes, and the deletion.
func (w *testbed) life(t *table, n int, delay time.Duration) error {
	return t.addMedians(func(t *table, round int) error { return w.playLife(t, n, delay, round) })
}

func (w *testbed) playLife(t *table, n int, delay time.Duration, round int) error {
	set := fmt.Sprintf("%d-%d", n, round)
	if delay > 0 {
		set = "far-" + set
	}
	l := &life{w: w, t: t, n: n, delay: delay, ours: "ours-" + set}
	if delay == 0 && w.peers != noPeers || w.peers == allPeers && n <= maxFarPeerObjects {
		l.others = rivals(set)
	}
	if w.peers != allPeers && n >= 1000 { // one helm upgrade needs 25 seconds
		l.others = slices.DeleteFunc(l.others, func(o *rival) bool { return o.name == "helm" })
	}
	if err := w.all(kubectl("create", "namespace", l.ours)); err != nil {
		return err
	}
	for _, r := range l.others {
		if err := w.all(kubectl("create", "namespace", r.namespace)); err != nil {
			return err
		}
	}
	if delay > 0 {
		if _, err := w.cp("latency", "--add", delay.String()); err != nil {
			return err
		}
		defer func() { _, _ = w.cp("latency", "--add", "0") }() // the control plane only runs for this program
	}
	return steps(l.install, l.unchanged, l.changed, l.destroy)
}

// name returns the name of a step in the table.
func (l *life) name(format string) string {
	text := fmt.Sprintf(format, l.n)
	if l.delay > 0 {
		text += fmt.Sprintf(", %s a request", l.delay)
	}
	return text
}

// tazuna measures a command of this plugin.
func (l *life) tazuna(work, verb string, version int, flags ...string) (*row, error) {
	file, err := l.w.mixed(l.ours, l.n, version)
	if err != nil {
		return nil, err
	}
	got, err := l.w.counted(tazuna(append([]string{verb, "-f", file, "--manifest", l.ours, "--summary"}, flags...)...))
	if err != nil {
		return nil, err
	}
	return newRow(l.name(work), got), nil
}

// finish measures the same step of the other programs, and adds the row. Small sets have no time
// budget, since most of the time is the start of the programs.
func (l *life) finish(r *row, step func(*rival) func(*testbed, int, int) (command, error), version int, kubectlLeast, helmLeast float64) error {
	defer l.t.add(r)
	for _, other := range l.others {
		do := step(other)
		if do == nil {
			continue
		}
		measured, err := other.do(l.w, do, l.n, version)
		if err != nil {
			return err
		}
		least := kubectlLeast
		if other.name == "helm" {
			least = helmLeast
		}
		if l.n < 1000 {
			least = 0
		}
		r.against(measured, least)
	}
	return nil
}

const (
	// revisionRequests are sent by a run with changes: one for the name of the user, and one read and
	// two writes of the history.
	revisionRequests = 4
	// forgetRequests read the hash key and the history, and delete the history.
	forgetRequests = 3
	// keptSecretRequests keep the values of the deleted Secrets of a namespace, and drop them at the end.
	keptSecretRequests = 4
)

// parts returns the number of additional parts in the record of a large set. Each part is written
// before and after a run, and sometimes in between.
func (l *life) parts() int { return max(l.n/1000-1, 0) }

func (l *life) install() error {
	r, err := l.tazuna("first install of %d", "apply", 1, "-y", "--wait=false")
	if err != nil {
		return err
	}
	r.requests(l.n + kinds + schemas + 13 + l.parts() + revisionRequests)
	least := 2.0
	if l.delay > 0 {
		least = 5 // the requests overlap, so the CPU time of the server is the limit
	}
	return l.finish(r, func(o *rival) func(*testbed, int, int) (command, error) { return o.install }, 1, least, 1)
}

// unchanged measures diff and apply without changes. The second diff may use the local cache of the
// first one.
func (l *life) unchanged() error {
	var theirDiffs []line
	for _, what := range []struct{ name, verb string }{{"first diff of %d unchanged", "diff"}, {"diff of %d unchanged", "diff"}, {"apply of %d unchanged", "apply"}} {
		r, err := l.tazuna(what.name, what.verb, 1)
		if err != nil {
			return err
		}
		r.requests(kinds + l.n/500 + 8)
		r.noWrites()
		if l.n == 10000 && l.delay == 0 {
			r.seconds(4)
			r.memory(l.w.startMebibytes, 335)
		}
		if what.verb == "apply" {
			if err := l.finish(r, updates, 1, 5, 5); err != nil {
				return err
			}
			continue
		}
		if theirDiffs == nil {
			if theirDiffs, err = l.diffs(1); err != nil {
				return err
			}
		}
		for _, d := range theirDiffs {
			r.against(d, l.unlessSmall(15))
		}
		l.t.add(r)
	}
	return nil
}

func updates(o *rival) func(*testbed, int, int) (command, error) { return o.update }

func (l *life) unlessSmall(least float64) float64 {
	if l.n < 1000 {
		return 0
	}
	return least
}

// diffs measures the diffs of the other programs once, since they have no cache.
func (l *life) diffs(version int) ([]line, error) {
	var out []line
	for _, other := range l.others {
		if other.diff == nil {
			continue
		}
		measured, err := other.do(l.w, other.diff, l.n, version)
		if err != nil {
			return nil, err
		}
		out = append(out, measured)
	}
	return out, nil
}

// changed measures diff and apply when 1 % of the objects have changed. Only these objects need
// requests of their own: one for a diff, and two for an apply. A kind with a changed object is read
// twice, first only its metadata.
func (l *life) changed() error {
	asked := (l.n + 99) / 100
	budget := 2*(kinds+l.n/500) + 24
	r, err := l.tazuna("diff with 1 %% of %d changed", "diff", 2)
	if err != nil {
		return err
	}
	r.requests(budget + asked)
	theirs, err := l.diffs(2)
	if err != nil {
		return err
	}
	for _, d := range theirs {
		r.against(d, l.unlessSmall(5))
	}
	l.t.add(r)
	if r, err = l.tazuna("apply with 1 %% of %d changed", "apply", 2, "-y", "--wait=false"); err != nil {
		return err
	}
	r.requests(budget + 2*asked + revisionRequests)
	return l.finish(r, updates, 2, 2, 1)
}

// destroy measures the deletion of all objects until they no longer exist.
func (l *life) destroy() error {
	got, err := l.w.counted(tazuna("destroy", "--manifest", l.ours, "-y"))
	if err != nil {
		return err
	}
	r := newRow(l.name("destroy of %d"), got)
	if l.w.peers != allPeers { // kubectl deletes five objects a second
		l.others = slices.DeleteFunc(l.others, func(o *rival) bool { return o.name == "kubectl" })
	}
	r.requestsOfDeletion(l.n + 2*kinds + l.n/500 + 16 + 2*l.parts() + revisionRequests + keptSecretRequests + linkLists + ownedLists)
	return l.finish(r, func(o *rival) func(*testbed, int, int) (command, error) { return o.remove }, 2, 2, 1)
}
