package run

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/effects"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// objectPlan is the third stage of a run: the planner's result for a manifestSet. It has no hooks and no effects yet.
type objectPlan struct {
	conn *connection
	set  *manifestSet
	Plan *plan.Plan
	// result plans single objects of Plan again.
	result planner.Result
	// formerOwners are the records outside Plan that lose an object to it.
	formerOwners []*state.Record
}

// preparePlanner returns the planner that every type of run uses. The caller may add checks to it.
func (set *manifestSet) preparePlanner(policy planner.Policy) planner.Planner {
	policy.Rules = set.rules
	policy.HandsOver = true
	policy.DeletesGovernorsFirst = true
	policy.IsPreview = set.conn.store.IsPreview
	if policy.Prune && policy.ChangeNamespace {
		set.includeUnclearEntries()
	}
	settings := planner.Planner{
		Cluster:     set.conn.newQuotaClient(set.newSecretKeepers()),
		Policy:      policy,
		Hasher:      set.hasher,
		Masker:      set.conn.loader.Masker(false),
		ToolVersion: set.conn.loader.Version,
		Claims:      set.readClaims(),
		Settings:    set.conn.settings,
		Commands:    set.conn.listCommands(),
	}
	if policy.Restores { // it restores what it can
		settings.FindHeldBack = set.conn.findHeldBack
	}
	if set.conn.loader.NewClaimsPreview != nil {
		settings.PreviewClaims = set.conn.loader.NewClaimsPreview(set.conn.loaded.Defaults())
	}
	return settings
}

func (conn *connection) listCommands() map[string]plan.ManifestCommands {
	all := map[string]plan.ManifestCommands{}
	for manifest, t := range conn.targets {
		commands := plan.ManifestCommands{Builder: conn.lookup.Commands(), Name: t.Name, ForgetFlags: t.ListFlags("state forget")}
		if t.IsInstallation {
			commands.Installation = t.Namespace
		}
		if conn.store.RecordNamespace != "" {
			t.RecordNamespace = ""
			commands.Move = t.MoveCommand(conn.store.RecordNamespace)
		}
		all[manifest] = commands
	}
	return all
}

func (conn *connection) findHeldBack(
	ctx context.Context, p *plan.Plan, live *pods.Reader,
) (map[*plan.Object]plan.Hold, error) {
	return effects.Finder{Cluster: conn.client, Pods: live}.FindHeldBack(ctx, p)
}

// compare plans the objects of the inputs, and the work on their records.
func (set *manifestSet) compare(
	ctx context.Context, settings planner.Planner, inputs []planner.Input,
) (*objectPlan, error) {
	if err := set.conn.checkRecordNamespace(ctx, inputs); err != nil {
		return nil, err
	}
	if settings.Prune && settings.PruneProtected && !settings.Restores {
		withSecrets, err := set.conn.addKeptSecrets(ctx, inputs)
		if err != nil {
			return nil, err
		}
		inputs = withSecrets
	}
	result, err := settings.Plan(ctx, inputs)
	if err != nil {
		return nil, err
	}
	result.Plan.Commands = set.conn.lookup.Commands()
	wantsPruning := settings.Prune || settings.Unpruned.Reason != ""
	set.conn.announceStrays(result.Plan, wantsPruning)
	announceKilledRenames(result.Plan)
	owners, err := set.readFormerOwners(ctx, result.Plan)
	if err != nil {
		return nil, err
	}
	warnAboutFreezes(result.Plan, owners)
	return &objectPlan{conn: set.conn, set: set, Plan: result.Plan, result: *result, formerOwners: owners}, ctx.Err()
}

// completePlan gives the plan the remarks and the secret values that the workspace has collected.
func (compared *objectPlan) completePlan() {
	compared.Plan.Hide(compared.set.liveSecrets)
	compared.Plan.PrependFindings(slices.Concat(compared.conn.loader.Findings, compared.set.remarks))
	narrowIgnoredAnnotations(compared.Plan)
}

// announceKilledRenames plans to finish the renames that an earlier run has begun.
func announceKilledRenames(p *plan.Plan) {
	for i, m := range p.Manifests {
		if m.Record != nil && m.Record.OldCopy != nil && m.Record.OldCopy.Manifest != m.Name {
			p.Manifests[i].Repair = plan.Repair{Reason: "renamed from " + m.Record.OldCopy.Manifest}
		}
	}
}

// executorPlanner is the apply.Planner of a run.
type executorPlanner struct {
	planner.Result
	set *manifestSet
}

// Replan reads the records again, because another manifest may have taken the object over since the plan.
func (p executorPlanner) Replan(ctx context.Context, o *plan.Object) (*plan.Object, error) {
	result := p.Result
	result.Planner.Claims = p.set.readClaims()
	return result.Replan(ctx, o)
}
