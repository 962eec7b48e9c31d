package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/deletion"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/trace"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/wording"
)

// heartbeat is the longest time without output. CI systems stop jobs that print nothing for
// minutes.
const heartbeat = 30 * time.Second

// apply applies the plan in its order and records the result.
func (r *Run) apply(ctx context.Context, held locks) (apply.Result, error) {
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
	if graph, err = graph.WithStages(stages, testGates...); err != nil {
		return apply.Result{}, err
	}
	executor := r.executor(r.planned, held)
	executor.Gates = gates
	ctx, span := trace.Start(ctx, "tazuna.ApplyToCluster", trace.Attribute{Key: "objects", Value: len(objects)})
	result, err := r.execute(ctx, executor, r.planned.Plan, graph)
	span.End(err)
	return result, err
}

// execute runs an executor and shows its progress.
func (r *Run) execute(ctx context.Context, executor *apply.Executor, p *plan.Plan, graph order.Graph) (apply.Result, error) {
	receive, end, err := r.display.ShowProgress()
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
	mask := r.masker()
	return &apply.Executor{
		Client: p.client, Sessions: held.sessions(), Policy: policy,
		Concurrency: r.options.Requests, Window: p.client.Limiter().Window, Clock: r.host.Clock,
		Logs: p.client, Replan: p.replan, Holders: p.listOutsideHolders, Hasher: p.result.Planner.Hasher, Proof: p.result.Proof, Masker: &mask,
		Admitted:  p.result.Admitted,
		FindUsers: deletion.Recheck(p.client, p.Plan, r.host.Clock.Now),
		Metadata:  state.Metadata{GitCommitHash: r.origin.Commit},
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
func (p *Planned) makeHashKey(ctx context.Context) error {
	needed := p.Plan.NeedsHashKey()
	hasHooks := p.releases().HasHooksToHash()
	if len(p.hasher.Key) > 0 || !needed && !hasHooks && len(p.loaded.overrides.Values.Keys) == 0 {
		return nil
	}
	key, err := p.store.HashKey(ctx, true)
	if err != nil && !needed && ctx.Err() == nil {
		if hasHooks {
			p.host.Note("the record gets no hashes of hooks, so any change of a chart or its values runs them: %v", err)
		} else {
			p.host.Note("the revision gets no hashes of the values of --set: %v", err)
		}
		return nil
	}
	if err != nil {
		return err
	}
	p.hasher.Key = key
	p.result.Planner.Hasher = p.hasher
	return p.Plan.Rehash(p.hasher)
}

// reportOutcome prints the result. It returns an error unless all objects have succeeded.
func (r *Run) reportOutcome(result apply.Result) error {
	r.reportCounts(result.Counts)
	left := wording.Count(len(result.Left), "object")
	switch result.Verdict {
	case apply.VerdictDone:
		return nil
	case apply.VerdictRefused:
		return refusal("%s", listObjects(result, apply.OutcomeRefused, apply.OutcomeSkipped))
	case apply.VerdictInterrupted:
		if len(result.Left) == 0 {
			return &Error{Interrupted, errors.New("interrupted while waiting; run the same command again to continue")}
		}
		return &Error{Interrupted, fmt.Errorf("interrupted: %s not started; run the same command again to continue", left)}
	case apply.VerdictFailed:
	}
	var all []error
	for _, g := range result.Gates {
		all = append(all, g)
	}
	if result.Counts.Failed > 0 || len(all) == 0 {
		all = append(all, errors.New(listObjects(result, apply.OutcomeFailed, apply.OutcomeSkipped)))
	}
	return errors.Join(all...)
}

// listObjects names the objects with the first outcome that any object has.
func listObjects(result apply.Result, outcomes ...apply.Outcome) string {
	for _, outcome := range outcomes {
		var refs []object.Ref
		for _, o := range result.Objects {
			if o.Outcome == outcome {
				refs = append(refs, o.Ref)
			}
		}
		if len(refs) > 0 {
			return fmt.Sprintf("%d of %s %s: %s%s", len(refs), wording.Count(len(result.Objects), "object"), outcome, wording.List(refs, maxRefusals), describeSkippedDeletions(result))
		}
	}
	return "the run has reached its time limit"
}

// describeSkippedDeletions returns a sentence if the plan had deletions, and none of them was started.
func describeSkippedDeletions(result apply.Result) string {
	text := ""
	for _, o := range result.Objects {
		switch {
		case o.Op == plan.OpDelete && o.Outcome == apply.OutcomeSkipped:
			text = ". Nothing was deleted"
		case o.Op == plan.OpDelete, o.Op == plan.OpReplace && o.Outcome != apply.OutcomeSkipped:
			return ""
		}
	}
	return text
}

// explainUnsaved describes the result of a run that couldn't write its record at the end, and how
// to continue.
func (r *Run) explainUnsaved(result apply.Result, err error) error {
	if len(result.Unsaved) == 0 {
		return err
	}
	r.reportCounts(result.Counts)
	if result.Interrupted {
		err = errors.Join(err, fmt.Errorf("interrupted: %s not started", wording.Count(len(result.Left), "object")))
	}
	return errors.Join(err, fmt.Errorf("the changes of this run are not yet recorded for manifest %s. %s", strings.Join(result.Unsaved, ", "), adviseOnUnsavedRecord(err)))
}

// adviseOnUnsavedRecord describes the state of a record that couldn't be saved, and what to do.
func adviseOnUnsavedRecord(err error) string {
	var moved *state.MovedError
	var lost *state.LostError
	switch {
	case errors.As(err, &moved), errors.As(err, &lost) && lost.By != "":
		return "Another user has changed the record or taken its lock, so it may lack objects of this run: run the same command again to record them"
	case apierrors.IsUnauthorized(err):
		return "The credentials have expired: log in, and run the same command again"
	default:
		return "The record already lists the objects of this run. Run the same command again when the server accepts writes"
	}
}

// reportCounts prints the last line of a run. In a log, scripts find the usual outcomes even if
// their count is 0.
func (r *Run) reportCounts(c apply.Counts) {
	var parts []string
	add := func(n int, words string, isUsual bool) {
		if n > 0 || isUsual && !r.options.CausesShown {
			parts = append(parts, fmt.Sprintf("%d %s", n, words))
		}
	}
	add(c.Created, "created", true)
	add(c.Updated-c.Adopted, "updated", true)
	add(c.Replaced, "replaced", true)
	add(c.Deleted, "deleted", true)
	add(c.Unchanged, "unchanged", true)
	add(c.Refused, "refused", true)
	add(c.Failed, "failed", true)
	add(c.Skipped, "skipped", true)
	add(c.Adopted, "adopted", false)
	add(c.Kept, "kept", false)
	add(c.Left, "left", false)
	add(len(r.planned.Plan.Leftover), "left over", false)
	add(r.planned.Plan.OmittedChanges(), "not selected", false)
	r.host.Say("%s", cmp.Or(strings.Join(parts, ", "), "No object was changed."))
}
