package run

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/effects"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

// comparison is a plan with the workspace that it was made from.
type comparison struct {
	*workspace
	Plan *plan.Plan
	// result plans single objects of Plan again.
	result planner.Result
	// formerOwners are the records outside Plan that lose an object to it.
	formerOwners []*state.Record
}

// preparePlanner returns the planner that every type of run uses. The caller may add checks to it.
func (ws *workspace) preparePlanner(policy planner.Policy) planner.Planner {
	policy.Rules = ws.rules
	policy.HandsOver = true
	policy.IsPreview = ws.store.IsPreview
	if policy.Prune && policy.ChangeNamespace {
		ws.includeUnclearEntries()
	}
	settings := planner.Planner{
		Cluster:      ws.newQuotaClient(ws.newSecretKeepers()),
		Policy:       policy,
		Hasher:       ws.hasher,
		ToolVersion:  ws.loader.Version,
		Claims:       ws.readClaims(),
		Settings:     ws.settings,
		FindHeldBack: ws.findHeldBack,
	}
	settings.NewMoveCommand = ws.newMoveCommand
	if ws.loader.NewClaimsPreview != nil {
		settings.PreviewClaims = ws.loader.NewClaimsPreview(ws.loaded.Defaults())
	}
	return settings
}

func (ws *workspace) newMoveCommand(manifest string) shell.Command {
	inDefaultHome := ws.targets[manifest]
	inDefaultHome.Home = ""
	return inDefaultHome.MoveCommand(ws.store.Home)
}

func (ws *workspace) findHeldBack(
	ctx context.Context, p *plan.Plan, live *pods.Reader,
) (map[*plan.Object]plan.Hold, error) {
	return effects.Finder{Cluster: ws.client, Pods: live}.FindHeldBack(ctx, p)
}

// compare plans the objects of the inputs, and the work on their records.
func (ws *workspace) compare(
	ctx context.Context, settings planner.Planner, inputs []planner.Input,
) (*comparison, error) {
	if err := ws.checkHome(ctx, inputs); err != nil {
		return nil, err
	}
	result, err := settings.Plan(ctx, inputs)
	if err != nil {
		return nil, err
	}
	result.Plan.ClusterFlags = ws.lookup.ClusterFlags()
	wantsPruning := settings.Prune || settings.WhyUnpruned != ""
	ws.announceStrays(result.Plan, wantsPruning)
	announceKilledRenames(result.Plan)
	owners, err := ws.readFormerOwners(ctx, result.Plan)
	if err != nil {
		return nil, err
	}
	warnAboutFreezes(result.Plan, owners)
	return &comparison{workspace: ws, Plan: result.Plan, result: *result, formerOwners: owners}, ctx.Err()
}

// completePlan gives the plan the remarks and the secret values that the workspace has collected.
func (c *comparison) completePlan() {
	c.Plan.Hide(c.liveSecrets)
	c.Plan.PrependFindings(slices.Concat(c.loader.Findings, c.remarks))
}

// announceKilledRenames plans to finish the renames that an earlier run has begun.
func announceKilledRenames(p *plan.Plan) {
	for i, m := range p.Manifests {
		if m.Record != nil && m.Record.OldCopy != nil && m.Record.OldCopy.Manifest != m.Name {
			p.Manifests[i].Repair = "renamed from " + m.Record.OldCopy.Manifest
		}
	}
}

// replan plans an object again that has changed since the plan. Another manifest may have taken
// it over, so the records are read again.
func (c *comparison) replan(ctx context.Context, o *plan.Object) (*plan.Object, error) {
	result := c.result
	result.Planner.Claims = c.readClaims()
	return result.Replan(ctx, o)
}
