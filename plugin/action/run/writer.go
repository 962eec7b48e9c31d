package run

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host/trace"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// heartbeat is the longest time without output. CI systems stop jobs that print nothing for
// minutes.
const heartbeat = 30 * time.Second

// writer has the steps with which every type of run writes. It holds the locks, and collects the Result.
type writer struct {
	options  Options
	observer Observer
	result   *Result
	held     locks
	// mayInterrupt decides whether to ask the holder of a lock to stop. If it is nil, the writer never asks.
	mayInterrupt func() bool
	// username is nil until the request for it was sent.
	username func() (string, error)
	// started is zero until the run signs its first revision.
	started time.Time
	// ended is the last event of the first plan that the writer has executed, or nil.
	ended *apply.Event
	// readyBefore has the results of findReloads that were ready before the run.
	readyBefore sets.Set[object.Ref]
}

func newWriter(o Options, observer Observer) *writer {
	return &writer{options: o, observer: observer, result: &Result{}, held: locks{}, readyBefore: sets.New[object.Ref]()}
}

// schedule is the work around the objects of a plan. The zero value has none.
type schedule struct {
	stages []order.Stage
	// gates has the hooks and tests by name. testGates names the tests that follow all manifests.
	gates     map[string]apply.Gate
	testGates []string
	// postHooks, inquiries and besideSave are those of apply.Executor.
	postHooks  map[string]apply.PostHooks
	inquiries  <-chan func(work string)
	besideSave func()
}

// writeObjects applies the plan of a transaction in its order, waits, and saves the records. The transaction gets the
// outcome, also with an error. A failed object isn't an error.
func (w *writer) writeObjects(ctx context.Context, tx *transaction, s schedule) error {
	outcome, err := w.runSchedule(ctx, tx, s)
	tx.markEnd(outcome)
	return explainUnsaved(outcome, err)
}

func (w *writer) runSchedule(ctx context.Context, tx *transaction, s schedule) (apply.Result, error) {
	compared := tx.compared
	graph, err := order.ForPlan(compared.Plan.Objects, compared.set.rules)
	if err != nil {
		return apply.Result{}, err
	}
	graph, err = graph.WithStages(s.stages, s.testGates...)
	if err != nil {
		return apply.Result{}, err
	}
	executor := w.newExecutor(tx, compared)
	executor.Announces = true
	executor.Gates = s.gates
	executor.PostHooks = s.postHooks
	executor.Inquiries = s.inquiries
	executor.BesideWriteAhead = tx.journal.StoreIntents
	executor.BesideSave = s.besideSave
	findDifferences, stopFinding := w.newDifferenceFinder(tx)
	defer stopFinding()
	executor.FindDifferences = findDifferences
	before := w.podsWithLogs(ctx, compared)
	ctx, span := trace.Start(ctx, "tazuna.ApplyToCluster", trace.Attribute{Key: "objects", Value: len(compared.Plan.Objects)})
	outcome, err := w.runExecutor(ctx, executor, compared, graph)
	span.End(err)
	if err == nil || len(outcome.Unsaved) > 0 {
		w.observer.Ended(Phase{Plan: compared.Plan, Counts: outcome.Counts, Logs: w.readLogs(ctx, compared, before)})
	}
	return outcome, err
}

// newExecutor returns an executor that writes a plan into the records of a transaction.
func (w *writer) newExecutor(tx *transaction, compared *objectPlan) *apply.Executor {
	policy := w.options.Apply
	policy.WaitRules = compared.set.rules.WaitRules
	return &apply.Executor{
		Client:      tx.client,
		Sessions:    tx.held.sessions(),
		Policy:      policy,
		Concurrency: w.options.Requests,
		Window:      compared.conn.client.Limiter().Window,
		Clock:       compared.conn.loader.Clock,
		Logs:        compared.conn.client,
		Planner:     executorPlanner{Result: compared.result, set: compared.set},
		Restore:     (&exchangeUndo{writer: w, tx: tx, applied: compared}).restore,
		Holders:     compared.set.listOutsideHolders,
		Hasher:      compared.set.hasher,
		Masker:      new(compared.set.masker(w.options.ShowSecrets)),
		FindUsers:   compared.newDeletionCheck(),
		Metadata:    state.Metadata{GitCommitHash: tx.commit},
	}
}

// newUndoExecutor is newExecutor for a plan that returns to the start of the run.
func (w *writer) newUndoExecutor(tx *transaction, compared *objectPlan) *apply.Executor {
	executor := w.newExecutor(tx, compared)
	executor.Policy = compared.conn.undo.Apply
	executor.Policy.WaitRules = compared.set.rules.WaitRules
	executor.IsUndo = true
	return executor
}

// runExecutor runs an executor and reports its progress.
func (w *writer) runExecutor(
	ctx context.Context, executor *apply.Executor, compared *objectPlan, graph order.Graph,
) (apply.Result, error) {
	p := compared.Plan
	executor.Reloads = w.findReloads(ctx, compared)
	receive, end, err := w.observer.Begin(executor.IsUndo)
	if err != nil {
		return apply.Result{}, err
	}
	defer end()
	w.held.expectWrites(p, !executor.Policy.NoWait)
	executor.Heartbeat = heartbeat
	executor.Events = func(e apply.Event) {
		if e.Type == apply.EventEnded && w.ended == nil {
			w.ended = &e
		}
		receive(e)
	}
	return executor.Run(ctx, p, graph)
}

// findReloads returns the workloads that may restart. In an undo, those that the failed run has broken still count
// as ready before the run.
func (w *writer) findReloads(ctx context.Context, compared *objectPlan) []plan.Reload {
	reloads, err := compared.newFinder().FindReloads(ctx, compared.Plan)
	if err != nil {
		w.result.Findings.Add(plan.Warning(plan.TypeReadiness, "not checked: the workloads that a reloader restarts: %v", err))
	}
	for i, reload := range reloads {
		if reload.WasReady {
			w.readyBefore.Insert(reload.Workload.Ref)
		}
		reloads[i].WasReady = w.readyBefore.Has(reload.Workload.Ref)
	}
	return reloads
}

// judgeUnchanged ends a run that has nothing to write. If an object has failed since it was applied, that is an
// error, as if the run had waited for it.
func (w *writer) judgeUnchanged(pending *pendingRun) error {
	if err := pending.checkNothingLeft(); err != nil {
		return err
	}
	p := pending.Plan()
	var failed []error
	for _, u := range p.NotReady() {
		if u.Failed && !w.options.Apply.NoWait {
			failed = append(failed, fmt.Errorf("not ready: %s", u))
			continue
		}
		w.result.Findings.Add(plan.Warning(plan.TypeReadiness, "not ready: %s", u))
	}
	if len(failed) > 0 {
		failed = append(failed, errors.New("nothing to apply, but objects applied earlier have failed"))
		return errors.Join(failed...)
	}
	w.result.IsUnchanged = true
	return plan.UncheckedError(p.Leftover)
}

// hasRunToEnd reports whether the writer has executed a plan, and the user hasn't cancelled the run.
func (w *writer) hasRunToEnd(ctx context.Context) bool { return w.ended != nil && ctx.Err() == nil }

// completeResult returns the Result of a run that has ended with err, which may be nil.
func (w *writer) completeResult(ctx context.Context, compared *objectPlan, err error) *Result {
	w.result.Plan = compared.review
	w.result.HasFailedObjects = w.hasRunToEnd(ctx) && w.ended.Verdict != apply.VerdictDone
	w.result.LastEvents = listLastEvents(ctx, compared, w.ended, err)
	return w.result
}

// listLastEvents returns the last events with the verdict of the whole run. ended and err may be nil.
func listLastEvents(ctx context.Context, compared *objectPlan, ended *apply.Event, err error) []apply.Event {
	now := compared.conn.loader.Clock.Now()
	events := apply.EventsWithoutWrites(compared.Plan, now)
	if ended != nil {
		events = []apply.Event{*ended}
	}
	if err == nil {
		return events
	}
	last := &events[len(events)-1]
	last.Time = now
	last.Reason = err.Error()
	endErr, hasEnding := errors.AsType[*host.Error](err)
	switch {
	case ctx.Err() != nil, hasEnding && endErr.Ending == host.Interrupted:
		last.Verdict = apply.VerdictInterrupted
	case host.IsRefused(ctx, err):
		last.Verdict = apply.VerdictRefused
	default:
		last.Verdict = apply.VerdictFailed
	}
	return events
}
