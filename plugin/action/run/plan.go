package run

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/preflight"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/unchanged"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// ReleasePlan is the objectPlan of diff and apply, with the hooks of charts, the takeovers from Helm, and the warnings.
type ReleasePlan struct {
	Plan     *plan.Plan
	compared *objectPlan
	files    *builtFiles
	// takeovers are the releases that an apply takes over from Helm.
	takeovers []releases.Takeover
	// wrongTargets keep an apply from using another namespace or context than the user expects.
	wrongTargets plan.Obstacles
	// options has the source and the policy, as the user has given them.
	options Options
}

// Plan prepares a source and compares it with the cluster. It writes nothing.
func Plan(ctx context.Context, loader *input.Loader, s input.Source, policy planner.Policy) (*ReleasePlan, error) {
	b := buildOptions{started: loader.Clock.Now(), willPlan: true}
	o := Options{Source: s, Choices: Choices{Plan: policy}}
	return buildAndPlan(ctx, loader, o, b, func(f *builtFiles) (*ReleasePlan, error) {
		if err := f.conn.targets.checkAssumed(f.conn.lookup, f.conn.loaded.Selected); err != nil {
			f.set.remarks.Add(plan.Caution(plan.TypeTarget, "%v", err))
		}
		return f.plan(ctx, o)
	})
}

// plan has all steps from built files to a plan. Only the planner decides about objects. The later steps add what an
// apply does besides writing them.
func (f *builtFiles) plan(ctx context.Context, o Options) (*ReleasePlan, error) {
	user := o.Plan
	charts := f.releases()

	// Complete the policy and the inputs.
	settings := f.set.preparePlanner(f.completePolicy(user))
	settings.HelmNamespaces = f.helmNamespaces
	settings.Stages = toOrder(arrangeStages(f.conn.loaded, stageOptions{}))
	settings.CheckGeneratedSecrets = charts.CheckGeneratedSecrets
	settings.ExplainUnprunable = func(ctx context.Context, ref object.Ref) (string, error) {
		return f.explainUnprunable(ctx, settings.Claims, ref)
	}
	if err := confineToTargets(ctx, f, &settings.Policy); err != nil {
		return nil, err
	}
	settings.Unpruned.Reason = cmp.Or(settings.Unpruned.Reason, f.markDropped(ctx, user))
	if f.isOwnRun && !user.Prune {
		settings.Spare = f.conn.spareForbidden
	}

	// Compare them with the cluster.
	compared, takeovers, err := f.compareWithTakeovers(ctx, settings)
	if err != nil {
		return nil, err
	}
	p := &ReleasePlan{Plan: compared.Plan, compared: compared, files: f, options: o}
	if err := f.checkMovedImages(compared.Plan); err != nil {
		return nil, err
	}

	// Add the other work: renames, hooks, and takeovers from Helm.
	f.announceRemovedManifests(ctx, p.Plan, user.Prune)
	if err := f.planHooks(ctx, compared); err != nil {
		return nil, err
	}
	p.takeovers = slice.Reject(takeovers, func(t releases.Takeover) bool { return p.Plan.Partial(t.Manifest) })
	releases.AnnounceTakeovers(p.Plan, p.takeovers)
	charts.CheckFlux(ctx, p.Plan, p.takeovers, settings.AdoptApplied)
	p.Plan.Findings.Add(preflight.CheckArgo(ctx, f.conn.client, charts.Commands, p.Plan, settings.AdoptApplied)...)
	charts.NoteKeptRevisions(ctx, p.Plan)

	// Look for mistakes of the user.
	namespaces := f.describeNamespaces(ctx, p.Plan, settings.ChangeNamespace)
	p.wrongTargets = slices.Concat(namespaces.FindObstacles(), charts.FindOtherContexts())
	f.warnAboutMistakes(ctx, p.Plan, namespaces)
	compared.completePlan()
	return p, ctx.Err()
}

// completePolicy takes the values of flags that aren't given from the tazuna.yaml. It turns pruning off if the files
// may be incomplete.
func (f *builtFiles) completePolicy(policy planner.Policy) planner.Policy {
	policy.IsWhole = true
	policy.FailOn = f.conn.loaded.FailOn(policy.FailOn)
	if !policy.OnlyAdopts && !f.conn.loaded.File.IsBuiltIn { // state adopt and packages install can't take an exception
		policy.FailOn = failon.Default().Then(policy.FailOn)
	}
	policy.CanDropUndeclared = !policy.OnlyAdopts && !f.conn.loaded.File.IsBuiltIn
	policy.RemoveAdded = cmp.Or(policy.RemoveAdded, new(f.conn.loaded.File.Tazuna.Spec.RemoveAdded))
	if !policy.OnlyAdopts && !f.conn.loaded.File.IsBuiltIn {
		policy.RestartsStale = cmp.Or(policy.RestartsStale, new(f.conn.loaded.File.Tazuna.Spec.RestartStale))
	}
	policy.RecreateRuns = policy.RecreateRuns || f.conn.loaded.File.RecreatesRuns
	if policy.Prune {
		policy.Unpruned = f.explainNoPruning(policy.ChangeNamespace)
		policy.Prune = policy.Unpruned.Reason == ""
	}
	return policy
}

// explainNoPruning returns why a run with --prune must delete nothing. It is zero if the run may delete.
func (f *builtFiles) explainNoPruning(changesNamespace bool) planner.Unpruned {
	hasEmptyFile := f.hasEmptyFile()
	lacksRelease := len(f.releases().FindOtherContexts()) > 0
	if hasEmptyFile {
		return planner.Unpruned{Reason: "not pruned, because a file is empty", HasEmptyFile: true}
	}
	if lacksRelease || len(f.failed) > 0 {
		return planner.Unpruned{Reason: "not pruned, because a manifest failed or a release is left out"}
	}
	unnamed := f.conn.targets.listAssumed(f.conn.loaded.Selected)
	if len(unnamed) > 0 && !changesNamespace {
		return planner.Unpruned{Reason: "not pruned, because the files of environment " + unnamed[0].Qualifier + " may have it: use -e"}
	}
	return planner.Unpruned{}
}

// hasEmptyFile reports whether the files may lack objects because one has no content. It warns about empty values files.
func (f *builtFiles) hasEmptyFile() bool {
	emptyValues := f.conn.loader.WarnEmptyFiles(f.releases().FindNewlyEmpty(), f.conn.loaded.Source.AllowEmptyFiles)
	return len(f.emptyFiles)+len(emptyValues) > 0
}

// compareWithTakeovers compares the inputs together with the objects that only Helm's releases have. If the plan leaves
// one of those over, it plans again, so that the record gets that object.
func (f *builtFiles) compareWithTakeovers(ctx context.Context, settings planner.Planner) (*objectPlan, []releases.Takeover, error) {
	charts := f.releases()
	takeovers, err := charts.PlanTakeovers(ctx, f.set.manifests, settings.Policy, settings.Claims)
	if err != nil {
		return nil, nil, err
	}
	f.set.helmOnlySecrets = f.set.findHelmOnlySecrets()
	for staying := sets.New[object.Ref](); ; {
		inputs, err := charts.AddFormerObjects(ctx, f.set.manifests, takeovers, settings.Policy, staying)
		if err != nil {
			return nil, nil, err
		}
		compared, err := f.compareWithCache(ctx, settings, inputs)
		if err != nil {
			return nil, nil, err
		}
		more := releases.ListStaying(compared.Plan, inputs)
		if len(more) == 0 {
			return compared, takeovers, nil
		}
		staying.Insert(more...)
	}
}

// compareWithCache compares with the local cache of unchanged objects.
func (f *builtFiles) compareWithCache(
	ctx context.Context, settings planner.Planner, inputs []planner.Input,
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

// planHooks adds the hooks of charts to the plan, or refuses them.
func (f *builtFiles) planHooks(ctx context.Context, compared *objectPlan) error {
	charts := f.releases()
	reason, err := charts.CheckGeneratedHooks(ctx, compared.Plan)
	if err != nil {
		return err
	}
	if reason != "" {
		return host.Refuse("%s", reason)
	}
	if err := confinePreviewHooks(ctx, compared, charts); err != nil {
		return err
	}
	policy := apply.Policy{FieldManager: compared.result.Planner.FieldManager}
	charts.AnnounceHooks(compared.Plan, func(manifest, release string, h helm.Hook, last *state.HookBody) *plan.Object {
		return f.set.newHookRunner(manifest, policy).Compare(ctx, release, h, last)
	})
	if err := compared.planHookDeletions(ctx, charts.ToHook(compared.Plan)); err != nil {
		return err
	}
	charts.UpdateDeletionHooks(compared.Plan)
	stages := arrangeStages(f.conn.loaded, stageOptions{hooked: charts.ToHook(compared.Plan), results: f.results})
	order.CheckStages(compared.Plan, toOrder(stages))
	return nil
}
