package builder

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chartsource"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/registry"
)

// ChartUse is a chart that a manifest renders.
type ChartUse struct {
	// Manifest and Release name the manifest and the release that render the chart.
	// Namespace may be empty.
	Manifest, Release, Namespace string
	// Chart is the name, path or address of the chart without its version.
	Chart string
	// Repository is the address of the chart's repository. It is empty for a chart on
	// disk or in an OCI registry.
	Repository string
	// Version is the version that the file requires. For a chart on disk it is the
	// chart's own version. Empty means the highest version.
	Version string
	// File and Line are the position of the release. They are empty for a manifest of
	// type helm, because the manifest itself defines the release.
	File   string
	Line   int
	source chartsource.Source
}

// Charts lists the charts of a manifest in the order of the file. It reads charts on
// disk for their version. It fetches nothing except the artifact that contains the
// manifest. The list is empty for manifest types without charts.
func (b Builder) Charts(ctx context.Context, m Manifest) ([]ChartUse, error) {
	uses, err := listCharts(ctx, b, m)
	if err != nil {
		return nil, fmt.Errorf("list the charts of %s: %w", describeManifest(m.Name, m.Path), err)
	}
	return uses, nil
}

func listCharts(ctx context.Context, b Builder, m Manifest) ([]ChartUse, error) {
	t, known := typeNamed(m.Type)
	if known && t.charts != nil {
		return t.charts(ctx, b, m)
	}
	return nil, nil
}

func chartsOfORAS(ctx context.Context, b Builder, m Manifest) (all []ChartUse, err error) {
	err = unpackArtifact(ctx, b, m, func(o *orasOptions, inner Manifest, dir string) error {
		all, err = listCharts(ctx, b, inner)
		for i := range all {
			all[i].File = o.replaceTempDir(all[i].File, dir)
			all[i].Chart = o.replaceTempDir(all[i].Chart, dir)
		}
		return err
	})
	return all, err
}

func chartOfHelm(ctx context.Context, b Builder, m Manifest) ([]ChartUse, error) {
	o, ok := m.Options.(*helmOptions)
	if !ok {
		return nil, errors.New("the manifest has no helm options")
	}
	source := o.source(m)
	var err error
	source.Username, source.Password, err = o.server.credentials(b.LookupEnv)
	if err != nil {
		return nil, err
	}
	use := ChartUse{Manifest: m.Name, Release: o.release, Namespace: o.namespace}
	if use.Release == "" {
		use.Release = m.Name
	}
	err = b.describe(ctx, &use, source)
	return []ChartUse{use}, err
}

func chartsOfHelmfile(ctx context.Context, b Builder, m Manifest) ([]ChartUse, error) {
	_, file, err := b.readHelmfile(ctx, m)
	if err != nil {
		return nil, err
	}
	var all []ChartUse
	for _, r := range file.Releases {
		source, err := file.Source(r)
		if err != nil {
			return nil, err
		}
		if source.Path != "" {
			source.Within = m.Within
		}
		use := ChartUse{Manifest: m.Name, Release: r.Name, Namespace: r.Namespace, File: file.Path, Line: r.Line}
		if use.Namespace == "" {
			use.Namespace = m.DefaultNamespace
		}
		if err := b.describe(ctx, &use, source); err != nil {
			return nil, fmt.Errorf("%s:%d: release %s: %w", file.Path, r.Line, r.Name, err)
		}
		all = append(all, use)
	}
	return all, nil
}

// describe sets the chart's name, repository and version from its source.
func (b Builder) describe(ctx context.Context, use *ChartUse, s chartsource.Source) error {
	use.source = s
	use.Chart = mask.URL(s.Name)
	use.Repository = mask.URL(s.Repository)
	use.Version = s.Version
	if s.Path == "" {
		ref, err := registry.ParseReference(s.Name)
		if err == nil && chartsource.IsOCI(s.Name) && ref.Tag != "" {
			use.Chart = strings.TrimSuffix(s.Name, ":"+ref.Tag)
			use.Version = ref.Tag
		}
		return nil
	}
	c, err := b.fetcher().Fetch(ctx, s)
	if err != nil {
		return err
	}
	use.Chart = s.Path
	use.Version = c.Metadata().Version
	return nil
}

// Latest is the highest released version on a chart's server, ignoring pre-releases.
type Latest struct {
	// Version is empty for a chart on disk.
	Version string
	// Outdated reports whether Version is higher than the file allows.
	Outdated bool
	Err      error
}

// LatestCharts finds the latest versions of charts, several at a time. The results have the order
// of uses.
func (b Builder) LatestCharts(ctx context.Context, uses []ChartUse) []Latest {
	const atOnce = 4
	all := make([]Latest, len(uses))
	var g errgroup.Group
	g.SetLimit(atOnce)
	for i, use := range uses {
		g.Go(func() error {
			version, err := b.fetcher().Latest(ctx, use.source)
			all[i] = Latest{Version: version, Outdated: chartsource.IsOutdated(use.Version, version), Err: err}
			return nil
		})
	}
	_ = g.Wait() // errors are in the results
	return all
}
