package run

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"

	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/unchanged"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Planned is the plan for the objects of files.
type Planned struct {
	Plan     *plan.Plan
	compared *comparison
	files    *builtFiles
	// takeovers are the releases that an apply takes over from Helm.
	takeovers []releases.Takeover
	// moveErr is set if an apply must refuse the plan because of its namespace.
	moveErr error
}

// Plan prepares a source and compares it with the cluster. It writes nothing.
func Plan(ctx context.Context, loader *input.Loader, s input.Source, policy planner.Policy) (*Planned, error) {
	b := buildOptions{started: loader.Clock.Now(), willPlan: true}
	return buildAndPlan(ctx, loader, Options{Source: s, Choices: Choices{Plan: policy}}, b, func(f *builtFiles) (*Planned, error) {
		if err := f.conn.targets.checkAssumed(f.conn.lookup, f.conn.loaded.Selected); err != nil {
			f.ws.remarks.Add(plan.Caution(plan.TypeTarget, "%v", err))
		}
		return f.plan(ctx, policy)
	})
}

// plan has all steps from built files to a plan. Only the planner decides about objects. The later steps add what an
// apply does besides writing them.
func (f *builtFiles) plan(ctx context.Context, user planner.Policy) (*Planned, error) {
	charts := f.releases()

	// Complete the policy and the inputs.
	settings := f.ws.preparePlanner(f.completePolicy(user))
	settings.HelmHomes = f.helmHomes
	settings.Stages = orderStages(f.conn.loaded, nil)
	settings.CheckGeneratedSecrets = charts.CheckGeneratedSecrets
	settings.ExplainUnprunable = func(ctx context.Context, ref object.Ref) (string, error) {
		return f.explainUnprunable(ctx, settings.Claims, ref)
	}
	if err := confineToTargets(ctx, f, &settings.Policy); err != nil {
		return nil, err
	}
	inputs, takeovers, err := charts.PlanTakeovers(ctx, f.ws.inputs, settings.Policy, settings.Claims)
	if err != nil {
		return nil, err
	}

	f.ws.helmOnlySecrets = f.ws.findHelmOnlySecrets()

	// Compare them with the cluster.
	c, err := f.compareWithCache(ctx, settings, inputs)
	if err != nil {
		return nil, err
	}
	p := &Planned{Plan: c.Plan, compared: c, files: f}
	if err := f.checkMovedImages(c.Plan); err != nil {
		return nil, err
	}

	// Add the other work: renames, hooks, and takeovers from Helm.
	f.announceRemovedManifests(ctx, p.Plan, user.Prune)
	if err := f.planHooks(ctx, c); err != nil {
		return nil, err
	}
	p.takeovers = slice.Reject(takeovers, func(t releases.Takeover) bool { return p.Plan.Partial(t.Manifest) })
	releases.AnnounceTakeovers(p.Plan, p.takeovers, settings.Prune)
	charts.CheckFlux(ctx, p.Plan, p.takeovers, settings.AdoptApplied)
	charts.AnnounceHolds(p.Plan)
	charts.NoteKeptRevisions(ctx, p.Plan)

	// Look for mistakes of the user.
	namespaces := f.describeNamespaces(p.Plan, settings.ChangeNamespace)
	p.moveErr = namespaces.Check()
	f.warnAboutMistakes(ctx, p.Plan, namespaces)
	c.completePlan()
	return p, ctx.Err()
}

// completePolicy takes the values of flags that aren't given from the tazuna.yaml. It turns pruning off if the files
// may be incomplete.
func (f *builtFiles) completePolicy(policy planner.Policy) planner.Policy {
	policy.FailOn = f.conn.loaded.FailOn(policy.FailOn)
	policy.CanDropUndeclared = !policy.OnlyAdopts && !f.conn.loaded.File.IsBuiltIn
	policy.RemoveAdded = cmp.Or(policy.RemoveAdded, new(f.conn.loaded.File.Tazuna.Spec.RemoveAdded))
	policy.RecreateRuns = policy.RecreateRuns || f.conn.loaded.File.RecreatesRuns
	if policy.Prune {
		policy.WhyUnpruned = f.explainNoPruning(policy.ChangeNamespace)
		policy.Prune = policy.WhyUnpruned == ""
	}
	return policy
}

// explainNoPruning returns why a run with --prune must delete nothing, or "".
func (f *builtFiles) explainNoPruning(changesNamespace bool) string {
	if f.isIncomplete() {
		return "not pruned, because a file is empty, a manifest failed or a release is left out"
	}
	unnamed := f.conn.targets.listAssumed(f.conn.loaded.Selected)
	if len(unnamed) > 0 && !changesNamespace {
		return "not pruned, because the files of environment " + unnamed[0].Qualifier + " may have it: use -e"
	}
	return ""
}

// isIncomplete reports whether the files may lack objects by mistake. It warns about empty values files.
func (f *builtFiles) isIncomplete() bool {
	emptyValues := f.conn.loader.WarnEmptyFiles(f.releases().FindNewlyEmpty(), f.conn.loaded.Source.AllowEmptyFiles)
	lacksRelease := f.releases().WarnAboutOtherContexts()
	return lacksRelease || len(f.failed)+len(f.emptyFiles)+len(emptyValues) > 0
}

// compareWithCache compares with the local cache of unchanged objects.
func (f *builtFiles) compareWithCache(
	ctx context.Context, settings planner.Planner, inputs []planner.Input,
) (*comparison, error) {
	defer f.readClaimsAhead(ctx, settings.Claims)()
	settings.ClusterFingerprint = f.clusterFingerprint()
	cache := f.openCache(settings.ClusterFingerprint, settings.Refresh)
	if cache != nil {
		settings.Verdicts = cache
	}
	c, err := f.ws.compare(ctx, settings, inputs)
	if closeErr := cache.Close(); closeErr != nil {
		klog.V(2).InfoS("unchanged objects are not cached", "error", closeErr)
	}
	return c, err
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
		rec := f.ws.records[r.Manifest]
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
func (f *builtFiles) planHooks(ctx context.Context, c *comparison) error {
	charts := f.releases()
	reason, err := charts.FindUnstableHook(ctx, c.Plan)
	if err != nil {
		return err
	}
	if reason != "" {
		return host.Refuse("%s", reason)
	}
	if err := confinePreviewHooks(ctx, c, charts); err != nil {
		return err
	}
	policy := apply.Policy{FieldManager: c.result.Planner.FieldManager}
	charts.AnnounceHooks(c.Plan, func(manifest, release string, h helm.Hook, last *state.HookBody) *plan.Object {
		return f.ws.newHookRunner(manifest, policy).Compare(ctx, release, h, last)
	})
	if err := c.planHookDeletions(ctx, charts.ToHook(c.Plan)); err != nil {
		return err
	}
	charts.UpdateDeletionHooks(c.Plan)
	order.CheckStages(c.Plan, orderStages(f.conn.loaded, charts.ToHook(c.Plan)))
	return nil
}

// areAllWritesHeld reports whether known failures leave nothing of a plan's writes.
func (p *Planned) areAllWritesHeld() bool {
	holds := p.files.releases().FindHolds(p.Plan)
	return len(holds) > 0 &&
		!slices.ContainsFunc(p.Plan.Objects, func(o *plan.Object) bool { return o.Op.Writes() && holds[o].By == nil })
}
