package chart

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/helm"

	helmchart "helm.sh/helm/v4/pkg/chart/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/yamlio"
)

const notesFile = "NOTES.txt"

// read turns the output of the templates into objects and hooks. texts maps each
// template to its output.
func (r *Result) read(texts map[string]string, strictKeys bool) error {
	var findings []yamlio.Finding
	var objects []object.Object
	for _, file := range slices.Sorted(maps.Keys(texts)) {
		if isRoots(file) || strings.HasSuffix(file, notesFile) {
			continue
		}
		for _, d := range documents(file, texts[file]) {
			set, faults := d.loadRendered(strictKeys)
			findings = append(findings, faults...)
			objects = append(objects, set.Objects...)
			r.Warnings = append(r.Warnings, set.Warnings...)
		}
	}
	for _, o := range objects {
		hook, isHook, warnings := helm.ReadHook(o)
		r.Warnings = append(r.Warnings, warnings...)
		switch {
		case !isHook:
			r.Objects = append(r.Objects, o)
		case len(hook.Events) > 0:
			r.Hooks = append(r.Hooks, hook)
		}
	}
	if len(findings) > 0 {
		return &OutputError{Findings: findings}
	}
	slices.SortStableFunc(r.Objects, helm.CompareKinds)
	return nil
}

// readCRDs reads the crds/ directories of the chart and its sub-charts. Their files
// aren't templates.
func (r *Result) readCRDs(c *helmchart.Chart) error {
	files := c.CRDObjects()
	slices.SortFunc(files, func(a, b helmchart.CRD) int { return cmp.Compare(a.Filename, b.Filename) })
	var findings []yamlio.Finding
	for _, f := range files {
		for _, d := range documents(f.Filename, string(f.File.Data)) {
			set, faults := d.load(false)
			findings = append(findings, faults...)
			r.CRDs = append(r.CRDs, set.Objects...)
			r.Warnings = append(r.Warnings, set.Warnings...)
		}
	}
	if len(findings) > 0 {
		return &OutputError{Findings: findings}
	}
	return nil
}

// ReadOutput reads the files that "helm template --output-dir" has written, by their path.
func ReadOutput(texts map[string]string) (*Result, error) {
	r := &Result{}
	return r, r.read(texts, false)
}
