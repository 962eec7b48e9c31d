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

// objectPlan is the third stage of a run: the planner's result for a manifestSet, and its review.
type objectPlan struct {
	conn *connection
	set  *manifestSet
	Plan *plan.Plan
	// review collects the findings and the obstacles of Plan.
	review *plan.Review
	// result plans single objects of Plan again.
	result planner.Result
	// formerOwners are the records outside Plan that lose an object to it.
	formerOwners []*state.Record
}

// preparePlanner returns the planner that every type of run uses.
func (set *manifestSet) preparePlanner(policy planner.Policy) planner.Planner {
	policy.Rules = set.rules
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
		IsPreview:   set.conn.store.IsPreview,
		Shell:       set.conn.lookup.Commands(),
		Commands:    set.conn.listCommands(),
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

// compare plans the objects of the inputs, and the work on their records. It starts the review.
func (set *manifestSet) compare(ctx context.Context, settings planner.Planner, inputs planner.Inputs) (*objectPlan, error) {
	if err := set.conn.checkRecordNamespace(ctx, inputs.Manifests); err != nil {
		return nil, err
	}
	result, err := settings.Plan(ctx, inputs)
	if err != nil {
		return nil, err
	}
	compared := set.newObjectPlan(result)
	compared.formerOwners, err = set.readFormerOwners(ctx, result.Plan)
	if err != nil {
		return nil, err
	}
	compared.review.Findings.Add(warnAboutFreezes(result.Plan, compared.formerOwners)...)
	return compared, ctx.Err()
}

func (set *manifestSet) newObjectPlan(result *planner.Result) *objectPlan {
	return &objectPlan{conn: set.conn, set: set, Plan: result.Plan, review: plan.NewReview(result.Plan), result: *result}
}

// addEarlierRemarks gives the review the remarks of the build and of the records.
func (compared *objectPlan) addEarlierRemarks() {
	earlier := slices.Concat(compared.conn.loader.Findings, compared.set.remarks)
	compared.review.PrependFindings(narrowIgnoredAnnotations(earlier, compared.Plan))
}

// hideSecrets masks the secret values that the run has found in the cluster.
func (set *manifestSet) hideSecrets(context.Context, *planner.Draft) (planner.Decision, error) {
	return planner.Decision{planner.Hide(set.liveSecrets)}, nil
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
