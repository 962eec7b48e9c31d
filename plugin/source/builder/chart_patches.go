package builder

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/git"
)

// chartPatches is the block kustomize of a manifest of type helm.
type chartPatches struct {
	file string
	text []byte
	// tree has the files that the patches name.
	tree *git.Tree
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
//
// A chart can have an object more than once, for example also as a hook, and kustomize refuses that.
// So each run of kustomize gets one version of every object, until all versions are patched.
func (p *chartPatches) apply(ctx context.Context, result *chart.Result) error {
	all := listTemplated(result.Objects, result.Hooks)
	for i := range result.CRDs {
		all = append(all, &result.CRDs[i])
	}
	versions, runs := groupVersions(all)
	original := map[*object.Object]object.Object{}
	for _, o := range all {
		original[o] = *o
	}
	for run := range runs {
		var input []object.Object
		for _, same := range versions {
			input = append(input, original[same[min(run, len(same)-1)]])
		}
		patched, err := p.patch(ctx, input)
		if err != nil {
			return fmt.Errorf("kustomize: %w", err)
		}
		for _, same := range versions {
			if run < len(same) {
				same[run].Body = patched[same[run].Ref()]
			}
		}
	}
	isDeleted := func(o object.Object) bool { return o.Body == nil }
	result.CRDs = slices.DeleteFunc(result.CRDs, isDeleted)
	result.Objects = slices.DeleteFunc(result.Objects, isDeleted)
	result.Hooks = slices.DeleteFunc(result.Hooks, func(h helm.Hook) bool { return isDeleted(h.Object) })
	return nil
}

// groupVersions groups the objects that kustomize takes for the same. It also returns the size of the
// largest group, which is at least 1.
func groupVersions(objects []*object.Object) (groups [][]*object.Object, largest int) {
	index := map[object.Ref]int{}
	for _, o := range objects {
		ref := o.Ref()
		ref.Namespace = cmp.Or(ref.Namespace, "default")
		i, known := index[ref]
		if !known {
			i = len(groups)
			index[ref] = len(groups)
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], o)
		largest = max(largest, len(groups[i]))
	}
	return groups, max(largest, 1)
}

// patch returns the patched bodies of distinct objects. Deleted objects are missing.
func (p *chartPatches) patch(ctx context.Context, objects []object.Object) (map[object.Ref]map[string]any, error) {
	patched, err := p.run(ctx, objects)
	if err != nil {
		return nil, err
	}
	before := byRef(objects)
	for _, o := range patched {
		if before[o.Ref()] == nil {
			return nil, fmt.Errorf("a patch renames an object to %s: use a kustomization with helmCharts for that", o.Ref())
		}
	}
	return byRef(patched), nil
}

func (p *chartPatches) run(ctx context.Context, objects []object.Object) ([]object.Object, error) {
	dir := canonicalPath(p.tree, filepath.Dir(p.file))
	disk := newOverlay(p.tree)
	read := &reading{tree: p.tree, file: p.file, isExcerpt: true, texts: map[string]bool{}}
	for _, o := range objects {
		read.recordSecret(o.Body)
	}
	for _, d := range read.parseDocuments(p.file, p.text) {
		patches := findValue(d.Root, "patches")
		if patches != nil {
			forEachItem(patches, kustomization{reading: read, dir: dir, file: p.file}.patch)
		}
	}
	rendered, err := encodeStream(objects)
	if err := errors.Join(append(read.errs, err)...); err != nil {
		return nil, err
	}
	for _, name := range konfig.RecognizedKustomizationFileNames() {
		disk.files[filepath.Join(dir, name)] = nil
	}
	disk.files[filepath.Join(dir, konfig.DefaultKustomizationFileName())] = p.text
	disk.files[filepath.Join(dir, renderedFile)] = rendered
	built, err := runUntil(ctx, disk, dir)
	if err != nil {
		return nil, read.explain(err)
	}
	set, err := read.loadOutput(built)
	return set.Objects, err
}

// withTree returns patches that read their files from the tree. p may be nil.
func (p *chartPatches) withTree(tree *git.Tree) *chartPatches {
	if p == nil {
		return nil
	}
	return &chartPatches{file: p.file, text: p.text, tree: tree}
}
