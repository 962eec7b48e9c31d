package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/git"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/secrethistory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/target"
)

// revisionPlan is the plan that returns from the newest revision to an earlier one.
type revisionPlan struct {
	*restorePlan
	from history.Revision
	to   history.Revision
}

// readRecordToRollBack reads the record, and the key for its hashes.
func readRecordToRollBack(
	ctx context.Context, loader *input.Loader, file *input.Loaded, name string, o Options,
) (*workspace, error) {
	ws, err := openWorkspace(ctx, loader, file, o)
	if err != nil {
		return nil, err
	}
	ws.readHashKeyAhead(ctx)
	ws.client.ReadSchemasAhead(ctx)
	ws.lookup.Reader.ListAhead(ctx)
	err = ws.findTarget(ctx, ws.lookup.NewRequest(target.Undo, name))
	if host.IsRefused(ctx, err) {
		return nil, ws.suggestHistory(name, err)
	}
	if err != nil {
		return nil, err
	}
	rec := ws.records[name]
	if err := checkRecordToRollBack(ctx, ws, rec); err != nil {
		return nil, err
	}
	ws.loaded = file.Source.WithoutFiles()
	ws.warnAboutDamage(rec)
	if rec.FieldManager != "" && rec.FieldManager != o.Plan.FieldManager {
		ws.remarks.Add(plan.Caution(plan.TypeRollback,
			"the last run of manifest %s had another field manager: to avoid conflicts with it, use --field-manager %s",
			rec.Manifest, rec.FieldManager))
	}
	key, err := ws.awaitHashKey(ctx)
	isUnavailable := errors.Is(err, state.ErrNoHashKey) || apierrors.IsForbidden(err)
	if err != nil && !isUnavailable {
		return nil, err
	}
	ws.hasher = state.NewHasher(key, err)
	return ws, nil
}

func checkRecordToRollBack(ctx context.Context, ws *workspace, rec *state.Record) error {
	if err := ws.lookup.RefuseIfElsewhere(ctx, rec, ""); err != nil {
		return err
	}
	if rec.Exists {
		return ws.lookup.CheckProject(ctx, rec)
	}
	if len(rec.Siblings) > 0 {
		lines := append([]string{records.DescribeMissing(rec)}, ws.lookup.DescribeStrays(rec)...)
		return errors.New(strings.Join(lines, "\n"))
	}
	return fmt.Errorf("it has no record in context %q: \"state list\" shows the recorded manifests",
		ws.client.Context().Context)
}

// suggestHistory ends an error with the command that lists the revisions.
func (conn *connection) suggestHistory(manifest string, err error) error {
	t, hasTarget := conn.targets[manifest]
	command := t.Command("history")
	if !hasTarget {
		command = conn.lookup.NewRequest(target.Show, manifest).Describe(state.Header{}).ManifestCommand("history")
	}
	return fmt.Errorf("%w\nNext: %s", err, command)
}

// chooseRevision plans the rollback to the given revision, or else to the newest candidate that isn't live.
func chooseRevision(
	ctx context.Context, ws *workspace, name string, policy planner.Policy, own RollbackOptions,
) (*revisionPlan, error) {
	rec := ws.records[name]
	past, err := history.Read(ctx, ws.store, rec, ws.hasher)
	if err != nil {
		return nil, err
	}
	timeline := rollback.Timeline(past.Revisions)
	numbers := []int{own.To}
	if own.To == 0 {
		numbers, err = timeline.ListDestinations(past.HasRun)
		if err != nil {
			return nil, ws.suggestHistory(name, host.Refuse("%w", err))
		}
	}
	onlyNamespace := ""
	if !policy.ChangeNamespace {
		onlyNamespace, err = ws.lookup.FindOnlyNamespace(ctx, ws.targets[name], rec)
		if err != nil {
			return nil, err
		}
	}
	var newestLive *revisionPlan
	for _, number := range numbers {
		destination, err := rollback.FindRevision(past, number, rec)
		if err != nil {
			return nil, ws.suggestHistory(name, err)
		}
		destination.HashKey = ws.hasher.Key
		destination.RestoresSecrets = own.RestoreSecrets
		destination.DeletesClaims = policy.PruneProtected
		if onlyNamespace != "" {
			destination.Covers = rollback.InNamespace(onlyNamespace)
			if !destination.HasCoveredObjects() {
				continue
			}
		}
		p, err := planRevision(ctx, ws, destination, timeline.Current(), policy)
		if err != nil {
			return nil, err
		}
		if !p.restoration.IsLive(p.Plan) {
			return p, nil
		}
		newestLive = cmp.Or(newestLive, p)
		ws.remarks.Add(plan.Caution(plan.TypeRollback,
			"revision %d is skipped, because the live objects already match it", number))
	}
	if newestLive == nil {
		err := host.Refuse("its record has two installations, and no such revision was applied to namespace %s",
			onlyNamespace)
		return nil, ws.suggestHistory(name, err)
	}
	return newestLive, nil
}

// planRevision plans the way back to one revision, with the rules and the settings of that revision.
func planRevision(
	ctx context.Context,
	ws *workspace,
	destination rollback.Destination,
	from history.Revision,
	policy planner.Policy,
) (*revisionPlan, error) {
	rec := destination.Record
	var remarks plan.Findings
	config := ws.rules.With(parseRules(destination.Revision, &remarks))
	config = config.With(rules.Config{MaskRules: parseRules(from, &remarks).MaskRules}) // masked values stay masked
	policy.RecreateRuns = destination.Settings.RecreateRuns
	namespace := cmp.Or(destination.Settings.DefaultNamespace, rec.DefaultNamespace)
	way := wayBack{
		destination: destination,
		manifests:   []planner.Input{{Manifest: rec.Manifest, Record: rec, DefaultNamespace: namespace}},
		rules:       &config,
		hasher:      mask.Hasher{Hide: rules.HiddenBy(&config), IsKeyLost: ws.hasher.IsKeyLost},
		policy:      policy,
		keepers:     []*secrethistory.Keeper{{Store: ws.openSecretHistory(rec.Manifest)}},
	}
	p, err := way.plan(ctx, ws.connection)
	if err != nil {
		return nil, err
	}
	if p.readErr != nil {
		return nil, p.readErr
	}
	p.Plan.PrependFindings(remarks)
	p.Plan.PrependFindings(ws.remarks)
	p.restoration.Announce(p.Plan, from)
	return &revisionPlan{restorePlan: p, from: from, to: destination.Revision}, nil
}

// parseRules returns the rules that the files of a revision had.
func parseRules(r history.Revision, remarks *plan.Findings) rules.Config {
	if r.Settings.Rules == "" {
		return rules.Config{}
	}
	own, err := rules.Parse([]byte(r.Settings.Rules), fmt.Sprintf("the rules of revision %d", r.Number))
	if err != nil {
		remarks.Add(plan.Caution(plan.TypeRollback,
			"these rules are ignored, so check the diff for fields that belong to the cluster: %v", err))
		return rules.Config{}
	}
	return own
}

// describe implements describer. The new revision repeats the files, charts and overrides of the restored one.
func (p *revisionPlan) describe(m plan.Manifest) intent {
	to := p.to
	it := p.newIntent(m)
	it.setCommit(commit{Commit: git.Commit{Hash: to.Commit, Time: to.Settings.CommitTime}, hasChanges: to.Uncommitted})
	it.setCharts(to.Charts, to.Settings.Renderings)
	it.revision.RollbackFrom = p.from.Number
	it.revision.RollbackTo = to.Number
	it.revision.FilesDigest = to.FilesDigest
	it.revision.Overrides = to.Overrides
	it.revision.Leftover = append(it.revision.Leftover, to.Leftover...)
	it.revision.Settings.DefaultNamespace = to.Settings.DefaultNamespace
	it.revision.Settings.DeleteHooks = to.Settings.DeleteHooks
	it.revision.Settings.Rules = to.Settings.Rules

	// A revision doesn't tell why it has a Namespace, so the record keeps its own list.
	in := *p.findInput(m.Name)
	in.Objects = nil
	it.record.CreatedNamespaces = listNamespacesToRecord(in, false)
	if !p.Plan.Partial(m.Name) {
		it.record.DeleteHooks = restoreDeleteHooks(to, m.Record, p.Plan)
	}
	if plan.CountHeld(p.Plan.Leftover) > 0 { // the next rollback then continues this one
		it.record.Result = state.ResultPartial
	}
	return it
}

// restoreDeleteHooks returns the deletion hooks for the record after a rollback. The hooks of later
// releases stay while objects are left over, or if the revision doesn't know its own.
func restoreDeleteHooks(to history.Revision, rec *state.Record, p *plan.Plan) []state.ReleaseHooks {
	hooks := append([]state.ReleaseHooks{}, to.Settings.DeleteHooks...)
	if len(p.Leftover) > 0 || to.Imported != "" {
		hooks = append(hooks, state.Missing(rec.DeleteHooks, hooks)...)
	}
	return hooks
}

// prove returns an error unless the live objects match the revision. It then records the run as failed.
func (p *revisionPlan) prove(ctx context.Context, held locks) error {
	remaining, err := p.findRemaining(ctx, held)
	if len(remaining) == 0 {
		return errors.Join(err, plan.UncheckedError(p.Plan.Leftover))
	}
	failed := []error{fmt.Errorf("the cluster doesn't match revision %d", p.to.Number)}
	for _, l := range remaining {
		failed = append(failed, fmt.Errorf("not rolled back: %s", l))
	}
	for _, session := range held {
		session.SetResult(state.ResultFailed)
		failed = append(failed, session.Save(ctx, false, state.Metadata{}))
	}
	return errors.Join(failed...)
}
