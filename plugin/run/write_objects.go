package run

import (
	"context"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host/trace"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/deletion"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// heartbeat is the longest time without output. CI systems stop jobs that print nothing for
// minutes.
const heartbeat = 30 * time.Second

// writeObjects applies the plan in its order and records the result.
func (r *Run) writeObjects(ctx context.Context, held locks) (apply.Result, error) {
	stages, gates, err := r.stages(held)
	if err != nil {
		return apply.Result{}, err
	}
	objects := r.planned.Plan.Objects
	graph, err := order.ForPlan(objects, r.planned.rules)
	if err != nil {
		return apply.Result{}, err
	}
	testGates, err := r.addTestGates(gates)
	if err != nil {
		return apply.Result{}, err
	}
	graph, err = graph.WithStages(stages, testGates...)
	if err != nil {
		return apply.Result{}, err
	}
	executor := r.executor(r.planned, held)
	executor.Gates = gates
	executor.Announces = true
	executor.WaitAdvice = r.adviseOnWaits()
	executor.Inquiries = r.acceptInterrupts(held)
	before := r.podsWithLogs(ctx)
	ctx, span := trace.Start(ctx, "tazuna.ApplyToCluster", trace.Attribute{Key: "objects", Value: len(objects)})
	result, err := r.runExecutor(ctx, executor, r.planned.Plan, graph)
	span.End(err)
	if err == nil || len(result.Unsaved) > 0 {
		r.observer.Ended(Phase{r.planned.Plan, result.Counts, r.readLogs(ctx, before)})
	}
	return result, err
}

// runExecutor runs an executor and reports its progress.
func (r *Run) runExecutor(
	ctx context.Context, executor *apply.Executor, p *plan.Plan, graph order.Graph,
) (apply.Result, error) {
	receive, end, err := r.observer.Begin(executor.Undoes != nil)
	if err != nil {
		return apply.Result{}, err
	}
	defer end()
	executor.Heartbeat = heartbeat
	executor.Events = func(e apply.Event) {
		if e.Type == apply.EventEnded && r.ended == nil { // a rollback may follow
			r.ended = &e
		}
		receive(e)
	}
	return executor.Run(ctx, p, graph)
}

func (r *Run) executor(p *Planned, held locks) *apply.Executor {
	policy := r.options.Apply
	policy.WaitRules = p.rules.WaitRules
	mask := r.planned.masker(r.options.ShowSecrets)
	return &apply.Executor{
		Client:      p.client,
		Sessions:    held.sessions(),
		Policy:      policy,
		Concurrency: r.options.Requests,
		Window:      p.client.Limiter().Window,
		Clock:       r.loader.Clock,
		Logs:        p.client,
		Replan:      p.replan,
		Holders:     p.listOutsideHolders,
		Hasher:      p.result.Planner.Hasher,
		Proof:       p.result.Proof,
		Masker:      &mask,
		Admitted:    p.result.Admitted,
		FindUsers:   deletion.Recheck(p.client, p.Plan, p.result.Planner.Policy.Policy, r.loader.Clock.Now),
		Metadata:    state.Metadata{GitCommitHash: r.origin.Commit},
	}
}

// replan plans an object again that has changed since the plan. Another manifest may have taken
// it over, so the records are read again.
func (p *Planned) replan(ctx context.Context, o *plan.Object) (*plan.Object, error) {
	result := p.result
	result.Planner.Claims = p.readClaims()
	return result.Replan(ctx, o)
}

// makeHashKey creates the cluster's key for hashes of Secrets, hooks and --set, if the plan needs one.
func (r *Run) makeHashKey(ctx context.Context) error {
	p := r.planned
	needed := p.Plan.NeedsHashKey()
	hasHooks := p.releases().HasHooksToHash()
	needsKey := needed || hasHooks || len(p.loaded.Overrides.Values.Keys)+len(p.loaded.Overrides.Vars) > 0
	if len(p.hasher.Key) > 0 || !needsKey {
		return nil
	}
	key, err := p.store.HashKey(ctx, true)
	if err != nil && !needed && ctx.Err() == nil {
		if hasHooks {
			r.result.AddNote("the record gets no hashes of hooks, so any change of a chart or its values runs them: %v", err)
		} else {
			r.result.AddNote("the revision gets no hashes of the values of --set: %v", err)
		}
		return nil
	}
	if err != nil {
		return err
	}
	p.hasher.Key = key
	p.hasher.IsKeyLost = false
	p.result.Planner.Hasher = p.hasher
	return p.Plan.Rehash(p.hasher)
}
