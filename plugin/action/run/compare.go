package run

import (
	"context"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/effects"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// comparison is a plan with the workspace that it was made from.
type comparison struct {
	conn *connection
	ws   *workspace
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
	policy.IsPreview = ws.conn.store.IsPreview
	if policy.Prune && policy.ChangeNamespace {
		ws.includeUnclearEntries()
	}
	settings := planner.Planner{
		Cluster:      ws.conn.newQuotaClient(ws.newSecretKeepers()),
		Policy:       policy,
		Hasher:       ws.hasher,
		ToolVersion:  ws.conn.loader.Version,
		Claims:       ws.readClaims(),
		Settings:     ws.conn.settings,
		FindHeldBack: ws.conn.findHeldBack,
	}
	settings.NewMoveCommand = ws.conn.newMoveCommand
	settings.NewForgetCommand = ws.newForgetCommand
	if ws.conn.loader.NewClaimsPreview != nil {
		settings.PreviewClaims = ws.conn.loader.NewClaimsPreview(ws.conn.loaded.Defaults())
	}
	return settings
}

func (conn *connection) newMoveCommand(manifest string) string {
	inDefaultHome := conn.targets[manifest]
	inDefaultHome.Home = ""
	return inDefaultHome.MoveCommand(conn.store.Home)
}

// newForgetCommand names the object by its key if KIND/NAME would select other objects, or -n another record.
func (ws *workspace) newForgetCommand(manifest string, ref object.Ref) string {
	t := ws.conn.targets[manifest]
	name := strings.ToLower(ref.Kind) + "/" + ref.Name
	isNamesake := func(e state.Entry) bool {
		return e.Key.Kind == ref.Kind && e.Key.Name == ref.Name && e.Key.Ref() != ref
	}
	isElsewhere := t.IsInstallation && ref.Namespace != "" && ref.Namespace != t.Namespace
	rec := ws.findInput(manifest).Record
	if isElsewhere || slices.ContainsFunc(rec.Entries, isNamesake) {
		entry, _ := rec.Find(ref)
		name = strings.TrimPrefix(entry.Key.String(), entry.Key.Manifest+"/")
	}
	return t.Command("state forget", name, "--keep-objects")
}

func (conn *connection) findHeldBack(
	ctx context.Context, p *plan.Plan, live *pods.Reader,
) (map[*plan.Object]plan.Hold, error) {
	return effects.Finder{Cluster: conn.client, Pods: live}.FindHeldBack(ctx, p)
}

// compare plans the objects of the inputs, and the work on their records.
func (ws *workspace) compare(
	ctx context.Context, settings planner.Planner, inputs []planner.Input,
) (*comparison, error) {
	if err := ws.conn.checkHome(ctx, inputs); err != nil {
		return nil, err
	}
	result, err := settings.Plan(ctx, inputs)
	if err != nil {
		return nil, err
	}
	result.Plan.Commands = ws.conn.lookup.Commands()
	wantsPruning := settings.Prune || settings.WhyUnpruned != ""
	ws.conn.announceStrays(result.Plan, wantsPruning)
	announceKilledRenames(result.Plan)
	owners, err := ws.readFormerOwners(ctx, result.Plan)
	if err != nil {
		return nil, err
	}
	warnAboutFreezes(result.Plan, owners)
	return &comparison{conn: ws.conn, ws: ws, Plan: result.Plan, result: *result, formerOwners: owners}, ctx.Err()
}

// completePlan gives the plan the remarks and the secret values that the workspace has collected.
func (c *comparison) completePlan() {
	c.Plan.Hide(c.ws.liveSecrets)
	c.Plan.PrependFindings(slices.Concat(c.conn.loader.Findings, c.ws.remarks))
	narrowIgnoredAnnotations(c.Plan)
}

// announceKilledRenames plans to finish the renames that an earlier run has begun.
func announceKilledRenames(p *plan.Plan) {
	for i, m := range p.Manifests {
		if m.Record != nil && m.Record.OldCopy != nil && m.Record.OldCopy.Manifest != m.Name {
			p.Manifests[i].Repair = plan.Repair{Reason: "renamed from " + m.Record.OldCopy.Manifest}
		}
	}
}

// replan plans an object again that has changed since the plan. Another manifest may have taken
// it over, so the records are read again.
func (c *comparison) replan(ctx context.Context, o *plan.Object) (*plan.Object, error) {
	result := c.result
	result.Planner.Claims = c.ws.readClaims()
	return result.Replan(ctx, o)
}
