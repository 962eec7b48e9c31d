package main

import (
	"errors"
	"fmt"
	"strings"
)

const (
	largeChartName = "large-chart"
	// maxTemplateFactor is the most that an unchanged diff may take, relative to helm template.
	maxTemplateFactor = 1.5
)

// definitionHead has the argument number.
const definitionHead = `{{- if .Values.crds.install }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: kind%[1]ds.bench.example
  labels: {{- include "labels" . | nindent 4 }}
spec:
  group: bench.example
  names: {kind: Kind%[1]d, plural: kind%[1]ds}
  scope: Namespaced
  versions:
  - name: v1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
`

// writeSchema writes a schema with a number of fields at each level. One leaf in five has a description.
func writeSchema(out *strings.Builder, indent string, widths ...int) {
	fmt.Fprintf(out, "%stype: object\n%[1]sproperties:\n", indent)
	for i := range widths[0] {
		if fmt.Fprintf(out, "%s  someField%d:\n", indent, i); len(widths) > 1 {
			writeSchema(out, indent+"    ", widths[1:]...)
			continue
		}
		if fmt.Fprintf(out, "%s    type: string\n", indent); i%5 == 0 {
			fmt.Fprintf(out, "%s    description: This field has a description of the usual length.\n", indent)
		}
	}
}

// newLargeChart returns a chart with the shape of an operator's: 55 objects and 1.9 MB, most of it three
// CRDs, and values with many comments.
func newLargeChart() map[string]string {
	files := map[string]string{
		"Chart.yaml":             "apiVersion: v2\nname: large\nversion: 1.0.0\n",
		"templates/_helpers.tpl": "{{- define \"labels\" -}}\nchart: {{ .Chart.Name }}\nrelease: {{ tpl .Values.release . }}\n{{- end }}",
		"tazuna.yaml":            fmt.Sprintf("spec: {manifests: [{name: %s, type: helm, path: ., helm: {namespace: %[1]s, createNamespace: true}}]}", largeChartName),
		"values.yaml":            "crds: {install: true}\nrelease: '{{ .Release.Name }}'\n",
	}
	for i, width := range []int{16, 4, 1} {
		var schema strings.Builder
		writeSchema(&schema, "        ", 1, 1, width, 4, 5, 6, 5)
		files[fmt.Sprintf("templates/crd-%d.yaml", i)] = fmt.Sprintf(definitionHead, i) + schema.String() + "{{- end }}\n"
	}
	for i := range 52 {
		text := strings.Replace(object(i, "{{ .Release.Namespace }}", 1), "app: bench", `{{ include "labels" . | replace "\n" ", " }}`, 1)
		files[fmt.Sprintf("templates/object-%d.yaml", i)] = fmt.Sprintf("{{- if .Values.part%d.option0 }}\n%s{{- end }}\n", i, strings.Replace(text, "{{{", "{ {{", 1))
		files["values.yaml"] += fmt.Sprintf("part%d:\n", i)
		for option := range 25 {
			files["values.yaml"] += fmt.Sprintf("  # -- An option with a comment of the usual length, which says what it does. Default: true\n  option%d: true\n", option)
		}
	}
	return files
}

// largeChart measures an unchanged diff of that chart with the cache.
func (w *testbed) largeChart(t *table, rounds int) error {
	dir := w.path(largeChartName)
	diff, template := tazuna("diff", "--summary").in(dir), helm("template", largeChartName, dir, "-n", largeChartName)
	if err := errors.Join(writeFiles(dir, newLargeChart()), w.all(tazuna("apply", "--yes", "--summary").in(dir), diff)); err != nil {
		return err
	}
	got, err := w.medians(rounds, func(int) ([]command, error) { return []command{diff, template}, nil })
	if err != nil {
		return err
	}
	rendered := got[1].stdout
	r := newRow(fmt.Sprintf("unchanged diff of a chart with %d objects and %.1f MB, median of %d", strings.Count(rendered, "\nkind: "), float64(len(rendered))/1e6, rounds), got[0])
	r.note(got[0].code == 0, true, "no differences")
	r.note(got[0].seconds <= maxTemplateFactor*got[1].seconds, false, "≤ %g× helm template", maxTemplateFactor)
	r.against(line{program: title(template), outcome: got[1]}, 0)
	t.add(r)
	return nil
}
