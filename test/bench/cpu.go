package main

import (
	"fmt"
)

// compareCPU adds a row in which the first command may take the CPU time of the second one, times most.
func (w *testbed) compareCPU(t *table, work, other string, rounds int, most float64, commands func(int) ([]command, error)) error {
	got, err := w.medians(rounds, commands)
	if err != nil {
		return err
	}
	r := newRow(fmt.Sprintf("%s, median of %d", work, rounds), got[0])
	r.comparesCPU = true
	r.against(line{program: other, outcome: got[1]}, 0)
	r.note(got[0].cpu <= most*got[1].cpu, false, "≤ %g× the CPU time (%.2f×)", most, got[0].cpu/got[1].cpu)
	t.add(r)
	return nil
}

func repeatCommands(commands ...command) func(int) ([]command, error) {
	return func(int) ([]command, error) { return commands, nil }
}
