package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

const (
	valuesName = "values"
	// valuesParts is the number of entries in the chart's values. Each becomes two objects.
	valuesParts = 8
	// maxSetFactor is the most CPU time that a build with --set may take, relative to one without.
	maxSetFactor = 1.2
	// maxDiffFactor is the same for a diff, relative to Helm's dry run. The diff renders the chart once more to judge the
	// undeclared keys, and this chart has almost no other cost.
	maxDiffFactor = 1.2
)

// partTemplates converts all values for each part, as the helpers of large application charts do.
const partTemplates = `{{- range $name := keys .Values.parts | sortAlpha }}
{{- $part := index (toYaml $.Values | fromYaml).parts $name }}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: {{ $name }}}
data:
  config.json: {{ toPrettyJson $part | quote }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: {{ $name }}}
spec:
  replicas: 0
  selector: {matchLabels: {app: {{ $name }}}}
  template:
    metadata: {labels: {app: {{ $name }}}}
    spec:
      containers: [{name: app, image: "example.test/{{ $name }}:{{ eq $name "part0" | ternary $.Values.tag 1 }}"}]
{{- end }}
`

// newValuesChart returns a chart whose templates do most of the work. The file prod.yaml has keys that the chart uses,
// and doesn't declare.
func newValuesChart() map[string]string {
	var defaults, prod strings.Builder
	defaults.WriteString("tag: 1\nparts:\n")
	prod.WriteString("parts:\n")
	for part := range valuesParts {
		fmt.Fprintf(&defaults, "  part%d:\n    fields:\n", part)
		for field := range 150 {
			fmt.Fprintf(&defaults, "    - {name: field%d, type: string, title: A title of the usual length, required: false}\n", field)
		}
		fmt.Fprintf(&prod, "  part%d: {files: [{name: reads, title: Raw reads}]}\n", part)
	}
	return map[string]string{
		"chart/Chart.yaml":           "apiVersion: v2\nname: values\nversion: 1.0.0\n",
		"chart/values.yaml":          defaults.String(),
		"chart/templates/parts.yaml": partTemplates,
		"prod.yaml":                  prod.String(),
	}
}

// valuesCommands returns the commands for one tag: two builds, the diffs and Helm's dry run, and the two releases.
func valuesCommands(dir string, tag int) []command {
	const helmName = "helm-" + valuesName
	set := fmt.Sprint("--set=tag=", tag)
	ours := func(verb, name string, more ...string) command {
		return tazuna(slices.Concat([]string{verb, name, "-n", name, "--chart", "chart", "--values", "prod.yaml"}, more)...).in(dir)
	}
	upgrade := func(more ...string) command {
		args := []string{"upgrade", "--install", helmName, "chart", "-n", helmName, "--create-namespace", "--values", "prod.yaml", set}
		return helm(slices.Concat(args, more)...).in(dir)
	}
	return []command{
		ours("build", valuesName),
		ours("build", valuesName, set),
		ours("diff", valuesName, set),
		ours("diff", helmName, set, "--from", "helm"),
		upgrade("--dry-run=server"),
		ours("apply", valuesName, set, "--yes", "--wait=false", "--create-namespace"),
		upgrade(),
	}
}

// values measures the CPU time for a release of that chart with one new image.
func (w *testbed) values(t *table, rounds int) error {
	dir := w.path(valuesName)
	first := valuesCommands(dir, 1)
	installs := first[len(first)-2:]
	if err := errors.Join(writeFiles(dir, newValuesChart()), w.all(installs...)); err != nil {
		return err
	}
	got, err := w.medians(rounds, func(round int) ([]command, error) { return valuesCommands(dir, round+2), nil })
	if err != nil {
		return err
	}
	plain := line{program: "the same without --set", outcome: got[0]}
	dryRun := line{program: "helm upgrade --dry-run", outcome: got[4]}
	upgrade := line{program: "helm upgrade", outcome: got[6]}
	add := func(verb string, ours outcome, other line, maxFactor float64) {
		r := newRow(fmt.Sprintf("%s of a chart with costly templates and --set, median of %d", verb, rounds), ours)
		r.note(ours.cpu <= maxFactor*other.cpu, false, "CPU time ≤ %g× %s", maxFactor, other.program)
		r.against(other, 0)
		t.add(r)
	}
	add("build", got[1], plain, maxSetFactor)
	add("diff", got[2], dryRun, maxDiffFactor)
	add("diff --from helm", got[3], dryRun, maxDiffFactor)
	add("apply", got[5], upgrade, 1)
	return nil
}
