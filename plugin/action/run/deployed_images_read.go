package run

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/images"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/targeting"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// readDeployedImages returns the images of the selected manifests, if a flag or the tazuna.yaml asks for them.
func readDeployedImages(ctx context.Context, set *manifestSet) (deployedImages, error) {
	if !set.conn.loaded.UsesDeployedImages() {
		return deployedImages{}, nil
	}
	d := deployedImages{choice: images.Choice{
		Typed:  sets.New[string](),
		Keeps:  set.conn.loaded.KeepsImages(),
		From:   set.conn.loaded.Source.ImagesFrom,
		Own:    map[string]images.Overrides{},
		Source: map[string]images.Overrides{},
	}}
	for _, item := range set.conn.loaded.Overrides.Images.Items() {
		d.choice.Typed.Insert(item.Key)
	}
	err := d.read(ctx, set, slice.Filter(slices.Sorted(maps.Keys(set.records)), set.conn.isSelected))
	return d, err
}

func (conn *connection) isSelected(manifest string) bool { return conn.loaded.Selected[manifest] }

// read adds the images of manifests.
func (d *deployedImages) read(ctx context.Context, set *manifestSet, names []string) error {
	awaitOwn := cluster.ReadAhead(func() (map[string]images.Overrides, error) {
		return set.conn.readOwnOverrides(ctx, names, set.records)
	})
	if err := d.readSource(ctx, set, names); err != nil {
		return err
	}
	own, err := awaitOwn()
	if err != nil {
		return err
	}
	maps.Copy(d.choice.Own, own)
	d.list = d.choice.List()
	return nil
}

func (d *deployedImages) readSource(ctx context.Context, set *manifestSet, names []string) error {
	if d.choice.From == "" {
		return nil
	}
	found, err := set.conn.openImageSource(ctx).read(ctx, names)
	if err != nil {
		return fmt.Errorf("--images-from %s: %w", d.choice.From, err)
	}
	maps.Copy(d.choice.Source, found)
	return nil
}

// imageSource reads the overrides in the environment of --images-from.
type imageSource struct {
	conn   *connection
	lookup *records.Lookup
	// awaitSelected returns the overrides of the selected manifests.
	awaitSelected func() (map[string]images.Overrides, error)
}

// readImageSourceAhead must be called before the discovery of kinds. The client of the source may fill the same cache
// on disk, and charts would then need a second discovery, since they trust no cache.
func (conn *connection) readImageSourceAhead(ctx context.Context) {
	if slices.ContainsFunc(conn.loaded.Manifests, func(m builder.Manifest) bool { return builder.HasReleases(m.Type) }) {
		conn.client.SkipCachedKinds(ctx)
	}
	conn.openImageSource(ctx)
}

// openImageSource starts the requests for the selected manifests, once in a run.
func (conn *connection) openImageSource(ctx context.Context) *imageSource {
	if conn.imageSource != nil {
		return conn.imageSource
	}
	lookup, err := conn.lookup.OpenEnvironment(ctx, conn.loaded.Source.ImagesFrom)
	source := &imageSource{conn: conn, lookup: lookup}
	source.awaitSelected = cluster.ReadAhead(func() (map[string]images.Overrides, error) {
		if err != nil {
			return nil, err
		}
		lookup.Client.ReadKindsAhead(ctx)
		return source.readRecords(ctx, slice.Filter(slices.Sorted(maps.Keys(conn.loaded.Selected)), conn.isSelected))
	})
	conn.imageSource = source
	return source
}

// read returns the overrides of the selected manifests, and of further ones.
func (s *imageSource) read(ctx context.Context, names []string) (map[string]images.Overrides, error) {
	selected, err := s.awaitSelected()
	if err != nil {
		return nil, err
	}
	found, err := s.readRecords(ctx, slice.Reject(names, s.conn.isSelected))
	if err != nil {
		return nil, err
	}
	maps.Copy(found, selected)
	return found, nil
}

func (s *imageSource) readRecords(ctx context.Context, names []string) (map[string]images.Overrides, error) {
	s.lookup.ReadAhead(ctx, names)
	return s.conn.readOverrides(ctx, s.lookup, names, func(name string) (*state.Record, error) {
		_, rec, err := s.lookup.Find(ctx, s.lookup.NewRequest(targeting.Single, name))
		if err != nil {
			return nil, err
		}
		return rec, errors.Join(rec.BodiesErr, s.lookup.CheckProject(ctx, rec))
	})
}

func (conn *connection) readOwnOverrides(
	ctx context.Context, names []string, known map[string]*state.Record,
) (map[string]images.Overrides, error) {
	return conn.readOverrides(ctx, conn.lookup, names, func(name string) (*state.Record, error) { return known[name], nil })
}

// readOverrides only fails for a selected manifest. The run doesn't write the others, so an error makes their
// overrides unknown.
func (conn *connection) readOverrides(
	ctx context.Context, k *records.Lookup, names []string, find func(string) (*state.Record, error),
) (map[string]images.Overrides, error) {
	found := make([]images.Overrides, len(names))
	failed := cluster.TryEach(names, func(i int, name string) error {
		rec, err := find(name)
		if err != nil {
			found[i].ReadErr = err
			return err
		}
		found[i], err = images.Read(ctx, k, rec)
		if err != nil {
			found[i] = images.Unknown(rec, err)
		}
		return err
	})
	byManifest := map[string]images.Overrides{}
	for i, name := range names {
		if failed[i] != nil && conn.isSelected(name) {
			return nil, fmt.Errorf("find the deployed overrides of manifest %s: %w", name, failed[i])
		}
		byManifest[name] = found[i]
	}
	return byManifest, nil
}

// completeImages reads the other manifests whose overrides matter, which only a build shows. It reports whether that
// adds an image.
func (f *builtFiles) completeImages(ctx context.Context) (bool, error) {
	if f.saved != nil || !f.conn.loaded.UsesDeployedImages() {
		return false, nil
	}
	d := &f.images
	before := d.list
	sharing := slice.Reject(sets.List(images.ListSharing(f.results)), f.conn.isSelected)
	if err := d.read(ctx, f.set, sharing); err != nil {
		return false, err
	}
	if slices.ContainsFunc(f.results, f.lacksSourceRecord) { // Choice.Check then asks the other manifests
		if err := d.readSource(ctx, f.set, slices.Sorted(maps.Keys(f.set.records))); err != nil {
			return false, err
		}
	}
	if err := f.inheritImages(ctx); err != nil {
		return false, err
	}

	d.list = d.choice.List()
	d.isComplete = true
	return !reflect.DeepEqual(before, d.list), nil
}

func (f *builtFiles) lacksSourceRecord(r builder.Result) bool {
	return f.conn.isSelected(r.Manifest) && f.images.choice.Source[r.Manifest].Result == "" && len(images.ListFromFiles(r)) > 0
}

// inheritImages gives new workloads the overrides of other manifests.
func (f *builtFiles) inheritImages(ctx context.Context) error {
	all := maps.Clone(f.set.records)
	f.findRemovedManifests(ctx)
	for _, m := range f.removed {
		all[m.record.Manifest] = m.record
	}
	project := images.NewProject(all, f.results)
	var inheritances []images.Inheritance
	for _, r := range f.results {
		if f.conn.isSelected(r.Manifest) {
			inheritances = append(inheritances, project.ListInheritances(r)...)
		}
	}

	choice := f.images.choice
	donors := sets.New[string]()
	for _, in := range inheritances {
		donors.Insert(in.Donors...)
	}
	known, err := f.conn.readOwnOverrides(ctx, sets.List(donors.Difference(sets.KeySet(choice.Own))), all)
	if err != nil {
		return err
	}
	maps.Copy(known, choice.Own)
	for _, in := range inheritances {
		choice.Inherit(in, known)
	}
	return nil
}
