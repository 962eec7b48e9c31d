package run

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
)

// planFiles prepares a source and plans it. A release with the same chart and values repeats its last rendering, so
// that an unchanged run finds no changes. Only the plan shows whether the run upgrades such a release, for example
// for --image or for drift. The files are then built and planned once more, with that release as its next revision.
func planFiles(
	ctx context.Context, loader *input.Loader, o Options, b buildOptions, makePlan func(*builtFiles) (*Planned, error),
) (*Planned, error) {
	var p *Planned
	buildAndPlan := func() error {
		f, err := prepare(ctx, loader, o, b)
		if err != nil {
			return err
		}
		p, err = makePlan(f)
		return err
	}
	b.upgrades.All = o.Plan.WriteUnchanged
	if err := buildAndPlan(); err != nil {
		return nil, err
	}
	b.upgrades.Releases = p.files.releases().FindUnrenderedUpgrades(p.Plan)
	if len(b.upgrades.Releases) == 0 || b.saved != nil || o.Plan.OnlyAdopts { // a saved plan has its revisions
		return p, nil
	}
	if err := loader.WithoutNotices(buildAndPlan); err != nil {
		return nil, err
	}
	return p, nil
}

// upgradeForImages builds again if --image names an image that a chart only renders for an upgrade.
func (f *builtFiles) upgradeForImages(ctx context.Context) error {
	unmatched := f.loaded.ListUnmatchedImages(f.results)
	if len(unmatched) == 0 {
		return nil
	}
	f.upgrades.Releases = slices.Concat(f.upgrades.Releases, f.releases().FindUpgradesWithImages(unmatched))
	return f.loader.WithoutNotices(func() error { return f.build(ctx) })
}
