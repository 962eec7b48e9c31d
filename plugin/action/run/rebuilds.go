package run

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

// planMaker plans built files. It is nil for a run that only builds.
type planMaker func(*builtFiles) (*ReleasePlan, error)

// buildAndPlan loads and builds the files of a source, and plans them. It lists every reason to build again. Each
// is a fact that a build needs, but that only a build or a plan shows. Most runs have none, and build once.
func buildAndPlan(ctx context.Context, loader *input.Loader, o Options, b buildOptions, makePlan planMaker) (*ReleasePlan, error) {
	f, err := openFiles(ctx, loader, o, b)
	if err != nil {
		return nil, err
	}
	if err := f.buildInputs(ctx, b); err != nil {
		return nil, err
	}
	if makePlan == nil {
		return &ReleasePlan{files: f}, nil
	}
	p, err := makePlan(f)
	if err != nil {
		return nil, err
	}

	// The last three reasons need a plan. Planning has changed the records and the objects, so all starts over.
	// First, only the plan may show that the run needs the unselected manifests, as for an object that was deleted by hand.
	if f.lacksUnselected(p.Plan) {
		b.buildsAll = true
		err = loader.WithNewFindings(func() (err error) {
			p, err = buildAndPlan(ctx, loader, o, b, makePlan)
			return err
		})
		return p, err
	}
	// Second, live workloads may name a release of Helm that another namespace stores.
	var unfound plan.Findings
	b.helmNamespaces, unfound, err = f.releases().FindStorageNamespaces(ctx, p.Plan, o.Plan.AdoptApplied)
	if err != nil {
		return nil, err
	}
	p.Review.Findings.Add(unfound...)
	// Third, a release with the same chart and values has repeated its last rendering, so that an unchanged run
	// finds no changes. But the plan upgrades it, for example for drift, so it must render its next revision.
	if b.saved == nil { // a saved plan has its revisions
		b.upgrades = f.releases().FindUnrenderedUpgrades(p.Plan)
	}
	if b.hasPlanned || len(b.helmNamespaces)+len(b.upgrades) == 0 {
		return p, nil
	}
	b.hasPlanned = true
	err = loader.WithoutNotices(func() (err error) {
		p, err = buildAndPlan(ctx, loader, o, b, makePlan)
		return err
	})
	return p, err
}

// buildInputs has the reasons that a build shows.
func (f *builtFiles) buildInputs(ctx context.Context, b buildOptions) error {
	if f.conn.loaded.IsFromRecord {
		return f.buildFromRecord(ctx)
	}
	if err := f.findTargets(ctx); err != nil {
		return err
	}
	if err := f.build(ctx); err != nil {
		return err
	}
	err := f.rebuildFor(ctx,
		f.correctTargets,   // -n doesn't apply to the files, or they continue a record of another name
		f.dropKeptValues,   // the chart no longer uses a key of --keep-set
		f.upgradeForImages, // --image names an image that a chart only renders for an upgrade
		f.completeImages,   // a workload gets the deployed image of another manifest
	)
	if err != nil {
		return err
	}
	return f.prepareForPlan(ctx, b)
}

// rebuildFor asks each reason once, and builds again after each that has changed the inputs of a build.
func (f *builtFiles) rebuildFor(ctx context.Context, reasons ...func(context.Context) (bool, error)) error {
	for _, reason := range reasons {
		hasChanged, err := reason(ctx)
		if err != nil {
			return err
		}
		if !hasChanged {
			continue
		}
		if err := f.conn.loader.WithoutNotices(func() error { return f.build(ctx) }); err != nil {
			return err
		}
	}
	return nil
}

// upgradeForImages reports whether --image has matched nothing. It marks the releases that may have the image.
func (f *builtFiles) upgradeForImages(context.Context) (bool, error) {
	unmatched := f.conn.loaded.ListUnmatchedImages(f.results)
	if len(unmatched) == 0 {
		return false, nil
	}
	f.upgrades.Releases = slices.Concat(f.upgrades.Releases, f.releases().FindUpgradesWithImages(unmatched))
	return true, nil
}

// needsAnotherBuild reports whether a further plan of the same inputs has the first or the third of those reasons. The
// second one depends on no flag but --adopt, which changes the inputs.
func (f *builtFiles) needsAnotherBuild(p *plan.Plan) bool {
	return f.lacksUnselected(p) || len(f.releases().FindUnrenderedUpgrades(p)) > 0
}
