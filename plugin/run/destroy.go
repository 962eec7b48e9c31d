package run

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// DestroyVariable is an environment variable. It must be true to destroy the manifests of a
// tazuna.yaml, as in the original tool.
const DestroyVariable = "TAZUNA_DESTROY_EXECUTABLE"

// PlanDestroy plans to delete the objects in the records of a source, and then the records. With
// noHooks it renders no charts and skips their deletion hooks.
func PlanDestroy(ctx context.Context, loader *input.Loader, o Options, noHooks bool) (*Run, error) {
	o.Plan.Prune = true
	o.Plan.Destroys = true
	o.Plan.Refresh = true
	plan := func(ctx context.Context, r *Run) (*Planned, error) { return r.planDeletion(ctx, noHooks) }
	return Run{options: o, loader: loader, plan: plan}.start(ctx)
}

// planDeletion plans the deletion of all recorded objects.
func (r *Run) planDeletion(ctx context.Context, noHooks bool) (*Planned, error) {
	names, l, err := recordsToDestroy(r.loader, r.options.Source)
	if err != nil {
		return nil, err
	}
	p, err := newPrepared(ctx, r.loader, l, r.options)
	if err != nil {
		return nil, err
	}
	if err := p.readRecordsToDestroy(ctx, names, r.options.Plan.ChangeNamespace); err != nil {
		return nil, err
	}
	if err := cmp.Or(p.checkFrozen(r.options), checkMayDestroy(r.loader, l)); err != nil && !r.options.DryRun {
		return nil, err
	}
	var installed installedRevisions
	if !noHooks {
		installed, err = renderDeletionHooks(ctx, p)
		if err != nil {
			return nil, err
		}
	}
	if err := p.releases().CheckLostHooks(noHooks); err != nil {
		return nil, &host.Error{Ending: host.Refused, Err: err}
	}
	planned, err := p.plan(ctx, r.options.Plan)
	if err == nil && p.dropKeptClaims(planned.Plan) {
		planned, err = p.plan(ctx, r.options.Plan)
	}
	if err != nil {
		return nil, err
	}
	if err := checkDeletionHooks(planned, installed); err != nil {
		return nil, err
	}
	p.releases().AnnounceDeletionHooks(planned.Plan)
	return planned, nil
}

// recordsToDestroy returns the manifests to destroy. Without a file the user must name them, since
// deleting all records of a cluster is never intended.
func recordsToDestroy(loader *input.Loader, s input.Source) ([]string, *input.Loaded, error) {
	names, l, err := loader.FindRecorded(s)
	if err == nil && len(names) == 0 && !l.File.DescribesProject {
		err = errors.New("destroy needs a record: use --manifest NAME, or -f with a tazuna.yaml. \"state list\" shows the names")
	}
	return names, l, err
}

// checkMayDestroy requires DestroyVariable for a tazuna.yaml. It is checked after the allowed
// contexts.
func checkMayDestroy(loader *input.Loader, l *input.Loaded) error {
	if !l.File.GuardsDestroy {
		return nil
	}
	allowed, err := strconv.ParseBool(loader.Getenv(DestroyVariable))
	if err != nil || !allowed {
		return host.Refuse("nothing was deleted: set %s=true to destroy the objects of %s",
			DestroyVariable, l.File.Path)
	}
	return nil
}

// readRecordsToDestroy adds each record to the plan without desired objects. The manifests are
// destroyed in reverse order.
func (p *Prepared) readRecordsToDestroy(ctx context.Context, names []string, coversMixed bool) error {
	p.readHashKeyAhead(ctx)
	key, err := p.hashKey()
	if err != nil { // only checkDeletionHooks compares values
		klog.V(2).InfoS("the hash key for Secrets is unknown", "error", err)
	}
	p.hasher = state.NewHasher(key, err)
	p.claimOwners = map[object.Ref]object.Ref{}
	if err := findTargetsToDestroy(ctx, p, names); err != nil {
		return err
	}
	hasOthers := slices.ContainsFunc(names, func(name string) bool {
		return p.targets[name].IsInstallation && p.targets[name].HasOthers
	})
	for _, name := range slices.Backward(names) {
		rec := p.records[name]
		if err := cmp.Or(p.loaded.CheckProject(rec), p.lookup.RefuseIfElsewhere(ctx, rec, "")); err != nil {
			return err
		}
		p.warnAboutDamage(rec)
		if !rec.Exists {
			for _, text := range p.lookup.DescribeStrays(rec) {
				p.remarks.AddWarning("%s", text)
			}
			p.unrecorded = append(p.unrecorded, rec)
			continue
		}
		if err := p.loaded.CheckOwnsRecord(rec); err != nil {
			return err
		}
		if hasOthers && !p.targets[name].HasOthers && len(rec.Namespaces()) == 0 && !p.loaded.Source.Names(name) {
			p.remarks.AddNote("manifest %s stays, because the other installations may need its cluster-scoped objects. To delete them, name it", name)
			continue
		}
		claims, err := p.findOwnedClaims(ctx, rec)
		if err != nil {
			return err
		}
		in := planner.Input{Former: claims}
		if !coversMixed {
			in.OnlyNamespace, err = p.lookup.FindOnlyNamespace(ctx, p.targets[name], rec)
			if err != nil {
				return err
			}
		}
		in.DefaultNamespace = cmp.Or(in.OnlyNamespace, rec.DefaultNamespace)
		p.addRecorded(rec, in)
	}
	return nil
}

// deleteRecords deletes the empty records. It returns an error if a record still has objects, since
// these couldn't be deleted.
func (r *Run) deleteRecords(ctx context.Context, held locks) error {
	var left []string
	for _, m := range r.manifestsToLock() {
		name := m.Name
		if !r.coversRecord(m) {
			continue
		}
		hasNoOthers := r.forgetOutliving(name, held[name], r.planned.Plan.Leftover)
		if hasNoOthers && !r.removesRecord(m) {
			continue
		}
		isDeleted, err := r.deleteRecord(ctx, name, held[name])
		switch {
		case errors.Is(err, state.ErrRecordNotEmpty):
			left = append(left, name)
		case err != nil:
			return err
		case isDeleted:
			r.result.RemovedRecords = append(r.result.RemovedRecords, r.planned.targets[name].Name)
		}
	}
	leftover := r.planned.Plan.Leftover
	if plan.CountHeld(leftover) > 0 {
		return plan.UncheckedError(leftover)
	}
	if len(left) == 0 {
		r.noteOutliving(r.planned.Plan.Leftover)
		return nil
	}
	return host.Refuse("some objects could not be deleted and remain in the records of %s: see above",
		strings.Join(left, ", "))
}
