package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/inspect/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/target"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// OperationRollback is the Options.Operation of PlanRollback.
const OperationRollback = "rollback"

// RollbackOptions select the revision that a rollback returns to.
type RollbackOptions struct {
	// To is the number of the revision; 0 is the last good one.
	To int
	// RestoreSecrets writes the earlier secret values that runs have kept. KeepSecrets accepts that other
	// values which differ from the revision stay as they are.
	RestoreSecrets, KeepSecrets bool
}

// PlanRollback plans to return the one manifest of o.Source to a revision of its history. It
// builds no files, and writes nothing.
func PlanRollback(ctx context.Context, loader *input.Loader, o Options, back RollbackOptions) (*Run, error) {
	names, file, err := loader.FindRecorded(o.Source)
	if err != nil {
		return nil, fmt.Errorf("%w\nrollback needs no files: it also works in a directory without a %s",
			err, input.DefaultFile)
	}
	if len(names) != 1 {
		return nil, errors.New(`rollback needs one manifest: use "rollback NAME". "history" shows the names`)
	}
	name := names[0]
	makePlan := func(ctx context.Context, r *Run) (*Planned, error) {
		if r.destination != nil { // if another run makes this one plan again, the target must not move
			r.back.To = r.destination.Number
		}
		planned, err := r.planReturn(ctx, file, name, r.back)
		if err != nil {
			return nil, fmt.Errorf("roll back manifest %s: %w", name, err)
		}
		return planned, nil
	}
	o.Plan.Refresh = true
	o.Plan.Restores = true
	return Run{options: o, loader: loader, plan: makePlan, back: back}.start(ctx)
}

// SecretsQuestion returns the question whether a refused rollback should restore secret values. It is empty if the
// user has chosen already, or if none can be restored.
func (r *Run) SecretsQuestion() string {
	p := r.planned
	if p.restoreErr == nil || r.back.KeepSecrets || r.options.DryRun || r.forbiddenErr != nil {
		return ""
	}
	restorable := p.restoration.AdviseOnSecrets(p.Plan).Restorable
	if len(restorable) == 0 {
		return ""
	}
	return fmt.Sprintf("Revision %d has other secret values in %s. They may have been revoked since.\nRestore them too",
		r.destination.Number, wording.List(restorable, maxRefusals))
}

// WithSecrets plans a rollback again, and restores the secret values too.
func (r *Run) WithSecrets(ctx context.Context) (*Run, error) {
	next := *r
	next.back.RestoreSecrets = true
	return next.start(ctx)
}

// planReturn plans the rollback to the given revision, or else to the newest target that isn't live.
func (r *Run) planReturn(
	ctx context.Context, file *input.Loaded, name string, back RollbackOptions,
) (chosen *Planned, err error) {
	p, err := r.prepareRollback(ctx, file, name)
	if err != nil {
		return nil, err
	}
	past, err := history.Read(ctx, p.store, p.records[name], p.hasher)
	if err != nil {
		return nil, err
	}
	timeline := rollback.Timeline(past.Revisions)
	numbers := []int{back.To}
	if back.To == 0 {
		numbers, err = timeline.ListDestinations(past.HasRun)
		if err != nil {
			return nil, p.suggestHistory(name, host.Refuse("%w", err))
		}
	}
	onlyNamespace := ""
	if !r.options.Plan.ChangeNamespace {
		onlyNamespace, err = p.lookup.FindOnlyNamespace(ctx, p.targets[name], p.records[name])
		if err != nil {
			return nil, err
		}
	}
	for _, number := range numbers {
		destination, err := p.readDestination(past, number)
		if err != nil {
			return nil, p.suggestHistory(name, err)
		}
		destination.OnlyNamespace = onlyNamespace
		destination.RestoresSecrets = back.RestoreSecrets
		if destination.IsOfOtherInstallation() {
			continue
		}
		planned, err := p.planRestoration(ctx, destination, timeline.Current(), r.options.Plan, back.KeepSecrets)
		if err != nil {
			return nil, err
		}
		isLive := planned.restoration.IsLive(planned.Plan)
		if chosen == nil || !isLive {
			chosen = planned
			r.destination = &destination.Revision
			r.currentRevision = timeline.Current().Number
		}
		if !isLive || len(numbers) == 1 {
			break
		}
		p.remarks.AddWarning("revision %d is skipped, because the live objects already match it", number)
	}
	if chosen == nil {
		return nil, p.suggestHistory(name, host.Refuse("its record has two installations, and no such revision was applied to namespace %s",
			onlyNamespace))
	}
	return chosen, nil
}

// suggestHistory ends an error with the command that lists the revisions.
func (p *Prepared) suggestHistory(manifest string, err error) error {
	return fmt.Errorf("%w\nNext: %s", err, p.command("history", manifest, ""))
}

// prepareRollback reads the record and the key for its hashes. A tazuna.yaml only selects and guards
// the cluster.
func (r *Run) prepareRollback(ctx context.Context, file *input.Loaded, name string) (*Prepared, error) {
	p, err := newPrepared(ctx, r.loader, file, r.options)
	if err != nil {
		return nil, err
	}
	p.readHashKeyAhead(ctx)
	p.client.ReadSchemasAhead(ctx)
	p.lookup.Reader.ListAhead(ctx)
	err = p.findTarget(ctx, p.lookup.NewRequest(target.Undo, name))
	if host.IsRefused(ctx, err) {
		return nil, p.suggestHistory(name, err)
	}
	if err != nil {
		return nil, err
	}
	rec := p.records[name]
	if err := p.lookup.RefuseIfElsewhere(ctx, rec, ""); err != nil {
		return nil, err
	}
	if !rec.Exists && len(rec.Siblings) > 0 {
		return nil, errors.New(strings.Join(append([]string{records.DescribeMissing(rec)}, p.lookup.DescribeStrays(rec)...), "\n"))
	}
	if !rec.Exists {
		return nil, fmt.Errorf("it has no record in context %q: \"state list\" shows the recorded manifests",
			p.client.Context().Context)
	}
	if err := file.CheckProject(rec); err != nil {
		return nil, err
	}
	p.loaded = file.Source.WithoutFiles()
	p.warnAboutDamage(rec)
	manager := rec.FieldManager
	if manager != "" && manager != r.options.Plan.FieldManager {
		p.remarks.AddWarning("the last run of manifest %s had another field manager: to avoid conflicts with it, use --field-manager %s",
			rec.Manifest, manager)
	}
	return p, p.readHashKeyOnly(ctx)
}

// readHashKeyOnly leaves the key empty if the cluster has none, or if the user may not read it.
func (p *Prepared) readHashKeyOnly(ctx context.Context) error {
	key, err := p.awaitHashKey(ctx)
	p.hasher = state.NewHasher(key, err)
	if errors.Is(err, state.ErrNoHashKey) || apierrors.IsForbidden(err) {
		return nil
	}
	return err
}

// readDestination returns a revision with its objects, and the settings for the record after the rollback.
func (p *Prepared) readDestination(past *history.History, number int) (destination rollback.Destination, err error) {
	timeline := rollback.Timeline(past.Revisions)
	destination = rollback.Destination{
		Record:      p.records[past.Manifest],
		HashKey:     p.hasher.Key,
		WasRecorded: past.HasHad,
	}
	destination.Revision, err = past.Find(number)
	if err != nil {
		return destination, err
	}
	now := timeline.Current().Settings
	if destination.Imported != "" { // it was made without these settings
		destination.Settings.Rules = now.Rules
		destination.Settings.RecreateRuns = now.RecreateRuns
	}
	destination.Settings.Renderings = timeline.RestoreRenderings(destination.Revision, destination.Record)
	destination.Entries, err = past.Objects(number)
	return destination, err
}

// planRestoration compares the objects of a revision with the cluster. It works on a copy of p.
func (p *Prepared) planRestoration(
	ctx context.Context,
	destination rollback.Destination,
	current history.Revision,
	policy planner.Policy,
	keepsSecrets bool,
) (*Planned, error) {
	p = new(*p)
	destination.DeletesClaims = policy.PruneProtected
	policy.RecreateRuns = destination.Settings.RecreateRuns
	back, err := p.restore(ctx, destination)
	if err != nil {
		return nil, err
	}
	p.rules, err = p.restoreRules(destination.Revision, current)
	if err != nil {
		return nil, err
	}
	p.restoration = back
	p.hasher = back.Hasher(rules.HiddenBy(p.rules))
	p.addRecorded(destination.Record, planner.Input{
		Objects:          back.Objects,
		Kept:             back.Kept,
		Refused:          maps.Clone(back.Refused),
		Hidden:           back.MaskRules(),
		DefaultNamespace: cmp.Or(destination.Settings.DefaultNamespace, destination.Record.DefaultNamespace),
	})
	planned, err := p.plan(ctx, policy)
	if err == nil && back.LeaveUnwritable(planned.Plan) {
		p.inputs[0].Objects = back.Objects
		p.inputs[0].Kept = back.Kept
		planned, err = p.plan(ctx, policy)
	}
	if err != nil {
		return nil, err
	}
	back.Announce(planned.Plan, current)
	if err := back.Check(planned.Plan, keepsSecrets); err != nil {
		planned.restoreErr = host.Refuse("%w\nnothing was written", err)
	}
	return planned, nil
}

// restore returns the desired objects of a revision. If secret values have changed since, that takes further reads.
func (p *Prepared) restore(ctx context.Context, destination rollback.Destination) (*rollback.Restoration, error) {
	live, err := p.readLive(ctx, destination.ToRead())
	if err != nil {
		return nil, err
	}
	back := destination.Restore(live)
	namespaces := sets.New[string]()
	for _, ref := range back.ListOtherValues() {
		namespaces.Insert(ref.Namespace)
	}
	if len(namespaces) == 0 {
		return back, nil
	}
	followers, err := p.readLive(ctx, destination.ListFollowers())
	if err != nil {
		return nil, err
	}
	maps.Copy(live, followers)
	if err := findFailedRead(live); err != nil {
		return nil, err
	}
	destination.Earlier = p.readEarlierValues(ctx, destination.Record.Manifest, namespaces.Delete(""), &p.remarks)
	return destination.Restore(live), nil
}

// findFailedRead returns an error if the request for a built-in object has failed. Without that object, a caBundle or
// a checksum might not match its Secret. Other kinds don't count, since the rollback may repair their API.
func findFailedRead(live map[object.Ref]rollback.Live) error {
	for _, ref := range slices.SortedFunc(maps.Keys(live), object.CompareRefs) {
		err := live[ref].Err
		if kinds.IsBuiltIn(ref.Group) && isFailedRequest(err) {
			return fmt.Errorf("read %s: %w\nnothing was written: run the command again", ref, err)
		}
	}
	return nil
}

// isFailedRequest reports whether an error is that of a request which may succeed the next time.
func isFailedRequest(err error) bool {
	return errors.As(err, new(*cluster.Error)) && cluster.IsFailedRead(err)
}

func (p *Prepared) readSecret(ctx context.Context, ref object.Ref) rollback.Live {
	body, err := p.client.Lookup(ctx, "v1", ref.Kind, ref.Namespace, ref.Name)
	if len(body) == 0 {
		body = nil
	}
	return rollback.Live{Body: body, Err: err}
}

func (p *Prepared) readLive(ctx context.Context, entries []state.Entry) (map[object.Ref]rollback.Live, error) {
	all, err := inventory.Live(ctx, p.client, entries)
	out := map[object.Ref]rollback.Live{}
	for key, found := range all {
		live := rollback.Live{Err: found.Err}
		if found.Object != nil {
			live.Body = found.Object.Object
		}
		out[key.Ref()] = live
	}
	return out, err
}

// restoreRules returns the rules that the files of the target had. The values that the current revision
// masks stay masked.
func (p *Prepared) restoreRules(destination, current history.Revision) (*rules.Config, error) {
	all, err := rules.Defaults()
	if err != nil {
		return nil, err
	}
	parse := func(r history.Revision) rules.Config {
		if r.Settings.Rules == "" {
			return rules.Config{}
		}
		own, err := rules.Parse([]byte(r.Settings.Rules), fmt.Sprintf("the rules of revision %d", r.Number))
		if err != nil {
			p.remarks.AddWarning("these rules are ignored, so check the diff for fields that belong to the cluster: %v", err)
			return rules.Config{}
		}
		return own
	}
	return new(all.With(parse(destination)).With(rules.Config{MaskRules: parse(current).MaskRules})), nil
}

// restoreDeleteHooks returns the deletion hooks for the record after a rollback. The hooks of later
// releases stay while objects are left over, or if the revision doesn't know its own.
func restoreDeleteHooks(destination history.Revision, rec *state.Record, p *plan.Plan) []state.ReleaseHooks {
	hooks := append([]state.ReleaseHooks{}, destination.Settings.DeleteHooks...)
	if len(p.Leftover) > 0 || destination.Imported != "" {
		hooks = append(hooks, state.Missing(rec.DeleteHooks, hooks)...)
	}
	return hooks
}

// encodeOwnRules returns the rules of the files for a revision, or "" if they have none.
func (p *Prepared) encodeOwnRules() string {
	own := p.ownRules
	own.AdditionalLabels = nil // the objects have them
	if len(own.Rules())+len(own.ByHandManagers) == 0 {
		return ""
	}
	return mask.Masker{Secrets: p.hasher.Secrets}.Scrub(string(own.Encode()))
}
