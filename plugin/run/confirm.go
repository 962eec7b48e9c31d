package run

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// confirmAwaited stores a good revision for the manifests whose last run ended while it waited. This run has
// succeeded without a write to their records. written are the other records.
func (r *Run) confirmAwaited(ctx context.Context, written locks) {
	p := r.planned
	if r.options.Apply.NoWait || r.options.Plan.Destroys {
		return
	}
	for _, m := range p.Plan.Manifests {
		if written[m.Name] != nil || m.Record == nil || !p.hasEndedInWait(ctx, m) || p.Plan.Partial(m.Name) {
			continue
		}
		if err := r.confirm(ctx, m); err != nil {
			r.result.AddWarning("manifest %s: the history doesn't know that its objects are ready now: %v", m.Name, err)
		}
	}
}

func (p *Planned) hasEndedInWait(ctx context.Context, m plan.Manifest) bool {
	isAwaited := func(o *plan.Object) bool { return o.Awaited && o.Manifest == m.Name }
	switch m.Record.LastRun.Result {
	case state.ResultRunning:
		return !p.store.IsRunning(ctx, m.Record.Address())
	case state.ResultFailed, state.ResultPartial:
		return slices.ContainsFunc(p.Plan.Objects, isAwaited) && !slices.ContainsFunc(p.Plan.Omitted, isAwaited)
	}
	return false
}

func (r *Run) confirm(ctx context.Context, m plan.Manifest) error {
	session, err := r.planned.store.BeginRun(ctx, m.Record, r.options.Operation)
	if err != nil {
		return err
	}
	held := locks{m.Name: session}
	defer held.release(ctx, &r.result.Remarks)
	now := session.Record()
	if now.Revision() != m.Record.Revision() && !isExpectedChange(m.Record, now) {
		return nil // a later run has its own result
	}
	r.describeRecords(held)
	r.beginRevisions(ctx, held)
	session.Announce(nil)
	for _, o := range r.planned.Plan.Objects {
		e, _ := session.Record().Find(o.Ref)
		if e.Awaited {
			e.Awaited = false
			session.Applied(e)
		}
	}
	r.markEnd()
	if err = session.Save(ctx, true, state.Metadata{GitCommitHash: r.origin.Commit}); err == nil {
		r.result.Confirmed = append(r.result.Confirmed, m.Name)
	}
	r.finishRevisions(ctx, held, apply.Result{Succeeded: map[string]bool{m.Name: true}})
	return err
}
