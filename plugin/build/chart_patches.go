package build

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build/chart"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/yamlio"
)

// chartPatches is the block kustomize of a manifest of type helm.
type chartPatches struct {
	file string
	text []byte
}

// renderedFile is the name under which kustomize reads the objects of the chart.
const renderedFile = "objects of the chart"

func readChartPatches(r config.Reader, block *yamlio.Node, at string, m *config.Manifest) {
	text := "resources: [" + renderedFile + "]\n"
	var fields []yamlio.Field
	for _, key := range []string{"patches", "images", "replicas", "labels", "commonAnnotations"} {
		fields = append(fields, yamlio.Field{Key: key, Read: func(v *yamlio.Node, at string) {
			text += key + ":" + strings.ReplaceAll("\n"+string(r.Source(v, at)), "\n", "\n  ") + "\n"
		}})
	}
	r.Mapping(block, at, fields...)
	if o, ok := m.Options.(*helmOptions); ok {
		o.patches = &chartPatches{file: m.File, text: []byte(text)}
	}
}

// apply changes the objects and hooks of a chart. They keep their order and their origins.
func (p *chartPatches) apply(ctx context.Context, result *chart.Result) error {
	all := slices.Concat(result.CRDs, result.Objects)
	for _, h := range result.Hooks {
		all = append(all, h.Object)
	}
	patched, err := p.run(ctx, all)
	if err != nil {
		return fmt.Errorf("kustomize: %w", err)
	}
	before, after := byRef(all), byRef(patched)
	for _, o := range patched {
		if before[o.Ref()] == nil {
			return fmt.Errorf("kustomize: a patch renames an object to %s: use a kustomization with helmCharts for that", o.Ref())
		}
	}
	for _, list := range []*[]object.Object{&result.CRDs, &result.Objects} {
		for i, o := range *list {
			(*list)[i].Body = after[o.Ref()]
		}
		*list = slices.DeleteFunc(*list, func(o object.Object) bool { return o.Body == nil })
	}
	for i, h := range result.Hooks {
		result.Hooks[i].Object.Body = after[h.Object.Ref()]
	}
	result.Hooks = slices.DeleteFunc(result.Hooks, func(h helm.Hook) bool { return h.Object.Body == nil })
	return nil
}

func (p *chartPatches) run(ctx context.Context, objects []object.Object) ([]object.Object, error) {
	dir, disk := canonical(filepath.Dir(p.file)), newOverlay()
	read := &reading{file: p.file, texts: map[string]bool{}}
	for _, o := range objects {
		read.keep(o.Body)
	}
	for _, d := range read.documents(p.file, p.text) {
		if patches := valueOf(d.Root, "patches"); patches != nil {
			each(patches, kustomization{reading: read, dir: dir, file: p.file}.patch)
		}
	}
	rendered, err := streamOf(objects)
	if err := errors.Join(append(read.errs, err)...); err != nil {
		return nil, err
	}
	for _, name := range konfig.RecognizedKustomizationFileNames() {
		disk.files[filepath.Join(dir, name)] = nil
	}
	disk.files[filepath.Join(dir, konfig.DefaultKustomizationFileName())], disk.files[filepath.Join(dir, renderedFile)] = p.text, rendered
	built, err := runUntil(ctx, disk, dir)
	if err != nil {
		return nil, read.explain(err)
	}
	set, err := read.objects(built)
	return set.Objects, err
}
