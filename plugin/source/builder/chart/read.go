package chart

import (
	"cmp"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"

	helmchart "helm.sh/helm/v4/pkg/chart/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

const notesFile = "NOTES.txt"

// read turns the output of the templates into objects and hooks. texts maps each
// template to its output.
func (r *Result) read(texts map[string]string, strictKeys bool, isKnownKey keyTest) error {
	var all []document
	for _, file := range slices.Sorted(maps.Keys(texts)) {
		if !isRoots(file) && !strings.HasSuffix(file, notesFile) {
			all = append(all, splitDocuments(file, texts[file])...)
		}
	}
	set, err := loadAll(all, isKnownKey, func(d document) (object.Set, []yamlio.Finding) { return d.loadRendered(strictKeys) })
	r.Warnings = append(r.Warnings, set.Warnings...)
	for _, o := range set.Objects {
		hook, isHook, warnings := helm.ReadHook(o)
		r.Warnings = append(r.Warnings, warnings...)
		switch {
		case !isHook:
			r.Objects = append(r.Objects, o)
		case len(hook.Events) > 0:
			r.Hooks = append(r.Hooks, hook)
		}
	}
	if err != nil {
		return err
	}
	slices.SortStableFunc(r.Objects, helm.CompareKinds)
	return nil
}

// readCRDs reads the crds/ directories of the chart and its sub-charts. Their files
// aren't templates.
func (r *Result) readCRDs(c *helmchart.Chart) error {
	files := c.CRDObjects()
	for i := range files { // Helm joins these names with the separator of the system
		files[i].Filename = filepath.ToSlash(files[i].Filename)
	}
	slices.SortFunc(files, func(a, b helmchart.CRD) int { return cmp.Compare(a.Filename, b.Filename) })
	var all []document
	for _, f := range files {
		all = append(all, splitDocuments(f.Filename, string(f.File.Data))...)
	}
	set, err := loadAll(all, isAnyKey, func(d document) (object.Set, []yamlio.Finding) { return d.load(false) })
	r.CRDs = set.Objects
	r.Warnings = append(r.Warnings, set.Warnings...)
	return err
}

// ReadOutput reads the files that "helm template --output-dir" has written, by their path.
func ReadOutput(texts map[string]string) (*Result, error) {
	r := &Result{}
	err := r.read(texts, false, isAnyKey)
	isFromCRDFile := func(o object.Object) bool { return IsCRDFile(o.Origin.File) }
	for _, o := range r.Objects {
		if isFromCRDFile(o) {
			r.CRDs = append(r.CRDs, o)
		}
	}
	r.Objects = slices.DeleteFunc(r.Objects, isFromCRDFile)
	return r, err
}

var crdFile = regexp.MustCompile(`^[^/]+/(charts/[^/]+/)*crds/`)

// IsCRDFile reports whether a file of that output comes from crds/ of a chart or of its sub-charts.
func IsCRDFile(path string) bool { return crdFile.MatchString(path) }
