package main

import (
	"cmp"
	"io"
	"slices"
)

// longRounds is the number of runs for the median of work that takes many seconds.
const longRounds = 3

// addMedians plays a scenario that adds the same rows in each round, and adds the median of each row. One round is enough
// if no budget depends on the speed of the machine. After an error, it adds the rows of the failed round.
func (t *table) addMedians(scenario func(t *table, round int) error) error {
	var rounds [][]*row
	for round := range longRounds {
		one := &table{out: io.Discard}
		err := scenario(one, round)
		if err != nil || !slices.ContainsFunc(one.rows, (*row).dependsOnSpeed) {
			for _, r := range one.rows {
				t.add(r)
			}
			return err
		}
		rounds = append(rounds, one.rows)
	}
	for i := range rounds[0] {
		var runs []*row
		for _, rows := range rounds {
			runs = append(runs, rows[i])
		}
		t.add(findMedianRow(runs))
	}
	return nil
}

// findMedianRow orders the runs by their exceeded budgets, and then by time. So the median keeps its budgets if most runs
// do. A count must hold in every run, so a run that exceeds one is the result.
func findMedianRow(runs []*row) *row {
	if i := slices.IndexFunc(runs, (*row).exceedsCount); i >= 0 {
		return runs[i]
	}
	return slices.SortedFunc(slices.Values(runs), func(a, b *row) int {
		return cmp.Or(cmp.Compare(a.countExceeded(), b.countExceeded()), cmp.Compare(a.ours().seconds, b.ours().seconds))
	})[len(runs)/2]
}

func (r *row) dependsOnSpeed() bool {
	return slices.ContainsFunc(r.budgets, func(b budget) bool { return !b.count })
}

func (r *row) exceedsCount() bool {
	return slices.ContainsFunc(r.budgets, func(b budget) bool { return b.count && !b.kept })
}

func (r *row) countExceeded() (n int) {
	for _, b := range r.budgets {
		if !b.kept {
			n++
		}
	}
	return n
}
