package apply

import (
	"context"
	"time"

	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/wait/observe"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/podlog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Planner answers the questions that come up while its plan is applied. planner.Result implements it.
type Planner interface {
	// Replan plans one object again after a conflict.
	Replan(ctx context.Context, o *plan.Object) (*plan.Object, error)
	// Proof returns a text for the record. With it, the next run sees without a comparison that the object is unchanged.
	Proof(o *plan.Object, live map[string]any) string
	// Admitted returns the fields that admission has rewritten in the server's answer to a write, for the record.
	Admitted(o *plan.Object, answer map[string]any, created bool) []state.Admitted
}

// Executor runs plans. Its fields are set once and not changed while it runs.
type Executor struct {
	Client Writer
	// Sessions write the records, by manifest. A manifest without one is applied but not
	// recorded.
	Sessions map[string]Session
	Policy   Policy
	// Concurrency limits the attempts in flight; 0 means 16.
	Concurrency int
	// Window, if set, returns a further limit before each start. cluster.Limiter.Window lowers
	// it while the server is busy.
	Window func() int
	// Clock defaults to the real clock.
	Clock clock.Clock
	// Events receives every event, one at a time, in the goroutine that calls Run. It may be
	// nil. A slow receiver slows down the run.
	Events func(Event)
	// Heartbeat is the time without events after which the run reports what it waits for; 0
	// means never.
	Heartbeat time.Duration
	// Gates are steps that run between objects, by the name of their group in the graph.
	Gates map[string]Gate
	// Reloads are the restarts that controllers may start after the writes. The run waits for those that begin.
	Reloads []plan.Reload
	// FindDifferences adds to the cause of a failed workload. It may be nil.
	FindDifferences observe.DifferenceFinder
	// Planner may be nil. Then a conflict is final, and the records get neither proofs nor admitted fields.
	Planner Planner
	// Restore is called if the next holder of an exclusive value fails, or after wait.Report.IsUnstarted. If it is nil,
	// the objects stay changed or deleted.
	Restore Restore
	// Hasher hashes secret values in the bodies that are recorded.
	Hasher mask.Hasher
	// Holders is called before deletions. If it is nil, the run doesn't check other records.
	Holders Holders
	// FindUsers returns the reason to keep an object just before its deletion, or nil. It may be nil.
	FindUsers func(ctx context.Context, o *plan.Object) *prune.Kept
	// PostHooks describes the gates whose hooks wait for objects, by their names.
	PostHooks map[string]PostHooks
	// Masker hides secret values in texts. If it is nil, the run uses that of its plan.
	Masker *mask.Masker
	// Logs reads logs of failed Pods. It may be nil.
	Logs podlog.Client
	// Metadata is recorded for manifests that were applied completely. If LastSyncedAt is zero,
	// the time of the save is used.
	Metadata state.Metadata
	// Announces calls WriteAhead of every session, also of one that only has deletions or hooks.
	Announces bool
	// BesideWriteAhead runs together with the first write of the records, and ends before any object is written.
	// BesideSave runs together with their last write, if all manifests have succeeded. Both may be nil.
	BesideWriteAhead, BesideSave func()
	// Inquiries has functions that want to know what the run is working on. They get "" if it only waits for
	// objects to be ready. The run starts nothing during the call, so the function may end its context safely.
	Inquiries <-chan func(work string)
	// IsUndo is set if the plan rolls back a failed run. The records then get their EarlierMetadata, by manifest.
	IsUndo          bool
	EarlierMetadata map[string]state.Metadata
}

// Run executes the plan in the order of the graph. When ctx ends, Run starts nothing more,
// finishes the requests in flight and saves the records.
//
// The error is about the run itself, such as an *UnsavedError for each record that couldn't be
// written. The Result has the outcome of every object, even if there is an error.
func (e *Executor) Run(ctx context.Context, p *plan.Plan, g order.Graph) (Result, error) {
	r := newRun(e, p, g)
	r.events.send(Event{Type: EventBegan})
	out, err := r.writeAndRecord(ctx)
	r.events.send(newEndEvent(out, err))
	return out, err
}

// writeAndRecord adds the objects to the records, runs the loop and saves the records.
func (r *run) writeAndRecord(ctx context.Context) (Result, error) {
	if err := r.recorder.writeAhead(ctx); err != nil {
		return r.newUnstartedResult(err), err
	}
	r.execute(ctx)
	warnAboutOwned := r.owned.start(ctx, r.objects)
	end := ending{nodes: r.nodes, failedGates: r.failedGates, skippedGates: r.skippedGates, interrupted: r.interrupted}
	unsaved, err := r.recorder.save(ctx, end)
	shared := r.deleter.recheckShared(ctx, end, unsaved)
	warnAboutOwned()
	out := r.result(shared...)
	out.Unsaved = unsaved
	out.HasStarted = true
	out.Succeeded = map[string]bool{}
	for name := range r.exec.Sessions {
		out.Succeeded[name] = end.hasSucceeded(name)
	}
	for _, m := range r.plan.Manifests { // an unchanged one has no session
		out.Succeeded[m.Name] = end.hasSucceeded(m.Name)
	}
	return out, err
}

// maxAttempts is the number of concurrent attempts that are allowed now.
func (e *Executor) maxAttempts() int {
	limit := e.Concurrency
	if limit < 1 {
		limit = defaultConcurrency
	}
	if e.Window != nil {
		limit = min(limit, max(1, e.Window()))
	}
	return limit
}
