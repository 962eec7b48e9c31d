package apply

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster/podlog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// run is the state of one Executor.Run. Only the goroutine of loop may use it, apart from the
// fields marked as shared.
type run struct {
	exec  *Executor
	plan  *plan.Plan
	clock clock.Clock
	start time.Time

	nodes     []*node // as in the graph: objects first. Workloads outside the plan come last
	total     int     // number of objects
	deletes   bool    // the plan deletes objects
	open      int     // objects without an outcome
	gates     int     // gates not passed
	restoring int     // objects that are being restored, see exchange
	inflight  int
	queue     nodeQueue
	timers    timerQueue
	tracker   *tracker
	pods      *podWatch
	// bindings has the storage classes that the run has requested, by name.
	bindings map[string]readiness.Binding
	// confirmation has the last word on the objects that were ready.
	confirmation *confirmation
	// reloads has the workloads that the write of an object restarts.
	reloads map[object.Ref][]*node
	// outgoing keeps the result of plan.Plan.ListOutgoing.
	outgoing func() []*plan.Object
	// lastGuards are those of the deletions that come after all writes.
	lastGuards func() *guards
	// shared are objects that deletions have left to other records, by manifest.
	shared map[string][]plan.Shared

	// uids are the live objects that the manifests contain.
	uids        map[types.UID]object.Ref
	warnings    []string
	failedGates []GateError
	// skippedGates are the names of the gates that never started.
	skippedGates []string
	explained    int // failures with details
	interrupted  bool
	timedOut     bool
	failedFast   bool
	lastEvent    time.Time // time of the last event
	// hasWarnedUnchecked is set by warnUnchecked.
	hasWarnedUnchecked bool
	// advised has the manifests, kinds and objects that an advice was sent about.
	advised map[string]bool

	// Shared with attempts and watches, and not changed while they run.
	inbox       chan func()
	done        chan struct{}
	work        context.Context // for reads: ends some time after the run was stopped
	stopWork    context.CancelFunc
	requests    context.Context // for writes: ends when the run is stopped
	stopWrites  context.CancelCauseFunc
	definitions map[schema.GroupKind]*plan.Object // CRDs of the plan
	namespaces  map[string]bool                   // Namespaces of the plan
	records     map[string]*state.Record
	others      *otherRecords
	logs        func() *podlog.Reader
	stopping    atomic.Bool // no write may start
}

func newRun(e *Executor, p *plan.Plan, g order.Graph) *run {
	r := &run{
		exec:        e,
		plan:        p,
		clock:       e.Clock,
		total:       len(p.Objects),
		uids:        map[types.UID]object.Ref{},
		inbox:       make(chan func()),
		done:        make(chan struct{}),
		definitions: map[schema.GroupKind]*plan.Object{},
		namespaces:  map[string]bool{},
		records:     map[string]*state.Record{},
		advised:     map[string]bool{},
		shared:      map[string][]plan.Shared{},
	}
	if r.clock == nil {
		r.clock = clock.RealClock{}
	}
	r.start = r.clock.Now()
	r.others = &otherRecords{ask: e.Holders, clock: r.clock}
	for _, m := range p.Manifests {
		r.records[m.Name] = m.Record
	}
	r.indexPlan()
	r.nodes = buildNodes(p, g)
	r.open = r.total
	r.countGates()
	r.tracker = newTracker(r)
	r.pods = newPodWatch(r)
	r.confirmation = &confirmation{run: r}
	r.indexExchanges()
	r.outgoing = sync.OnceValue(p.ListOutgoing)
	r.indexReloads()
	r.logs = sync.OnceValue(r.newLogReader)
	r.bindings = map[string]readiness.Binding{}
	r.lastGuards = sync.OnceValue(func() *guards { return r.buildGuards(r.findIncomplete()) })
	return r
}

// indexPlan notes the Namespaces and kinds that the plan creates. A request that fails because they
// are still missing is retried.
func (r *run) indexPlan() {
	for _, o := range r.plan.Objects {
		if o.IsRemovedFromFiles() {
			r.deletes = r.deletes || o.Op == plan.OpDelete
			continue
		}
		if o.UID != "" {
			r.uids[o.UID] = o.Ref
		}
		switch {
		case o.Ref.GroupKind() == kinds.Namespace:
			r.namespaces[o.Ref.Name] = true
		case kinds.IsDefinition(o.Ref):
			gk := kinds.ReadDefinition(o.Desired.Body).GroupKind
			_, twice := r.definitions[gk]
			if gk.Kind != "" && !twice {
				r.definitions[gk] = o
			}
		}
	}
}

// loop runs until every object has an outcome.
func (r *run) loop(ctx context.Context) {
	r.work, r.stopWork = context.WithCancel(context.WithoutCancel(ctx))
	defer r.stopWork()
	r.requests, r.stopWrites = context.WithCancelCause(r.work)
	defer r.stopWrites(nil)
	defer close(r.done)
	limit := r.exec.Policy.Timeout
	if limit > 0 {
		r.schedule(limit, r.expire)
	}
	r.watchCredentials()
	r.openRoots()
	r.handlePending(ctx)
	r.confirmation.start()
	r.handlePending(ctx)
}

func (r *run) handlePending(ctx context.Context) {
	for r.hasPending() {
		if ctx.Err() != nil && !r.interrupted {
			r.interrupt()
			continue
		}
		r.startQueued()
		if r.hasPending() {
			r.await(ctx)
		}
	}
}

// await handles the next event: a posted function, a timer or an interrupt.
func (r *run) await(ctx context.Context) {
	interrupt := ctx.Done()
	if r.interrupted {
		interrupt = nil
	}
	timer, stop := r.nextTimer()
	defer stop()
	select {
	case f := <-r.inbox:
		f()
	case inquire := <-r.exec.Inquiries:
		inquire(r.describeWork())
	case <-timer:
		r.fireTimers()
	case <-interrupt:
	}
}

// post makes the loop call a function. The call is dropped if the run has ended.
func (r *run) post(f func()) {
	select {
	case r.inbox <- f:
	case <-r.done:
	}
}

// maxAttempts is the number of concurrent attempts that are allowed now.
func (r *run) maxAttempts() int {
	limit := r.exec.Concurrency
	if limit < 1 {
		limit = defaultConcurrency
	}
	if r.exec.Window != nil {
		limit = min(limit, max(1, r.exec.Window()))
	}
	return limit
}

// interrupt stops the run after the user's signal. Requests in flight may finish. Every other
// object gets the outcome that it has reached.
func (r *run) interrupt() {
	r.interrupted = true
	r.stopAll(func(n *node) {
		switch n.phase {
		case phaseExplaining:
			r.setOutcome(n, OutcomeFailed, n.failure)
		case phaseWaiting:
			r.interruptWaiting(n)
		default:
			r.setOutcome(n, OutcomeLeft, explanation{reason: leftReason(n), err: n.lastErr})
		}
	})
}

func leftReason(n *node) string {
	switch {
	case n.lastErr != nil:
		return "interrupted while retrying"
	case n.step == stepCreate:
		return "interrupted after it was deleted and before it was recreated"
	default:
		return "interrupted before it was started"
	}
}

// interruptWaiting ends the wait for an object after an interrupt.
func (r *run) interruptWaiting(n *node) {
	n.interrupted = true
	if n.step == stepGone {
		r.setOutcome(n, OutcomeLeft, explanation{reason: "interrupted while it was being deleted"})
		return
	}
	r.setOutcome(n, n.successOutcome(), explanation{reason: "interrupted while waiting: " + r.scrub(n.planned, n.waitReason)})
}

// expire ends the run when Policy.Timeout is reached.
func (r *run) expire() {
	if r.stopping.Load() {
		return
	}
	for _, n := range r.nodes {
		if r.isInconclusive(n) {
			r.endUnconfirmed(n)
		}
	}
	r.confirmation.expire()
	if !r.hasPending() {
		return
	}
	r.timedOut = true
	limit := r.exec.Policy.Timeout
	r.stopAll(func(n *node) {
		switch n.phase {
		case phaseExplaining: // the object is about to fail
		case phaseWaiting:
			r.timeOut(n, limit)
		default:
			r.failByTimeout(n)
		}
	})
}

// failByTimeout ends an object that wasn't written before Policy.Timeout.
func (r *run) failByTimeout(n *node) {
	limit := r.exec.Policy.Timeout
	switch {
	case n.lastErr != nil:
		r.fail(n, r.explainError(n, fmt.Sprintf("no success within the time limit of the run, %s: ", limit), n.lastErr))
	case n.step == stepCreate:
		r.fail(n, explanation{reason: fmt.Sprintf("deleted but not recreated within the time limit of the run, %s", limit)})
	default:
		r.setOutcome(n, OutcomeSkipped, explanation{reason: fmt.Sprintf("not started within the time limit of the run, %s", limit)})
	}
}

// errStopped is the cause that cancels requests. The client still waits for the answer to a
// write in flight, and repeats nothing.
var errStopped = errors.New("the run was stopped")

// stopAll prevents further attempts and calls end for every object without an attempt in flight.
func (r *run) stopAll(end func(*node)) {
	r.stopping.Store(true)
	r.stopWrites(errStopped)
	r.schedule(grace, r.stopWork)
	r.queue = nil
	r.leaveGates()
	r.confirmation.stop()
	for _, n := range r.nodes {
		if n.planned != nil && n.phase != phaseSettled && n.phase != phaseRunning {
			end(n)
		}
	}
}
