package main

import (
	"fmt"
	"os"
	"path/filepath"
)

// startRounds is high, since a start is short and varies much.
const startRounds = 21

// startUp compares the time until the first output.
func (w *testbed) startUp(t *table) error {
	got, err := w.medians(startRounds, repeatCommands(tazuna("version", "--client"), kubectl("version", "--client"), helm("version")))
	if err != nil {
		return err
	}
	r := newRow(fmt.Sprint("start-up (version --client), median of ", startRounds), got[0])
	r.against(line{program: "kubectl version --client", outcome: got[1]}, 1)
	r.against(line{program: "helm version", outcome: got[2]}, 0)
	t.add(r)
	return nil
}

// sizeBudget limits the size of this program relative to kubectl. It contains kubectl's code,
// Helm's engine and the validation of schemas.
const sizeBudget = 1.35

// binarySize compares the sizes of the programs. They are in the memory column.
func (w *testbed) binarySize(t *table) error {
	sizes := map[string]float64{}
	for _, name := range []string{"kubectl-tazuna", "kubectl", "helm"} {
		info, err := os.Stat(filepath.Join(w.bin, name))
		if err != nil {
			return err
		}
		sizes[name] = float64(info.Size()) / (1 << 20)
	}
	size := func(name string) outcome {
		return outcome{mebibyte: sizes[name], seconds: -1, cpu: -1, requests: -1, writes: -1}
	}
	r := newRow("size of the program", size("kubectl-tazuna"))
	r.note(sizes["kubectl-tazuna"] <= sizeBudget*sizes["kubectl"], true, "≤ %g × kubectl", sizeBudget)
	for _, name := range []string{"kubectl", "helm"} {
		r.against(line{program: fmt.Sprintf("%s (%.2f×)", name, sizes[name]/sizes["kubectl-tazuna"]), outcome: size(name)}, 0)
	}
	t.add(r)
	return nil
}
