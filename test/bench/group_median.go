package main

import (
	"cmp"
	"fmt"
	"slices"
)

// medianObjects is the size of the set in the group median.
const medianObjects = 1000

// median lets the plugin and kubectl take turns, and reports the median of each step. Single runs
// on a shared machine differ too much for the figures of the README.
func (w *world) median(t *table, rounds int) error {
	runs := map[string][]outcome{}
	for round := range rounds {
		if err := w.medianRound(round, runs); err != nil {
			return err
		}
	}
	middle := func(step string) outcome {
		slices.SortFunc(runs[step], func(a, b outcome) int { return cmp.Compare(a.seconds, b.seconds) })
		return runs[step][rounds/2]
	}
	for _, step := range []struct {
		work, ours, theirs string
		least              float64
	}{
		{"first install", "install", "kubectl apply", 1.5},
		{"unchanged diff without the cache", "first diff", "kubectl diff", 15},
		{"unchanged diff", "diff", "kubectl diff", 20},
	} {
		r := newRow(fmt.Sprintf("%s of %d, median of %d", step.work, medianObjects, rounds), middle(step.ours))
		r.against(line{program: step.theirs + " --server-side", outcome: middle(step.theirs)}, step.least)
		t.add(r)
	}
	return nil
}

// medianRound runs each step once, in new namespaces.
func (w *world) medianRound(round int, runs map[string][]outcome) error {
	name, other := fmt.Sprint("median-", round), fmt.Sprint("median-kubectl-", round)
	ours, err := w.mixed(name, medianObjects, 1)
	if err != nil {
		return err
	}
	theirs, err := w.mixed(other, medianObjects, 1)
	if err != nil {
		return err
	}
	if err := w.all(kubectl("create", "namespace", name), kubectl("create", "namespace", other)); err != nil {
		return err
	}
	diff := tazuna("diff", "-f", ours, "--manifest", name, "--summary")
	for _, step := range []struct {
		name string
		command
	}{
		{"install", tazuna("apply", "-f", ours, "--manifest", name, "--summary", "-y", "--wait=false")},
		{"kubectl apply", kubectl("apply", "--server-side", "-f", theirs)},
		{"first diff", diff},
		{"kubectl diff", kubectl("diff", "--server-side", "-f", theirs)},
		{"diff", diff},
	} {
		got, err := w.counted(step.command)
		if err != nil {
			return err
		}
		runs[step.name] = append(runs[step.name], got)
	}
	return nil
}
