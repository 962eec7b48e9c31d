package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

const (
	unselectedCharts = 5
	// maxSelectionFactor limits the CPU time for one manifest of a project, relative to that manifest alone.
	maxSelectionFactor = 3
)

// selection measures one small manifest of a project whose other manifests are charts with costly templates.
func (w *testbed) selection(t *table, rounds int) error {
	var others strings.Builder
	for i := range unselectedCharts {
		fmt.Fprintf(&others, "  - {name: unselected-%[1]d, type: helm, path: chart, helm: {namespace: unselected-%[1]d, createNamespace: true}}\n", i)
	}
	return w.measureSelected(t, rounds, "beside-charts", newValuesChart(), others.String(), []string{"diff"}, applyAtOnce)
}

var applyAtOnce = []string{"apply", "--yes", "--wait=false"}

// measureSelected installs a project with a small manifest and others, and runs commands for that manifest. Its name
// is also its namespace and the directory.
func (w *testbed) measureSelected(t *table, rounds int, name string, files map[string]string, others string, commands ...[]string) error {
	files["web.yaml"] = everydayObjects
	files["alone.yaml"] = fmt.Sprintf("spec:\n  manifests:\n  - {name: %s, type: yaml, path: web.yaml}\n", name)
	files["tazuna.yaml"] = files["alone.yaml"] + others
	dir := w.path(name)
	if err := w.commitFiles(dir, files); err != nil {
		return err
	}
	install := tazuna("apply", "-n", name, "--yes", "--wait=false", "--summary").in(dir)
	if err := w.all(kubectl("create", "namespace", name), install); err != nil {
		return err
	}

	tag := 1
	newCommand := func(file string, args []string) command {
		tag++
		return tazuna(slices.Concat(args, []string{name, "-f", file, "-n", name, "--image", fmt.Sprint(everydayImage, ":", tag)})...).in(dir)
	}
	var failed error
	for _, args := range commands {
		work := fmt.Sprintf("%s of one manifest %s", strings.Join(args, " "), strings.ReplaceAll(name, "-", " "))
		failed = errors.Join(failed, w.compareCPU(t, work, "alone in its tazuna.yaml", rounds, maxSelectionFactor, func(int) ([]command, error) {
			return []command{newCommand("tazuna.yaml", args), newCommand("alone.yaml", args)}, nil
		}))
	}
	return failed
}
