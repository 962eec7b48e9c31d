package run

import (
	"context"
	"path/filepath"
	"slices"

	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/preflight"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/unchanged"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
)

// ReleasePlan is the objectPlan of diff and apply, with the hooks of charts, the takeovers from Helm, and the warnings.
type ReleasePlan struct {
	Plan     *plan.Plan
	Review   *plan.Review
	compared *objectPlan
	files    *builtFiles
	inputs   *releaseInputs
	// takeovers are the releases that an apply takes over from Helm.
	takeovers []releases.Takeover
	// wrongTargets keep an apply from using another namespace or context than the user expects.
	wrongTargets plan.Obstacles
}

// Plan prepares a source and compares it with the cluster. It writes nothing.
func Plan(ctx context.Context, loader *input.Loader, s input.Source, policy planner.Policy) (*ReleasePlan, error) {
	return planFiles(ctx, loader, Options{Source: s, Choices: Choices{Plan: policy}})
}

func planFiles(ctx context.Context, loader *input.Loader, o Options) (*ReleasePlan, error) {
	b := buildOptions{started: loader.Clock.Now(), willPlan: true}
	return buildAndPlan(ctx, loader, o, b, func(f *builtFiles) (*ReleasePlan, error) {
		if err := f.conn.targets.checkAssumed(f.conn.lookup, f.conn.loaded.Selected); err != nil {
			f.set.remarks.Add(plan.Caution(plan.TypeTarget, "%v", err))
		}
		return f.plan(ctx, o)
	})
}

// plan leads from built files to a reviewed plan. Apply.write turns that into a Result.
func (f *builtFiles) plan(ctx context.Context, o Options) (*ReleasePlan, error) {
	inputs, err := f.gatherInputs(ctx, o)
	if err != nil {
		return nil, err
	}
	return inputs.planAndReview(ctx)
}

func (in *releaseInputs) planAndReview(ctx context.Context) (*ReleasePlan, error) {
	compared, err := in.plan(ctx)
	if err != nil {
		return nil, err
	}
	return in.review(ctx, compared)
}

// review looks for other deployers, and for mistakes of the user. The effects and the obstacles depend on the command.
func (in *releaseInputs) review(ctx context.Context, compared *objectPlan) (*ReleasePlan, error) {
	f := in.files
	current := compared.Plan
	if f.recorded != nil { // it has no files or flags that could be mistaken
		compared.review.Findings.Add(findUndoneRollbacks(ctx, f.conn.lookup, current, f.set.hasher)...)
		compared.addEarlierRemarks()
		return &ReleasePlan{Plan: current, Review: compared.review, compared: compared, files: f, inputs: in}, ctx.Err()
	}
	if err := f.checkMovedImages(current); err != nil {
		return nil, err
	}
	charts := f.releases()
	takeovers := releases.ListFinished(current, in.takeovers)
	namespaces := f.describeNamespaces(ctx, current, in.settings.ChangeNamespace)
	compared.review.Findings.Add(slices.Concat(
		charts.CheckFlux(ctx, current, takeovers, in.settings.AdoptApplied),
		preflight.CheckArgo(ctx, f.conn.client, charts.Commands, current, in.settings.AdoptApplied),
		charts.NoteKeptRevisions(ctx, current),
		f.warnAboutMistakes(ctx, current, namespaces),
	)...)
	compared.addEarlierRemarks()
	p := &ReleasePlan{Plan: current, Review: compared.review, compared: compared, files: f, inputs: in, takeovers: takeovers}
	p.wrongTargets = slices.Concat(namespaces.FindObstacles(), charts.FindOtherContexts())
	return p, ctx.Err()
}

// compareWithCache compares with the local cache of unchanged objects.
func (f *builtFiles) compareWithCache(
	ctx context.Context, settings planner.Planner, inputs planner.Inputs,
) (*objectPlan, error) {
	defer f.readClaimsAhead(ctx, settings.Claims)()
	settings.ClusterFingerprint = f.clusterFingerprint()
	cache := f.openCache(settings.ClusterFingerprint, settings.Refresh)
	if cache != nil {
		settings.Verdicts = cache
	}
	compared, err := f.set.compare(ctx, settings, inputs)
	if closeErr := cache.Close(); closeErr != nil {
		klog.V(2).InfoS("unchanged objects are not cached", "error", closeErr)
	}
	return compared, err
}

// clusterFingerprint returns a hash of everything in the cluster that a proof of an unchanged object
// depends on. It is empty if the user may not read this. Then every object is compared.
func (f *builtFiles) clusterFingerprint() string {
	if f.fingerprint == nil {
		return ""
	}
	found, err := f.fingerprint()
	if err != nil {
		klog.V(2).InfoS("every object is compared", "error", err)
		return ""
	}
	return found
}

// openCache opens the local cache of unchanged objects. It returns nil for a first run, without a
// cache directory, with --refresh, or if the circumstances are unknown.
func (f *builtFiles) openCache(circumstances string, refresh bool) *unchanged.Cache {
	var records []string
	for _, r := range f.results {
		rec := f.set.records[r.Manifest]
		if rec != nil && rec.Exists {
			records = append(records, rec.UID())
		}
	}
	if refresh || len(records) == 0 || circumstances == "" || f.conn.loader.CacheDir == "" {
		return nil
	}
	scope := planner.VerdictScope(records, f.conn.client.Identity(), circumstances)
	return unchanged.Open(filepath.Join(f.conn.loader.CacheDir, "memo"), scope, f.conn.loader.Clock.Now())
}
