package run

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/saved"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/images"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/target"
)

// deployedImages are the images of --keep-images and --images-from.
type deployedImages struct {
	list []saved.Image
	// choice is empty if a saved plan has the list.
	choice images.Choice
}

// readDeployedImages returns no images unless a flag asks for them.
func readDeployedImages(ctx context.Context, ws *workspace) (deployedImages, error) {
	if !ws.loaded.Source.UsesDeployedImages() {
		return deployedImages{}, nil
	}
	choice, err := readImageChoice(ctx, ws)
	if err != nil {
		return deployedImages{}, err
	}
	return deployedImages{list: choice.List(), choice: choice}, nil
}

// parse returns the images by manifest.
func (d deployedImages) parse() (map[string]override.Images, error) {
	byManifest := map[string]override.Images{}
	for _, i := range d.list {
		parsed, err := override.ParseImages([]string{i.Name + "=" + i.Image})
		if err != nil {
			return nil, fmt.Errorf("manifest %s: the image of %s: %w", i.Manifest, toImageSource(i), err)
		}
		byManifest[i.Manifest] = append(byManifest[i.Manifest], parsed...)
	}
	return byManifest, nil
}

func readImageChoice(ctx context.Context, ws *workspace) (c images.Choice, err error) {
	c = images.Choice{Typed: sets.New[string](), Keeps: ws.loaded.Source.KeepImages, From: ws.loaded.Source.ImagesFrom}
	for _, item := range ws.loaded.Overrides.Images.Items() {
		c.Typed.Insert(item.Key)
	}
	awaitOwn := cluster.ReadAhead(func() (map[string]images.Overrides, error) {
		return readDeployedOverrides(ctx, ws, ws.lookup, func(name string) (*state.Record, error) {
			return ws.records[name], nil
		})
	})
	if c.From != "" {
		c.Source, err = readSourceImages(ctx, ws, c.From)
		if err != nil {
			return c, fmt.Errorf("--images-from %s: %w", c.From, err)
		}
	}
	c.Own, err = awaitOwn()
	return c, err
}

func readSourceImages(ctx context.Context, ws *workspace, environment string) (map[string]images.Overrides, error) {
	source, err := ws.lookup.OpenEnvironment(ctx, environment)
	if err != nil {
		return nil, err
	}
	source.Client.ReadKindsAhead(ctx)
	source.ReadAhead(ctx, slices.Collect(maps.Keys(ws.records)))
	return readDeployedOverrides(ctx, ws, source, func(name string) (*state.Record, error) {
		_, rec, err := source.Find(ctx, source.NewRequest(target.Single, name))
		if err != nil {
			return nil, err
		}
		return rec, errors.Join(rec.BodiesErr, source.CheckProject(ctx, rec))
	})
}

// readDeployedOverrides also reads the manifests that aren't selected, since they may share objects with the others.
// The run doesn't write them, so an error only makes their overrides unknown.
func readDeployedOverrides(
	ctx context.Context, ws *workspace, k *records.Lookup, find func(string) (*state.Record, error),
) (map[string]images.Overrides, error) {
	names := slices.Sorted(maps.Keys(ws.records))
	found := make([]images.Overrides, len(names))
	failed := forEachHistory(names, func(i int) error {
		rec, err := find(names[i])
		if err != nil {
			return err
		}
		found[i], err = images.Read(ctx, k, rec)
		return err
	})
	byManifest := map[string]images.Overrides{}
	for i, name := range names {
		if failed[i] != nil && ws.loaded.Selected[name] {
			return nil, fmt.Errorf("find the deployed images of manifest %s: %w", name, failed[i])
		}
		if failed[i] != nil {
			found[i].ReadErr = failed[i]
		}
		byManifest[name] = found[i]
	}
	return byManifest, nil
}

// check refuses a build that lacks a deployed image. Otherwise it names each image and its origin.
func (d deployedImages) check(l *input.Loaded, results []build.Result, remarks *plan.Findings) error {
	if !l.Source.UsesDeployedImages() {
		return nil
	}
	results = slice.Filter(results, func(r build.Result) bool { return l.Selected[r.Manifest] })
	if err := d.choice.Check(results); err != nil {
		return host.Refuse("%w", err)
	}
	for _, r := range results {
		for _, text := range d.describe(r, l.Overrides.Images) {
			remarks.Add(plan.Note(plan.TypeImage, "manifest %s: %s", r.Manifest, text).In(r.Manifest))
		}
	}
	return nil
}

// checkMovedImages refuses a plan that gives the image of the files to a workload of another manifest.
func checkMovedImages(p *Planned) error {
	if !p.loaded.Source.UsesDeployedImages() {
		return nil
	}
	overrides := map[string][]override.Item{}
	for _, r := range p.files.results {
		overrides[r.Manifest] = r.Overrides
	}
	for _, o := range p.Plan.Objects {
		if o.Op == plan.OpNone || !hasMovedTo(p.records[o.Manifest], o) {
			continue
		}
		if err := images.CheckMoved(o.Live, o.Desired.Body, overrides[o.Manifest]); err != nil {
			return host.Refuse("manifest %s: %s: %w", o.Manifest, o.Ref, err)
		}
	}
	return nil
}

// hasMovedTo reports whether an object is new to a record, and has the label of a manifest.
func hasMovedTo(rec *state.Record, o *plan.Object) bool {
	if rec == nil || fields.TextAt(o.Live, "metadata", "labels", state.PartOfLabel) == "" {
		return false
	}
	_, isRecorded := rec.Find(o.Ref)
	return !isRecorded
}

func (d deployedImages) describe(r build.Result, typed override.Images) (notes []string) {
	for _, item := range typed.Items() {
		if slices.Contains(r.Overrides, item) {
			notes = append(notes, fmt.Sprintf("image %s is from --image", item.FormatImage()))
		}
	}
	for _, i := range d.list {
		item := toOverride(i)
		switch {
		case i.Manifest != r.Manifest:
		case slices.Contains(r.Overrides, item):
			notes = append(notes, fmt.Sprintf("image %s is from %s", item.FormatImage(), toImageSource(i)))
		default:
			notes = append(notes, fmt.Sprintf("image %s of %s is dropped, because the files no longer use it",
				item.FormatImage(), toImageSource(i)))
		}
	}
	for _, name := range images.ListFromFiles(r) {
		ended := d.choice.Own[r.Manifest].ByName[name]
		if ended.Revision > 0 {
			notes = append(notes, fmt.Sprintf("image %s is from the files, because revision %d has no override for it",
				name, ended.Revision))
		}
	}
	return notes
}

// listItems returns the images of a manifest, also those that its files don't use.
func (d deployedImages) listItems(manifest string) (items []override.Item) {
	for _, i := range d.list {
		if i.Manifest == manifest {
			items = append(items, toOverride(i))
		}
	}
	return items
}

// findSource returns a zero value for a typed image.
func (d deployedImages) findSource(manifest, name string) history.ImageSource {
	for _, i := range d.list {
		if i.Manifest == manifest && i.Name == name {
			return toImageSource(i)
		}
	}
	return history.ImageSource{}
}

func toOverride(i saved.Image) override.Item {
	return override.Item{Flag: override.FlagImage, Key: i.Name, Value: i.Image}
}

func toImageSource(i saved.Image) history.ImageSource {
	return history.ImageSource{Environment: i.Environment, Revision: i.Revision}
}
