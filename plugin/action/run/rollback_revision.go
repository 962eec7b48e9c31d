package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/journal"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/targeting"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/secrethistory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// revisionPlan is the plan that returns manifests from their newest revisions to earlier ones.
type revisionPlan struct {
	*restorePlan
	steps []rollback.Step
	// destinations has one item for each step.
	destinations []rollback.Destination
	// added is nil if the user has chosen with --prune.
	added *rollback.NewObjects
}

// describeDestination returns a text such as "revision 3", or "revision 3 of api, revision 5 of web".
func (p *revisionPlan) describeDestination() string {
	if len(p.steps) == 1 {
		return p.destinations[0].Name
	}
	var names []string
	for _, s := range p.steps {
		names = append(names, fmt.Sprintf("revision %d of %s", s.To.Number, s.Manifest))
	}
	return wording.List(names, maxRefusals)
}

// readRecordsToRollBack reads the records, and the key for their hashes.
func readRecordsToRollBack(
	ctx context.Context, loader *input.Loader, file *input.Loaded, names []string, o Options,
) (*manifestSet, error) {
	set, err := openManifestSet(ctx, loader, file, o)
	if err != nil {
		return nil, err
	}
	set.conn.readHashKeyAhead(ctx)
	set.conn.client.ReadSchemasAhead(ctx)
	set.conn.readRecordsAhead(ctx, names)
	for _, name := range names {
		if err := addRecordToRollBack(ctx, set, name, o.Plan.FieldManager); err != nil {
			return nil, fmt.Errorf("roll back manifest %s: %w", name, err)
		}
	}
	if err := checkOneEnvironment(set.conn.targets); err != nil {
		return nil, err
	}
	set.conn.loaded = file.Source.WithoutFiles()
	return set, set.readHashKeyOfRecords(ctx)
}

func addRecordToRollBack(ctx context.Context, set *manifestSet, name, manager string) error {
	err := set.findTarget(ctx, set.conn.lookup.NewRequest(targeting.Undo, name))
	if host.IsRefused(ctx, err) {
		return set.conn.suggestHistory(name, err)
	}
	if err != nil {
		return err
	}
	rec := set.records[name]
	if err := checkRecordToRollBack(ctx, set, rec); err != nil {
		return err
	}
	set.warnAboutDamage(rec)
	if rec.FieldManager != "" && rec.FieldManager != manager {
		set.remarks.Add(plan.Caution(plan.TypeRollback,
			"the last run of manifest %s had another field manager: to avoid conflicts with it, use --field-manager %s",
			rec.Manifest, rec.FieldManager))
	}
	return nil
}

func checkRecordToRollBack(ctx context.Context, set *manifestSet, rec *state.Record) error {
	if err := set.conn.lookup.RefuseIfElsewhere(ctx, rec, ""); err != nil {
		return err
	}
	if rec.Exists {
		return set.conn.lookup.CheckProject(ctx, rec)
	}
	if len(rec.Siblings) > 0 {
		lines := append([]string{records.DescribeMissing(rec)}, set.conn.lookup.DescribeStrays(rec)...)
		return errors.New(strings.Join(lines, "\n"))
	}
	return fmt.Errorf("it has no record in context %q: \"state list\" shows the recorded manifests%s",
		set.conn.client.Context().Context, set.conn.lookup.SuggestHelm(ctx, rec.Manifest))
}

// suggestHistory ends an error with the command that lists the revisions.
func (conn *connection) suggestHistory(manifest string, err error) error {
	t, hasTarget := conn.targets[manifest]
	command := t.Command("history")
	if !hasTarget {
		command = conn.lookup.NewRequest(targeting.Show, manifest).Describe(state.Header{}).ManifestCommand("history")
	}
	return fmt.Errorf("%w\nNext: %s", err, command)
}

// planSteps plans the rollback to one revision of each manifest, with the rules and the settings of these revisions.
func planSteps(
	ctx context.Context,
	set *manifestSet,
	steps []rollback.Step,
	destinations []rollback.Destination,
	policy planner.Policy,
	own RollbackOptions,
	finish ...planner.Rule,
) (*revisionPlan, error) {
	var remarks plan.Findings
	config := set.rules.With(joinRules(steps, &remarks))
	policy.RecreateRuns = !slices.ContainsFunc(steps, func(s rollback.Step) bool { return !s.To.Settings.RecreateRuns })
	restorer := restorePlanner{
		destination: rollback.Join(destinations),
		rules:       &config,
		hasher:      mask.Hasher{Hide: rules.HiddenBy(&config), IsKeyLost: set.hasher.IsKeyLost},
		policy:      policy,
		restarts:    chooseRestarts(steps),
		finish:      append(finish, rollback.Annotate(steps)),
	}
	for _, s := range steps {
		rec := set.records[s.Manifest]
		namespace := cmp.Or(s.To.Settings.DefaultNamespace, rec.DefaultNamespace)
		restorer.manifests = append(restorer.manifests, planner.Input{Manifest: s.Manifest, Record: rec, DefaultNamespace: namespace})
		restorer.keepers = append(restorer.keepers, &secrethistory.Keeper{Store: set.openSecretHistory(s.Manifest)})
	}

	p := &revisionPlan{steps: steps, destinations: destinations}
	if own.DeletesNew {
		p.added = rollback.FindNewObjects(steps, destinations)
		restorer.policy.Prune = p.added.HasDeletions()
		restorer.spared = p.added.Spared
		restorer.spare = func(ctx context.Context, deletions []*plan.Object) map[object.Ref]string {
			return p.added.Spare(deletions, set.conn.findForbiddenDeletions(ctx, deletions))
		}
	}
	var err error
	p.restorePlan, err = restorer.plan(ctx, set.conn)
	if err != nil {
		return nil, err
	}
	if p.readErr != nil {
		return nil, p.readErr
	}
	p.compared.review.PrependFindings(remarks)
	return p, nil
}

// chooseRestarts follows the user's last choice. Otherwise it covers as much as the runs since the destination did.
func chooseRestarts(steps []rollback.Step) plan.RestartScope {
	switch {
	case slices.ContainsFunc(steps, func(s rollback.Step) bool { return s.From.Settings.KeepsStale }):
		return plan.RestartsOff
	case slices.ContainsFunc(steps, func(s rollback.Step) bool { return s.To.Settings.RestartsStale }):
		return plan.RestartsAll
	}
	return plan.RestartsHarmless
}

// joinRules returns the rules of the earlier revisions. Values that the newest ones mask stay masked.
func joinRules(steps []rollback.Step, remarks *plan.Findings) rules.Config {
	var config rules.Config
	seen := sets.New[string]()
	for _, s := range steps {
		if !seen.Has(s.To.Settings.Rules) {
			seen.Insert(s.To.Settings.Rules)
			config = config.With(parseRules(s.To, remarks))
		}
		config = config.With(rules.Config{MaskRules: parseRules(s.From, remarks).MaskRules})
	}
	return config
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
func (p *revisionPlan) describe(m plan.Manifest) journal.Intent {
	i := slices.IndexFunc(p.steps, func(s rollback.Step) bool { return s.Manifest == m.Name })
	to := p.steps[i].To
	compared := p.compared
	it := compared.repeatRevision(m, to)
	it.SetCharts(m.Record, to.Charts, to.Settings.Renderings)
	it.Revision.RollbackFrom = p.steps[i].From.Number
	it.Revision.RollbackTo = to.Number
	it.Revision.Settings.Hooks = p.restoration.DescribeHooks(compared.Plan, m.Name)
	it.Revision.Settings.DependsOn = p.steps[i].From.Settings.DependsOn
	if p.steps[i].From.Settings.Input == history.InputWithGuards { // the guards outlast the release, unlike its hooks
		it.Revision.Settings.Input = history.InputWithGuards
	}

	// A revision doesn't tell why it has a Namespace, so the record keeps its own list.
	in := *compared.set.findInput(m.Name)
	in.Objects = nil
	it.Record.CreatedNamespaces = listNamespacesToRecord(in, false)
	if !compared.Plan.Partial(m.Name) {
		it.Record.DeleteHooks = restoreDeleteHooks(to, m.Record, compared.Plan)
	}
	if plan.CountHeld(compared.Plan.Leftover) > 0 { // the next rollback then continues this one
		it.Record.Result = state.ResultPartial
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
func (p *revisionPlan) prove(ctx context.Context, held locks, findRemaining func() ([]rollback.IrreversibleChange, error)) error {
	remaining, err := findRemaining()
	if len(remaining) == 0 {
		return errors.Join(err, plan.UncheckedError(p.compared.Plan.Leftover))
	}
	failed := []error{fmt.Errorf("the cluster doesn't match %s", p.describeDestination())}
	for _, l := range remaining {
		failed = append(failed, fmt.Errorf("not rolled back: %s", l))
	}
	for _, session := range held {
		session.SetResult(state.ResultFailed)
		failed = append(failed, session.Save(ctx, false, state.Metadata{}))
	}
	return errors.Join(failed...)
}
