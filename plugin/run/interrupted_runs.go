package run

import (
	"context"
	"errors"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// continuesInterrupted reports whether an atomic run follows one that was cancelled or killed. It then locks the
// record even without a change, since it may have to undo the writes of that run.
func (r *Run) continuesInterrupted(m plan.Manifest) bool {
	if !r.options.Atomic || m.Record == nil || !m.Record.Exists {
		return false
	}
	last := history.DescribeLastRun(m.Record)
	return (last.Result == history.Interrupted || last.Result == history.Running) && isApply(last)
}

func isApply(r history.Revision) bool {
	return r.Operation != OperationRollback && r.Operation != releases.OperationDestroy
}

// findInterrupted notes the interrupted runs that a failure of this one would undo too. It runs before the first write.
func (r *Run) findInterrupted(ctx context.Context) {
	r.interrupted = map[string]*rollback.Interrupted{}
	for _, m := range r.planned.Plan.Manifests {
		if !r.continuesInterrupted(m) {
			continue
		}
		found, err := r.planned.findUndeployed(ctx, m, r.histories[m.Name])
		if err != nil && ctx.Err() == nil {
			r.result.AddWarning("manifest %s: --atomic can't undo the writes of the interrupted run before this one: %v",
				m.Name, err)
		}
		if found != nil {
			r.interrupted[m.Name] = found
		}
	}
}

// findUndeployed returns the interrupted runs before the current revision, unless their result is complete and ready.
func (p *Planned) findUndeployed(
	ctx context.Context, m plan.Manifest, w *history.Writer,
) (*rollback.Interrupted, error) {
	if w == nil {
		return nil, errors.New("the history is unavailable")
	}
	found, err := rollback.FindInterrupted(w.History(), w.Number(), isApply)
	if err != nil {
		return nil, err
	}
	if found == nil || len(found.Changed) == 0 {
		return nil, nil
	}
	found.Live, err = p.readLive(ctx, found.ToRead())
	if err != nil {
		return nil, err
	}
	for _, live := range found.Live {
		if live.Err != nil {
			return nil, live.Err
		}
	}
	isDeployed, err := p.isDeployed(ctx, m, found)
	if err != nil {
		return nil, err
	}
	if isDeployed {
		return nil, nil
	}
	return found, nil
}

// isDeployed reports whether an interrupted run has written all its objects, and they are ready now.
func (p *Planned) isDeployed(ctx context.Context, m plan.Manifest, earlier *rollback.Interrupted) (bool, error) {
	wanted, isComplete := earlier.ListLastObjects(p.Plan, p.hasher.Key)
	if !isComplete {
		return false, nil
	}
	input := planner.Input{
		Manifest:         m.Name,
		Record:           m.Record,
		Objects:          wanted.Objects,
		Hidden:           wanted.MaskRules(),
		DefaultNamespace: m.DefaultNamespace,
	}
	again, err := p.newComparer().Plan(ctx, []planner.Input{input})
	if err != nil {
		return false, err
	}
	differs := func(o *plan.Object) bool {
		return o.Op != plan.OpNone && o.Op != plan.OpSkip && !o.IsRemovedFromFiles()
	}
	return !slices.ContainsFunc(again.Objects, differs) && !again.HasUnready(), nil
}

// describeUnfinished returns what a later run must know if this one is interrupted.
func (p *Planned) describeUnfinished(manifest string, isWritten func(*plan.Object) bool) (u history.Unfinished) {
	for _, o := range p.Plan.Objects {
		switch {
		case o.Manifest != manifest || !o.Op.Writes() || o.IsRemovedFromFiles():
		case !isWritten(o):
			u.HasUnwritten = true
		case o.Op == plan.OpCreate:
			u.Created = append(u.Created, o.Ref)
		}
	}
	return u
}
