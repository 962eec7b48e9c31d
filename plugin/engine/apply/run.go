package apply

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// run is the state of one Executor.Run. It starts the nodes in the order of the graph, and gives each its outcome.
// Only the goroutine of execute may use it and its parts.
type run struct {
	*scope
	start time.Time

	nodes    []*node // as in the graph: objects first. Workloads outside the plan come last
	objects  []*node // by their ID
	open     int     // objects without an outcome
	gates    int     // gates not passed
	inflight int
	queue    nodeQueue

	events    *reporter
	recorder  *recorder
	deleter   *deleter
	exchanger *exchanger
	stalls    *stallFinder
	owned     *ownedChecker
	// waiter is the result of newWaiter, which tests replace.
	waiter       waiter
	newWaiter    func(*run) waiter
	confirmation confirmation
	// reloads has the workloads that the write of an object may restart.
	reloads map[object.Ref][]*node

	failedGates []GateError
	// hooks are the objects that gates have written.
	hooks []object.Ref
	// skippedGates are the names of the gates that never started.
	skippedGates []string
	interrupted  bool
	timedOut     bool
	failedFast   bool

	work       context.Context // for reads: ends some time after the run was stopped
	stopWork   context.CancelFunc
	requests   context.Context // for writes: ends when the run is stopped
	stopWrites context.CancelCauseFunc
}

// scheduler is the run as its parts see it.
type scheduler interface {
	enqueue(*node)
	setOutcome(*node, Outcome, explanation)
	handleStopped(*node)
	dropWait(*node)
}

func newRun(e *Executor, p *plan.Plan, g order.Graph) *run {
	r := &run{
		scope:     newScope(e, p),
		newWaiter: (*run).newObserver,
		nodes:     buildNodes(p, g),
		objects:   make([]*node, len(p.Objects)),
		open:      len(p.Objects),
	}
	r.start = r.clock.Now()
	for _, n := range slice.Filter(r.nodes, func(n *node) bool { return n.planned != nil }) {
		r.objects[n.id] = n
	}
	r.attachGates()
	r.indexReloads()
	r.events = newReporter(r.scope, func() int { return r.open }, r.inspector)
	r.recorder = &recorder{scope: r.scope, events: r.events, dueSaves: sets.New[string]()}
	r.deleter = newDeleter(r)
	r.exchanger = newExchanger(r)
	r.stalls = &stallFinder{scope: r.scope, nodes: r.nodes, objects: r.objects, events: r.events}
	r.owned = &ownedChecker{scope: r.scope, events: r.events}
	return r
}

// execute runs the loop until every object has an outcome.
func (r *run) execute(ctx context.Context) {
	r.work, r.stopWork = context.WithCancel(context.WithoutCancel(ctx))
	defer r.stopWork()
	r.requests, r.stopWrites = context.WithCancelCause(r.work)
	defer r.stopWrites(nil)
	defer close(r.loop.done)
	r.exchanger.newContext = func() (context.Context, context.CancelFunc) { return newSaveContext(ctx) }
	r.waiter = r.newWaiter(r)
	r.heartbeat()
	limit := r.exec.Policy.Timeout
	if limit > 0 {
		r.loop.Schedule(limit, r.expire)
	}
	r.watchCredentials()
	r.openRoots()
	r.handlePending(ctx)
	r.startConfirmation()
	r.handlePending(ctx)
	r.exchanger.endGovernors(len(r.failedGates) == 0 && !r.interrupted && !r.timedOut)
	r.handlePending(ctx)
}

func (r *run) handlePending(ctx context.Context) {
	for r.hasPending() {
		if ctx.Err() != nil && !r.interrupted {
			r.interrupt()
			continue
		}
		r.startQueued()
		if r.inflight == 0 {
			r.stalls.announce()
		}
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
	timer, stop := r.loop.nextTimer()
	defer stop()
	select {
	case f := <-r.loop.inbox:
		f()
	case inquire := <-r.exec.Inquiries:
		inquire(r.describeWork())
	case <-timer:
		r.loop.fireTimers()
	case <-interrupt:
	}
}
