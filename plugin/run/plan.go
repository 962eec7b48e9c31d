package run

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"

	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/effects"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/unchanged"
)

// Planned is a plan with everything that it depends on.
type Planned struct {
	*Prepared
	Plan *plan.Plan
	// result plans single objects of Plan again.
	result planner.Result
	// restoreErr is the reason why a rollback must not start, or nil.
	restoreErr error
}

// Plan prepares a source and compares it with the cluster. It writes nothing.
func Plan(ctx context.Context, loader *input.Loader, s input.Source, policy planner.Policy) (*Planned, error) {
	p, err := prepare(ctx, loader, Options{Source: s, Plan: policy, DryRun: true}, loader.Clock.Now(), true)
	if err != nil {
		return nil, err
	}
	if err := p.targets.checkAssumed(p.lookup, p.loaded.Selected); err != nil {
		p.remarks.AddWarning("%v", err)
	}
	return p.plan(ctx, withSettings(policy, p.loaded))
}

// plan has all steps from desired objects and records to a plan, for every kind of run. Only the planner
// decides about objects. The later steps add what the run does besides writing them.
func (p *Prepared) plan(ctx context.Context, policy planner.Policy) (*Planned, error) {
	charts := p.releases()
	prunes := policy.Prune

	// Complete the policy and the inputs.
	policy.Rules = p.rules
	policy.HandsOver = true
	policy.RecreateRuns = policy.RecreateRuns || p.loaded.File.RecreatesRuns
	policy.IsPreview = p.store.IsPreview
	policy.WhyUnpruned = p.explainNoPruning(policy)
	policy.Prune = prunes && policy.WhyUnpruned == ""
	if policy.Prune && policy.ChangeNamespace {
		p.includeUnclearEntries()
	}
	if len(p.recordOnly) == 0 {
		if err := confineToTargets(ctx, p, &policy); err != nil {
			return nil, err
		}
	}
	claims := p.readClaims()
	inputs, takeovers, err := charts.PlanTakeovers(ctx, p.inputs, policy, claims)
	if err == nil {
		err = p.checkHome(ctx, inputs)
	}
	if err != nil {
		return nil, err
	}

	// Compare them with the cluster.
	result, err := p.compare(ctx, inputs, policy, claims)
	if err != nil {
		return nil, err
	}
	planned := &Planned{Prepared: p, Plan: result.Plan, result: *result}
	current := result.Plan
	if err := checkMovedImages(planned); err != nil {
		return nil, err
	}

	// Add the work on records.
	p.announceStrays(current, prunes)
	p.announceRemovedManifests(ctx, current, prunes)

	// Add the work of charts: hooks, and takeovers from Helm.
	reason, err := charts.FindUnstableHook(ctx, current)
	if err != nil || reason != "" {
		return nil, cmp.Or(err, host.Refuse("%s", reason))
	}
	if err := confinePreviewHooks(ctx, planned); err != nil {
		return nil, err
	}
	charts.AnnounceHooks(current)
	if err := planHookDeletions(ctx, planned); err != nil {
		return nil, err
	}
	current.Hooks = charts.CompareHooks(current, func(manifest, release string, h helm.Hook) *plan.Object {
		return p.newHookRunner(manifest, apply.Policy{FieldManager: policy.FieldManager}).Compare(ctx, release, h)
	})
	charts.UpdateDeletionHooks(current)
	order.CheckStages(current, orderStages(p.loaded, charts.ToHook(current)))
	p.takeovers = slices.DeleteFunc(append(p.takeovers, takeovers...), func(t releases.Takeover) bool {
		return current.Partial(t.Manifest)
	})
	releases.AnnounceTakeovers(current, p.takeovers, policy.Prune)
	charts.AnnounceHolds(current)
	current.Hide(p.liveSecrets)

	// Warn about likely mistakes.
	warnAboutFreezes(current)
	charts.WarnAboutOthers(current)
	current.Warnings = append(current.Warnings, input.ListUnusedValues(p.results)...)
	if len(p.recordOnly) == 0 {
		planned.warnAboutRolledBackFiles(ctx)
		planned.warnAboutOlderCommit(ctx)
		planned.warnAboutMissingOverrides()
		current.Warnings = slices.Concat(current.Warnings, warnAboutIgnoredNamespace(p.inputs, p.targets), planned.describeOtherSources())
	}
	if len(p.records) == 0 && slices.ContainsFunc(current.Objects, isRefusedObject) {
		p.remarks.AddNote("without --manifest, drift may be shown as a conflict: use --manifest NAME to compare with the record")
	}
	current.PrependRemarks(p.remarks)
	return planned, ctx.Err()
}

// compare runs the planner with the local cache of unchanged objects.
func (p *Prepared) compare(
	ctx context.Context, inputs []planner.Input, policy planner.Policy, claims planner.Claims,
) (*planner.Result, error) {
	settings := planner.Planner{
		Cluster:               p.client,
		Policy:                policy,
		Hasher:                p.hasher,
		ToolVersion:           p.loader.Version,
		ClusterFingerprint:    p.clusterFingerprint(),
		Claims:                claims,
		Settings:              p.settings,
		CheckGeneratedSecrets: p.releases().CheckGeneratedSecrets,
		FindHeldBack: func(ctx context.Context, current *plan.Plan, live *pods.Reader) (map[*plan.Object]plan.Hold, error) {
			return effects.Finder{Cluster: p.client, Pods: live}.FindHeldBack(ctx, current)
		},
	}
	if p.loader.NewClaimsPreview != nil {
		settings.PreviewClaims = p.loader.NewClaimsPreview(p.loaded.Defaults())
	}
	if p.restoration != nil {
		settings.CheckNeededSecrets = p.restoration.CheckNeededSecrets(func(ref object.Ref) rollback.Live {
			return p.readSecret(ctx, ref)
		})
	}
	cache := p.openCache(settings.ClusterFingerprint, policy.Refresh)
	if cache != nil {
		settings.Verdicts = cache
	}
	result, err := settings.Plan(ctx, inputs)
	if closeErr := cache.Close(); closeErr != nil {
		klog.V(2).InfoS("unchanged objects are not cached", "error", closeErr)
	}
	return result, err
}

func isRefusedObject(o *plan.Object) bool { return o.Op == plan.OpRefuse }

// isIncomplete reports whether the files may lack objects by mistake. It warns about empty values files.
func (p *Prepared) isIncomplete() bool {
	var emptyValues []string
	if len(p.recordOnly) == 0 {
		emptyValues = p.loader.WarnEmptyFiles(p.releases().FindNewlyEmpty(), p.loaded.Source.AllowEmptyFiles)
	}
	return p.releases().WarnAboutOtherContexts() || len(p.failed)+len(p.emptyFiles)+len(emptyValues) > 0
}

// explainNoPruning returns why a run with --prune must delete nothing, or "".
func (p *Prepared) explainNoPruning(policy planner.Policy) string {
	unnamed := p.targets.listAssumed(p.loaded.Selected)
	switch {
	case !policy.Prune:
	case p.isIncomplete():
		return "not pruned, because a file is empty, a manifest failed or a release is left out"
	case len(unnamed) > 0 && len(p.recordOnly) == 0 && !policy.ChangeNamespace:
		return "not pruned, because the files of environment " + unnamed[0].Qualifier + " may have it: use -e"
	}
	return ""
}

// clusterFingerprint returns a hash of everything in the cluster that a proof of an unchanged object
// depends on. It is empty if the user may not read this. Then every object is compared.
func (p *Prepared) clusterFingerprint() string {
	if p.fingerprint == nil {
		return ""
	}
	found, err := p.fingerprint()
	if err != nil {
		klog.V(2).InfoS("every object is compared", "error", err)
		return ""
	}
	return found
}

// openCache opens the local cache of unchanged objects. It returns nil for a first run, without a
// cache directory, with --refresh, or if the circumstances are unknown.
func (p *Prepared) openCache(circumstances string, refresh bool) *unchanged.Cache {
	var records []string
	for _, r := range p.results {
		rec := p.records[r.Manifest]
		if rec != nil && rec.Exists {
			records = append(records, rec.UID())
		}
	}
	if refresh || len(records) == 0 || circumstances == "" || p.loader.CacheDir == "" {
		return nil
	}
	scope := planner.VerdictScope(records, p.client.Identity(), circumstances)
	return unchanged.Open(filepath.Join(p.loader.CacheDir, "memo"), scope, p.loader.Clock.Now())
}
