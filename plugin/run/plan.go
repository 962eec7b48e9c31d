package run

import (
	"cmp"
	"context"
	"errors"
	"path/filepath"
	"slices"
	"time"

	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/unchanged"
)

// PlanOptions are the options for a plan.
type PlanOptions struct {
	Policy planner.Policy
	// DryRunCreates also sends new objects to the server as a dry run.
	DryRunCreates bool
	// IgnoreSchema doesn't compare new objects with the schema of their kind.
	IgnoreSchema bool
	// Refresh compares every object, even those known to be unchanged.
	Refresh bool
	// Explain keeps the reasons for the decision about each object.
	Explain bool
	// WriteUnchanged also writes unchanged objects.
	WriteUnchanged bool
	// RemoveAdded and FailOn override the settings of the tazuna.yaml, unless they are nil.
	RemoveAdded *bool
	FailOn      []string
	// Only selects the objects of the plan, and Except omits some of them.
	Only   report.Selection
	Except map[object.Ref]bool
}

// Planned is a plan with everything that it depends on.
type Planned struct {
	*Prepared
	Plan *plan.Plan
	// result plans single objects of Plan again.
	result planner.Result
	// takeovers are the releases that the run takes over from Helm.
	takeovers []releases.Takeover
	// unrestorable is the reason why a rollback must not start, or nil.
	unrestorable error
}

// Plan prepares a source and compares it with the cluster. It writes nothing.
func (h *Host) Plan(ctx context.Context, s Source, o PlanOptions) (*Planned, error) {
	p, err := h.prepare(ctx, s, 0, nil, true)
	if err != nil {
		return nil, err
	}
	planned, err := p.Plan(ctx, o.withSettings(p.loaded))
	if err != nil {
		return nil, err
	}
	planned.warnAboutMissingOverrides()
	if err := p.checkUnnamedEnvironments(); err != nil {
		planned.Plan.Warnings = append(planned.Plan.Warnings, err.Error())
	}
	if !p.loaded.recorded && slices.ContainsFunc(planned.Plan.Objects, isRefusedObject) {
		h.Note("without --manifest, drift may be shown as a conflict: use --manifest NAME to compare with the record")
	}
	return planned, nil
}

func isRefusedObject(o *plan.Object) bool { return o.Op == plan.OpRefuse }

// CheckObjects returns an error with all objects of a source that the cluster would refuse.
func (h *Host) CheckObjects(ctx context.Context, s Source, o PlanOptions) error {
	p, err := h.Plan(ctx, s, o)
	if err != nil {
		return err
	}
	return errors.Join(p.Plan.Failed()...)
}

// Plan compares the prepared manifests with the cluster.
func (p *Prepared) Plan(ctx context.Context, o PlanOptions) (*Planned, error) {
	o.Policy.RecreateRuns = o.Policy.RecreateRuns || p.loaded.File != nil
	whyUnpruned := p.explainNoPruning(o.Policy)
	incomplete := whyUnpruned != ""
	for i, in := range p.inputs {
		if o.Policy.ChangeNamespace && o.Policy.Prune && in.Record != nil {
			p.inputs[i].Record = in.Record.WithUnclear()
			p.records[in.Manifest] = p.inputs[i].Record
		}
	}
	o.Policy.Prune = o.Policy.Prune && !incomplete
	o.Policy.Rules = p.rules
	inputs, takeovers, err := p.releases().PlanTakeovers(ctx, p.inputs, o.Policy, p.readClaims())
	if err != nil {
		return nil, err
	}
	settings := planner.Planner{
		Claims: p.readClaims(), Only: o.Only, Except: o.Except,
		Cluster: p.client, Policy: o.Policy, Hasher: p.hasher, ToolVersion: p.host.Version,
		DryRunCreates: o.DryRunCreates, IgnoreSchema: o.IgnoreSchema, Refresh: o.Refresh,
		Explain: o.Explain, WriteUnchanged: o.WriteUnchanged, ClusterFingerprint: p.clusterFingerprint(),
	}
	cache := p.openCache(settings.ClusterFingerprint, o.Refresh)
	if cache != nil {
		settings.Verdicts = cache
	}
	made, err := settings.Plan(ctx, inputs)
	if failed := cache.Close(); failed != nil {
		klog.V(2).InfoS("unchanged objects are not cached", "error", failed)
	}
	if err != nil {
		return nil, err
	}
	result := made.Plan
	if err := p.refuseUnstableSecrets(ctx, result); err != nil {
		return nil, err
	}
	result.FailOn = o.FailOn
	result.Warnings = append(result.Warnings, listUnusedValues(p.results)...)
	for i, l := range result.Leftover {
		result.Leftover[i].Reason = cmp.Or(l.Reason, whyUnpruned)
	}
	p.announceStrays(result, o.Policy.Prune)
	result.Warnings = append(result.Warnings, p.warnAboutIgnoredNamespace()...)
	p.announceRemovedManifests(ctx, result, o.Policy.Prune || incomplete)
	p.releases().AnnounceHooks(result)
	p.releases().UpdateDeletionHooks(result)
	order.CheckStages(result, p.loaded.stages(p.releases().ToHook(result)))
	p.setTimeouts(result)
	takeovers = slices.DeleteFunc(takeovers, func(t releases.Takeover) bool { return result.Partial(t.Manifest) })
	releases.AnnounceTakeovers(result, takeovers, o.Policy.Prune)
	p.releases().WarnAboutOthers(result)
	planned := &Planned{Prepared: p, Plan: result, result: *made, takeovers: takeovers}
	planned.warnAboutRolledBackFiles(ctx)
	return planned, nil
}

// refuseUnstableSecrets keeps the run from replacing generated passwords by mistake.
func (p *Prepared) refuseUnstableSecrets(ctx context.Context, current *plan.Plan) error {
	if err := p.releases().RefuseUnstableSecrets(ctx, current); err != nil {
		return err
	}
	reason, err := p.releases().FindUnstableHook(ctx, current)
	if reason != "" {
		return refusal("%s", reason)
	}
	return err
}

// isIncomplete reports whether the files may lack objects by mistake. It warns about empty values files.
func (p *Prepared) isIncomplete() bool {
	var emptyValues []string
	if len(p.recordOnly) == 0 {
		emptyValues = p.host.warnEmptyFiles(p.releases().FindNewlyEmpty(), p.loaded.source.AllowEmptyFiles)
	}
	return p.releases().WarnAboutOtherContexts() || len(p.failed)+len(p.emptyFiles)+len(emptyValues) > 0
}

// explainNoPruning returns why a run with --prune must delete nothing, or "".
func (p *Prepared) explainNoPruning(policy planner.Policy) string {
	switch unnamed := p.findUnnamedEnvironments(); {
	case !policy.Prune:
	case p.isIncomplete():
		return "not pruned, because a file is empty, a manifest failed or a release is left out"
	case len(unnamed) > 0 && len(p.recordOnly) == 0 && !policy.ChangeNamespace:
		return "not pruned, because the files of environment " + unnamed[0].Environment + " may have it: use -e"
	}
	return ""
}

// setTimeouts sets the timeout of the manifest for objects without their own.
func (p *Prepared) setTimeouts(current *plan.Plan) {
	timeouts := map[string]time.Duration{}
	for _, m := range p.loaded.fileManifests() {
		timeouts[m.Name] = m.Timeout
	}
	for _, o := range current.Objects {
		o.Strategy.WaitTimeout = cmp.Or(o.Strategy.WaitTimeout, timeouts[o.Manifest])
	}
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
		if rec := p.records[r.Manifest]; rec != nil && rec.Exists {
			records = append(records, rec.UID())
		}
	}
	if refresh || len(records) == 0 || circumstances == "" || p.host.CacheDir == "" {
		return nil
	}
	scope := planner.VerdictScope(records, p.client.Identity(), circumstances)
	return unchanged.Open(filepath.Join(p.host.CacheDir, "memo"), scope, p.host.Clock.Now())
}
