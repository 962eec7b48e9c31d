package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// DestroyVariable is an environment variable. It must be true to destroy the manifests of a
// tazuna.yaml, as in the original tool.
const DestroyVariable = "TAZUNA_DESTROY_EXECUTABLE"

// PlanDestroy plans to delete the objects in the records of a source, and then the records. With
// noHooks it renders no charts and skips their deletion hooks.
func (h *Host) PlanDestroy(ctx context.Context, o Options, noHooks bool) (*Run, error) {
	plan := func(ctx context.Context, r *Run) (*Planned, error) { return r.planDeletion(ctx, noHooks) }
	return Run{options: o, host: h, plan: plan, destroys: true}.start(ctx)
}

// planDeletion plans the deletion of all recorded objects.
func (r *Run) planDeletion(ctx context.Context, noHooks bool) (*Planned, error) {
	names, l, err := r.host.recordsToDestroy(r.options.Source)
	if err != nil {
		return nil, err
	}
	p, err := r.host.newPrepared(ctx, l, r.options.Requests)
	if err != nil {
		return nil, err
	}
	p.store.Wait = r.options.LockTimeout
	if err := p.readRecordsToDestroy(ctx, names); err != nil {
		return nil, err
	}
	if err := r.host.checkMayDestroy(l); err != nil && !r.options.DryRun {
		return nil, err
	}
	if l.File != nil && !noHooks {
		if err := p.renderDeletionHooks(ctx, names); err != nil {
			return nil, err
		}
	}
	if err := p.releases().CheckLostHooks(noHooks); err != nil {
		return nil, &Error{Refused, err}
	}
	options := PlanOptions{Policy: r.options.Plan.Policy, Refresh: true, Only: r.options.Plan.Only, Except: r.options.Plan.Except}
	options.Policy.Prune, options.Policy.Destroys = true, true
	planned, err := p.Plan(ctx, options)
	if err == nil && p.dropKeptClaims(planned.Plan) {
		planned, err = p.Plan(ctx, options)
	}
	if err != nil {
		return nil, err
	}
	for i := range planned.Plan.Leftover {
		planned.Plan.Leftover[i].Destroy = true
	}
	p.releases().AnnounceDeletionHooks(planned.Plan)
	return planned, nil
}

// recordsToDestroy returns the manifests to destroy. Without a file the user must name them, since
// deleting all records of a cluster is never intended.
func (h *Host) recordsToDestroy(s Source) ([]string, *Loaded, error) {
	names, l, err := h.FindRecorded(s)
	if err == nil && len(names) == 0 && l.File == nil {
		err = errors.New("destroy needs a record: use --manifest NAME, or -f with a tazuna.yaml. \"state list\" shows the names")
	}
	return names, l, err
}

// checkMayDestroy requires DestroyVariable for a tazuna.yaml. It is checked after the allowed
// contexts.
func (h *Host) checkMayDestroy(l *Loaded) error {
	if l.File == nil {
		return nil
	}
	if allowed, err := strconv.ParseBool(h.Getenv(DestroyVariable)); err != nil || !allowed {
		return refusal("nothing was deleted: set %s=true to destroy the objects of %s", DestroyVariable, l.File.Path)
	}
	return nil
}

// readRecordsToDestroy adds each record to the plan without desired objects. The manifests are
// destroyed in reverse order.
func (p *Prepared) readRecordsToDestroy(ctx context.Context, names []string) error {
	key, err := p.store.HashKey(ctx, false)
	if err != nil { // a deletion compares no values
		klog.V(2).InfoS("the hash key for Secrets is unknown", "error", err)
	}
	p.hasher, p.claimOwners = mask.Hasher{Key: key}, map[object.Ref]object.Ref{}
	if err := p.findRecordsToDestroy(ctx, names); err != nil {
		return err
	}
	for _, name := range slices.Backward(names) {
		rec := p.records[name]
		if err := p.loaded.checkProject(rec); err != nil {
			return err
		}
		p.warnAboutDamage(rec)
		if !rec.Exists {
			for _, text := range p.lookup.describeStrays(rec) {
				p.host.Warn("%s", text)
			}
			p.host.Say("%s: nothing to destroy.", upperFirst(DescribeMissing(rec)))
			continue
		}
		if err := cmp.Or(p.loaded.checkOwnsRecord(rec), p.checkTypedNamespace(rec)); err != nil {
			return err
		}
		claims, err := p.findOwnedClaims(ctx, rec)
		if err != nil {
			return err
		}
		p.addRecorded(rec, planner.Input{DefaultNamespace: rec.DefaultNamespace, Former: claims})
	}
	return nil
}

// deleteRecords deletes the empty records. It returns an error if a record still has objects, since
// these couldn't be deleted.
func (r *Run) deleteRecords(ctx context.Context, held locks) error {
	var left []string
	for _, name := range slices.Sorted(maps.Keys(held)) {
		err := r.deleteRecord(ctx, name, held[name])
		switch {
		case errors.Is(err, state.ErrRecordNotEmpty):
			left = append(left, name)
		case err != nil:
			return err
		default:
			r.host.Say("Removed the record of manifest %s.", name)
		}
	}
	if len(left) == 0 {
		return nil
	}
	return refusal("some objects could not be deleted and remain in the records of %s: see above", strings.Join(left, ", "))
}

// renderDeletionHooks renders the charts of the destroyed manifests to get their hooks. The objects
// to delete come from the records.
func (p *Prepared) renderDeletionHooks(ctx context.Context, names []string) error {
	charts := *p.loaded
	charts.Manifests = slices.DeleteFunc(slices.Clone(p.loaded.Manifests), func(m build.Manifest) bool {
		return !slices.Contains(names, m.Name) || !p.records[m.Name].Exists || !build.HasReleases(m.Type)
	})
	built, err := p.host.buildEach(ctx, &charts, BuildOptions{Client: p.client, namespaces: p.defaultNamespaces(), history: p.releases().History})
	if err != nil {
		return fmt.Errorf("%w\nthe deletion hooks are unknown: use --no-hooks to delete without them", err)
	}
	for _, r := range built.Results {
		p.results = append(p.results, build.Result{Manifest: r.Manifest, Releases: r.Releases})
		for _, o := range r.Objects {
			if i := slices.IndexFunc(p.inputs, func(in planner.Input) bool { return in.Manifest == r.Manifest }); o.IfMissing && i >= 0 {
				p.inputs[i].Implicit = append(p.inputs[i].Implicit, o.Ref())
			}
		}
	}
	return nil
}

// findRecordsToDestroy reads the records. It only builds the files if one may continue a stray record.
func (p *Prepared) findRecordsToDestroy(ctx context.Context, names []string) (err error) {
	p.lookup.Reader.ReadAhead(ctx, names, p.loaded.source.Environment)
	hasStrays := false
	for _, name := range names {
		if p.records[name], err = p.lookup.Find(ctx, name); err != nil {
			return err
		}
		hasStrays = hasStrays || !p.records[name].Exists && len(p.lookup.findStrays(p.records[name])) > 0
	}
	if !hasStrays || p.loaded.File == nil {
		return nil
	}
	built, err := p.host.buildEach(ctx, p.loaded, BuildOptions{Client: p.client, Unresolved: true})
	if namespace, _ := p.client.Namespace(); err == nil {
		built.Results, err = build.Finish(ctx, built.Results, &scopes{ctx: ctx, client: p.client}, namespace)
	}
	if err != nil {
		return fmt.Errorf("find the objects of environment %s: %w", p.loaded.source.Environment, err)
	}
	_, err = p.continueRecords(ctx, built.Results)
	return err
}
