package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// OperationRollback is the Options.Operation of PlanRollback.
const OperationRollback = "rollback"

// RollbackOptions select the revision that a rollback returns to.
type RollbackOptions struct {
	// To is the number of the revision; 0 is the last good one.
	To int
	// KeepSecrets accepts that secret values which differ from the revision stay as they are.
	KeepSecrets bool
}

// PlanRollback plans to return the one manifest of o.Source.Manifests to a revision of its history. It
// builds no files, and writes nothing.
func (h *Host) PlanRollback(ctx context.Context, o Options, back RollbackOptions) (*Run, error) {
	if len(o.Source.Manifests) != 1 {
		return nil, errors.New("rollback needs one manifest: use --manifest NAME. \"history\" shows the names")
	}
	name := o.Source.Manifests[0]
	makePlan := func(ctx context.Context, r *Run) (*Planned, error) {
		p, err := r.prepareRollback(ctx)
		if err != nil {
			return nil, fmt.Errorf("roll back manifest %s: %w", name, err)
		}
		target, timeline, err := p.findTarget(ctx, p.records[name], back.To)
		if err != nil {
			return nil, fmt.Errorf("roll back manifest %s: %w", name, err)
		}
		back.To = target.Number // if another run makes this one plan again, the target must not move
		r.restores, r.leaves = &target.Revision, timeline.Current().Number
		return p.planRestoration(ctx, target, timeline.Current(), r.options.Plan.withSettings(p.loaded), back.KeepSecrets)
	}
	return Run{options: o, host: h, plan: makePlan}.start(ctx)
}

// prepareRollback reads the record and the key for its hashes. A tazuna.yaml only selects and guards
// the cluster.
func (r *Run) prepareRollback(ctx context.Context) (*Prepared, error) {
	source := r.options.Source
	_, file, err := r.host.FindRecorded(source)
	if err != nil {
		return nil, fmt.Errorf("%w\nrollback needs no files: it also works in a directory without a %s", err, DefaultFile)
	}
	p, err := r.host.newPrepared(ctx, file, r.options.Requests)
	if err != nil {
		return nil, err
	}
	p.store.Wait = r.options.LockTimeout
	rec, err := p.lookup.Find(ctx, source.Manifests[0])
	if err != nil {
		return nil, err
	}
	if !rec.Exists && len(rec.Siblings) > 0 {
		return nil, errors.New(strings.Join(append([]string{DescribeMissing(rec)}, p.lookup.describeStrays(rec)...), "\n"))
	}
	if !rec.Exists {
		return nil, fmt.Errorf("it has no record in context %q: \"state list\" shows the recorded manifests", p.client.Context().Context)
	}
	if err := cmp.Or(file.checkProject(rec), p.checkTypedNamespace(rec)); err != nil {
		return nil, err
	}
	p.loaded, p.records = &Loaded{source: source}, map[string]*state.Record{rec.Manifest: rec}
	p.warnAboutDamage(rec)
	if manager := rec.FieldManager; manager != "" && manager != r.options.Plan.Policy.FieldManager {
		r.host.Warn("the last run of manifest %s had another field manager: to avoid conflicts with it, use --field-manager %s", rec.Manifest, manager)
	}
	return p, p.readHashKeyOnly(ctx)
}

// readHashKeyOnly leaves the key empty if the cluster has none, or if the user may not read it.
func (p *Prepared) readHashKeyOnly(ctx context.Context) error {
	key, err := p.store.HashKey(ctx, false)
	p.hasher = mask.Hasher{Key: key}
	if errors.Is(err, state.ErrNoHashKey) || apierrors.IsForbidden(err) {
		return nil
	}
	return err
}

// findTarget reads the history, and returns the revision with this number or the default target.
func (p *Prepared) findTarget(ctx context.Context, rec *state.Record, number int) (rollback.Target, rollback.Timeline, error) {
	target := rollback.Target{Record: rec, HashKey: p.hasher.Key}
	past, err := history.Read(ctx, p.store, rec, p.hasher)
	if err != nil {
		return target, nil, err
	}
	timeline := rollback.Timeline(past.Revisions)
	if number == 0 {
		if number, err = timeline.DefaultTarget(); err != nil {
			return target, nil, &Error{Refused, err}
		}
	}
	if target.Revision, err = past.Find(number); err != nil {
		return target, nil, err
	}
	if now := timeline.Current().Settings; target.Imported != "" { // it was made without these settings
		target.Settings.Rules, target.Settings.RecreateRuns = now.Rules, now.RecreateRuns
	}
	target.Entries, err = past.Objects(number)
	return target, timeline, err
}

// planRestoration compares the objects of a revision with the cluster.
func (p *Prepared) planRestoration(ctx context.Context, target rollback.Target, current history.Revision, o PlanOptions, keepsSecrets bool) (*Planned, error) {
	live, err := p.readLive(ctx, target.ToRead())
	if err != nil {
		return nil, err
	}
	if p.rules, err = p.restoreRules(target.Revision, current); err != nil {
		return nil, err
	}
	restoration := target.Restore(live)
	p.hasher = restoration.Hasher(rules.HiddenBy(p.rules))
	p.addRecorded(target.Record, planner.Input{
		Objects: restoration.Objects, Kept: restoration.Kept, Refused: restoration.Refused, Hidden: restoration.MaskRules(),
		DefaultNamespace: cmp.Or(target.Settings.DefaultNamespace, target.Record.DefaultNamespace),
	})
	o.Policy.RecreateRuns, o.Refresh = target.Settings.RecreateRuns, true
	planned, err := p.Plan(ctx, o)
	if err != nil {
		return nil, err
	}
	restoration.RefuseBrokenPods(planned.Plan, func(ref object.Ref) rollback.Live {
		body, err := p.client.Lookup(ctx, "v1", ref.Kind, ref.Namespace, ref.Name)
		if len(body) == 0 {
			body = nil
		}
		return rollback.Live{Body: body, Err: err}
	})
	restoration.Announce(planned.Plan, current)
	if err := restoration.Check(planned.Plan, keepsSecrets); err != nil {
		planned.unrestorable = refusal("%w\nnothing was written", err)
	}
	return planned, ctx.Err()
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
func (p *Prepared) restoreRules(target, current history.Revision) (*rules.Config, error) {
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
			p.host.Warn("these rules are ignored, so check the diff for fields that belong to the cluster: %v", err)
			return rules.Config{}
		}
		return own
	}
	return new(all.With(parse(target)).With(rules.Config{MaskRules: parse(current).MaskRules})), nil
}

// restoreDeleteHooks returns the deletion hooks for the record after a rollback. The hooks of later
// releases stay while objects are left over, or if the revision doesn't know its own.
func restoreDeleteHooks(target history.Revision, rec *state.Record, p *plan.Plan) []state.ReleaseHooks {
	hooks := append([]state.ReleaseHooks{}, target.Settings.DeleteHooks...)
	if len(p.Leftover) > 0 || target.Imported != "" {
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
