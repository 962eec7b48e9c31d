package builder

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chartsource"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// renderHelmChart renders one chart. Its hooks are ordinary objects, as in kustomize. Build drops some of them later.
func (b Builder) renderHelmChart(
	ctx context.Context, m Manifest, c types.HelmChart, dir, home string,
) (object.Set, error) {
	if c.Name == "" || c.NameTemplate != "" {
		return object.Set{}, errors.New("wanted name, and releaseName instead of nameTemplate")
	}
	r := release{
		name:        cmp.Or(c.ReleaseName, "release-name"),
		namespace:   c.Namespace,
		source:      b.sourceIn(home, c, m.Within),
		includeCRDs: c.IncludeCRDs,
		kubeVersion: c.KubeVersion,
		apiVersions: c.ApiVersions,
	}
	var err error
	r.values, err = b.inflationValues(ctx, m, c, dir, r.source)
	if err != nil {
		return object.Set{}, err
	}
	all, err := b.render(ctx, r)
	if err != nil {
		return object.Set{}, err
	}
	for _, h := range all.releases[0].Hooks {
		if !c.SkipHooks && (!c.SkipTests || !slices.Contains(h.Events, "test")) {
			all.Objects = append(all.Objects, h.Object)
		}
	}
	set := object.Set{Objects: all.Objects}
	set.Warnings = slice.Filter(all.Warnings, func(w object.Warning) bool { return w.IsMistake })
	for _, text := range all.releases[0].UnusedValues {
		set.Warnings = append(set.Warnings, object.Warning{Text: text})
	}
	return set, nil
}

// sourceIn prefers a chart in the directory where kustomize keeps its charts.
func (b Builder) sourceIn(home string, c types.HelmChart, within string) chartsource.Source {
	if c.Repo != "" && c.Version != "" {
		home = filepath.Join(home, c.Name+"-"+c.Version)
	}
	if c.Devel && c.Version == "" {
		c.Version = ">0.0.0-0"
	}
	_, err := b.Files.Stat(filepath.Join(home, c.Name))
	switch {
	case err == nil || c.Repo == "":
		return chartsource.Source{Path: filepath.Join(home, c.Name), Within: within}
	case chartsource.IsOCI(c.Repo):
		return chartsource.Source{Name: strings.TrimSuffix(c.Repo, "/") + "/" + c.Name, Version: c.Version}
	}
	return chartsource.Source{Name: c.Name, Repository: c.Repo, Version: c.Version}
}

func (b Builder) inflationValues(
	ctx context.Context, m Manifest, c types.HelmChart, dir string, s chartsource.Source,
) (map[string]any, error) {
	read := func(file string) ([]byte, error) {
		data, err := b.readWithin(dir, below(dir, file))
		if err != nil {
			return nil, fmt.Errorf("wanted a file in or below the directory of the kustomization: %w", err)
		}
		return b.decrypt(ctx, m, data, below(dir, file))
	}
	var valuesFiles []string
	if c.ValuesFile != "" {
		valuesFiles = []string{c.ValuesFile}
	}
	values, err := mergedValues(valuesFiles, read, nil, "")
	if err != nil {
		return nil, err
	}
	switch {
	case len(c.ValuesInline) == 0:
	case c.ValuesMerge == "" || c.ValuesMerge == "override":
		values = chart.MergeValues(values, c.ValuesInline)
	case c.ValuesMerge == "replace":
		values = c.ValuesInline
	case c.ValuesMerge != "merge":
		return nil, fmt.Errorf("valuesMerge: wanted merge, override or replace, found %q", c.ValuesMerge)
	case c.ValuesFile != "":
		values = chart.MergeValues(c.ValuesInline, values)
	default:
		own, err := b.fetcher().Fetch(ctx, s)
		if err != nil {
			return nil, err
		}
		values = chart.MergeValues(c.ValuesInline, own.Defaults())
	}
	more, err := mergedValues(c.AdditionalValuesFiles, read, nil, "")
	return chart.MergeValues(values, more), err
}

func below(dir, path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(dir, path)
}

func encodeStream(objects []object.Object) ([]byte, error) {
	all := []byte{}
	for _, o := range objects {
		text, err := yamlio.Encode(fillEmptyAnnotations(o.Body))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", o.Ref(), err)
		}
		all = append(append(all, "---\n"...), text...)
	}
	return all, nil
}

// fillEmptyAnnotations gives an empty text to annotations without a value. kustomize would take null for their text.
func fillEmptyAnnotations(body map[string]any) map[string]any {
	isNull := func(value any) bool { return value == nil }
	annotations := fields.MapAt(body, "metadata", "annotations")
	if len(annotations) == 0 || !object.HasScalar(annotations, isNull) {
		return body
	}
	body = object.Copy(body)
	annotations = fields.MapAt(body, "metadata", "annotations")
	for key, value := range annotations {
		if isNull(value) {
			annotations[key] = ""
		}
	}
	return body
}
