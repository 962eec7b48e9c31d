package main

import (
	"cmp"
	"fmt"
	"os"
	"slices"
)

// medianObjects is the size of the sets in the groups median and installs.
const medianObjects = 1000

// medians lets programs take turns, and returns the median run of each. Single runs on a shared machine
// differ too much for the figures of the README. next returns the commands of a round. A stopped run ends the
// rounds, and is the result of its program.
func (w *testbed) medians(rounds int, next func(round int) ([]command, error)) ([]outcome, error) {
	var runs [][]outcome
	for round, isStopped := 0, false; round < rounds && !isStopped; round++ {
		commands, err := next(round)
		if err != nil {
			return nil, err
		}
		if runs == nil {
			runs = make([][]outcome, len(commands))
		}
		for i, c := range commands {
			got, err := w.counted(c)
			if err != nil {
				return nil, err
			}
			if got.stopped {
				runs[i], isStopped = nil, true
			}
			runs[i] = append(runs[i], got)
		}
	}
	var out []outcome
	for _, list := range runs {
		out = append(out, findMedian(list))
	}
	return out, nil
}

func findMedian(runs []outcome) outcome {
	return slices.SortedFunc(slices.Values(runs), func(a, b outcome) int { return cmp.Compare(a.seconds, b.seconds) })[len(runs)/2]
}

// newInstalls creates two namespaces. It returns the commands that install a set into them, for the plugin
// and for kubectl.
func (w *testbed) newInstalls(name string) ([]command, error) {
	other := "kubectl-" + name
	ours, err := w.mixed(name, medianObjects, 1)
	if err != nil {
		return nil, err
	}
	theirs, err := w.mixed(other, medianObjects, 1)
	if err != nil {
		return nil, err
	}
	installs := []command{tazuna("apply", "-y", "--wait=false", "--summary", "--manifest", name, "-f", ours), kubectl("apply", "--server-side", "-f", theirs)}
	return installs, w.all(kubectl("create", "namespace", name), kubectl("create", "namespace", other))
}

// medianInstalls measures first installations, each in a new namespace.
func (w *testbed) medianInstalls(t *table, rounds int) error {
	got, err := w.medians(rounds, func(round int) ([]command, error) { return w.newInstalls(fmt.Sprint("installs-", round)) })
	if err != nil {
		return err
	}
	r := newRow(fmt.Sprintf("first install of %d, median of %d", medianObjects, rounds), got[0])
	r.against(line{program: "kubectl apply --server-side", outcome: got[1]}, 1.5)
	t.add(r)
	return nil
}

// medianDiffs measures unchanged diffs, without and with the local cache of unchanged objects.
func (w *testbed) medianDiffs(t *table, rounds int) error {
	const name = "median"
	installs, err := w.newInstalls(name)
	if err == nil {
		err = w.all(installs...)
	}
	if err != nil {
		return err
	}
	file := func(c command) string { return c.args[len(c.args)-1] }
	diff := tazuna("diff", "--summary", "--manifest", name, "-f", file(installs[0]))
	got, err := w.medians(rounds, func(int) ([]command, error) {
		return []command{diff, diff, kubectl("diff", "--server-side", "-f", file(installs[1]))}, os.RemoveAll(w.path("cache/kubectl-tazuna/memo"))
	})
	if err != nil {
		return err
	}
	for i, step := range []struct {
		work  string
		least float64
	}{{"unchanged diff without the cache", 15}, {"unchanged diff", 20}} {
		r := newRow(fmt.Sprintf("%s of %d, median of %d", step.work, medianObjects, rounds), got[i])
		r.note(got[i].code == 0, true, "no differences")
		r.against(line{program: "kubectl diff --server-side", outcome: got[2]}, step.least)
		t.add(r)
	}
	return nil
}
