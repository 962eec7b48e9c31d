package run

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/helmcheck"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/hooks"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/handover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// This file has the list of rules of each type of run. docs/contributing/code.md describes their phases.

// listRules returns the list of apply and diff.
func (in *releaseInputs) listRules() planner.RuleList {
	f := in.files
	if f.recorded != nil {
		return f.recorded.listRules(f.set)
	}
	charts := f.releases()
	runners := hooks.Runners(f.set.newHookRunner)
	handovers := newHandovers()
	handovers.YieldsToFailOn = true
	handovers.ExplainUnprunable = func(ctx context.Context, ref object.Ref) (string, error) {
		return f.explainUnprunable(ctx, in.settings.Claims, ref)
	}
	l := planner.ManifestRules().WithHandovers(handovers)
	l.Restarts = f.chooseRestarts(in.options.Plan.RestartsStale)
	l.ChecksCreations = in.options.checksCreations
	if f.isOwnRun && !in.options.Plan.Prune {
		l.Spare = f.conn.spareForbidden
	}
	l.Admit = append(l.Admit, planner.RefuseWrites(charts.CheckGeneratedSecrets))
	l.Finish = []planner.Rule{
		in.checkDroppedObjects, // ends the plan if an object of Helm's release stays
		f.conn.newStrayRecords().announce,
		planner.AnnounceKilledRenames,
		in.announceRemovedManifests,
		charts.CheckGeneratedHooks,
		charts.ConfinePreviewHooks(f.conn.loaded.File.Environment.Name, f.preview),
		runners.Announce(charts),
		runners.PlanDeletions(charts.ToHook),
		charts.UpdateDeletionHooks,
		planner.CheckStages(f.orderStages),
		releases.AnnounceTakeovers(in.takeovers),
		f.set.hideSecrets,
	}
	return l
}

// listRules returns the list of apply and diff without files.
func (r *recordedInput) listRules(set *manifestSet) planner.RuleList {
	l := planner.ManifestRules().WithHandovers(newHandovers())
	l.Admit = append(l.Admit, r.RefuseOtherChanges)
	l.Finish = []planner.Rule{planner.AnnounceKilledRenames, set.hideSecrets}
	return l
}

// listRules returns the list of rollback, and of the undo of a failed apply or exchange.
func (p *restorePlan) listRules(restorer restorePlanner, set *manifestSet) planner.RuleList {
	r := p.restoration
	handovers := newHandovers()
	handovers.RecreatesGovernors = false
	handovers.SuspectsDeletions = true
	l := planner.RollbackRules().WithHandovers(handovers)
	l.Revise = []planner.Rule{r.KeepPasswords(p.newReader), r.LeaveUnwritable}
	if !restorer.policy.PruneProtected {
		l.Revise = append(l.Revise, planner.ClaimRetention{}.Decide)
	}
	l.Admit = append(l.Admit, planner.RefuseWrites(r.CheckNeededSecrets(set.conn.readSecret)))
	l.Restarts.Scope = restorer.restarts
	l.Spare = restorer.spare
	l.HoldBack = set.conn.findHeldBack // it restores what it can
	l.Finish = append([]planner.Rule{
		planner.NoteBlockedDeletions,
		set.conn.newStrayRecords().announce,
		planner.AnnounceKilledRenames,
		r.MarkJobs,
	}, restorer.finish...)
	return l
}

// listRules returns the list of destroy.
func (h deletionHooks) listRules(set *manifestSet, owners claimOwners) planner.RuleList {
	charts := set.newReleases(h.charts)
	listHooked := func(p *plan.Plan) (all []releases.Hooked) {
		for _, r := range h.charts {
			all = append(all, charts.ToDestroy(p, r.Manifest)...)
		}
		return all
	}
	l := planner.ManifestRules().WithHandovers(newHandovers())
	l.Finish = []planner.Rule{
		owners.dropKeptClaims(set.manifests), // ends the plan if a StatefulSet stays, whose PVCs it would delete
		planner.MarkDestroyed,
		set.conn.newStrayRecords().announce,
		planner.AnnounceKilledRenames,
		hooks.Runners(set.newHookRunner).PlanDeletions(listHooked),
		planner.CheckStages(func(*plan.Plan) []order.Stage { return toOrder(arrangeStages(set.conn.loaded, stageOptions{})) }),
		set.hideSecrets,
	}
	return l
}

// listAdoptionRules returns the list of state adopt.
func listAdoptionRules(set *manifestSet, takeovers []releases.Takeover) planner.RuleList {
	l := planner.AdoptionRules().WithHandovers(newHandovers())
	l.Finish = []planner.Rule{set.conn.newStrayRecords().announce, planner.AnnounceKilledRenames, releases.AnnounceTakeovers(takeovers), set.hideSecrets}
	return l
}

// listRules returns the list that predicts Helm.
func (h *helmPrediction) listRules(upgrade planner.HelmUpgrade) planner.RuleList {
	l := planner.HelmRules(upgrade)
	l.Finish = []planner.Rule{
		h.release.ShowHelmHooks(h.first, h.placeHook),
		helmcheck.HookDeletions{Hooks: h.hooks, Course: h.course, Masker: h.conn.loader.Masker(false).WithSecrets(h.set.liveSecrets)}.Decide,
		h.hideEditedSecrets,
	}
	return l
}

// newHandovers is for a run with records, which can create a deleted object again.
func newHandovers() planner.Handovers {
	return planner.Handovers{Options: handover.Options{DeletesGovernorsFirst: true, RecreatesGovernors: true}}
}
