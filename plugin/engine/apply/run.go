package apply

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/podlog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// run is the state of one Executor.Run. Only the goroutine of execute may use it, apart from the
// fields marked as shared.
type run struct {
	exec  *Executor
	plan  *plan.Plan
	clock clock.Clock
	start time.Time

	nodes     []*node // as in the graph: objects first. Workloads outside the plan come last
	objects   []*node // by their ID
	total     int     // number of objects
	deletes   bool    // the plan deletes objects
	open      int     // objects without an outcome
	gates     int     // gates not passed
	restoring int     // exchanges that are being restored
	inflight  int
	queue     nodeQueue
	// waiter is the result of newWaiter, which tests replace.
	waiter       waiter
	newWaiter    func(*run) waiter
	confirmation confirmation
	// governors has the objects that were deleted first. Only the end of the run decides about them.
	governors *exchange
	// reloads has the workloads that the write of an object may restart.
	reloads map[object.Ref][]*node
	// lastGuards are those of the deletions that come after all writes.
	lastGuards func() *guards
	// shared are objects that deletions have left to other records, by manifest.
	shared map[string][]plan.Shared

	// uids are the live objects that the manifests contain.
	uids        map[types.UID]object.Ref
	warnings    []string
	failedGates []GateError
	// hooks are the objects that gates have written.
	hooks []object.Ref
	// skippedGates are the names of the gates that never started.
	skippedGates []string
	interrupted  bool
	timedOut     bool
	failedFast   bool
	lastEvent    time.Time // time of the last event that isn't routine
	// hasReportedUnread is set after a warning that the last checks couldn't read something.
	hasReportedUnread bool
	// hasNewTrouble is set while announceStall has something to check.
	hasNewTrouble bool
	// advised has the manifests and objects that an advice was sent about.
	advised map[string]bool

	// Shared with attempts and watches, and not changed while they run.
	loop        *loop
	dueSaves    sets.Set[string] // the manifests of saveSoon
	work        context.Context  // for reads: ends some time after the run was stopped
	stopWork    context.CancelFunc
	requests    context.Context // for writes: ends when the run is stopped
	stopWrites  context.CancelCauseFunc
	definitions map[schema.GroupKind]*plan.Object // CRDs of the plan
	namespaces  map[string]bool                   // Namespaces of the plan
	records     map[string]*state.Record
	others      *otherRecords
	logs        func() *podlog.Reader
	stopping    atomic.Bool // no write may start
	// newCleanupContext is for writes that outlast a stop.
	newCleanupContext func() (context.Context, context.CancelFunc)
}

func newRun(e *Executor, p *plan.Plan, g order.Graph) *run {
	r := &run{
		exec:        e,
		plan:        p,
		newWaiter:   (*run).newObserver,
		clock:       e.Clock,
		total:       len(p.Objects),
		uids:        map[types.UID]object.Ref{},
		definitions: map[schema.GroupKind]*plan.Object{},
		namespaces:  map[string]bool{},
		records:     map[string]*state.Record{},
		advised:     map[string]bool{},
		governors:   &exchange{isDecided: true},
		shared:      map[string][]plan.Shared{},
	}
	if r.clock == nil {
		r.clock = clock.RealClock{}
	}
	r.start = r.clock.Now()
	r.loop = newLoop(r.clock)
	r.dueSaves = sets.New[string]()
	r.others = &otherRecords{ask: e.Holders, clock: r.clock}
	for _, m := range p.Manifests {
		r.records[m.Name] = m.Record
	}
	r.indexPlan()
	r.nodes = buildNodes(p, g)
	r.objects = make([]*node, r.total)
	for _, n := range slice.Filter(r.nodes, func(n *node) bool { return n.planned != nil }) {
		r.objects[n.id] = n
	}
	r.open = r.total
	r.attachGates()
	r.indexExchanges()
	r.indexReloads()
	r.logs = sync.OnceValue(r.newLogReader)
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

// execute runs the loop until every object has an outcome.
func (r *run) execute(ctx context.Context) {
	r.work, r.stopWork = context.WithCancel(context.WithoutCancel(ctx))
	defer r.stopWork()
	r.requests, r.stopWrites = context.WithCancelCause(r.work)
	defer r.stopWrites(nil)
	defer close(r.loop.done)
	r.newCleanupContext = func() (context.Context, context.CancelFunc) { return newSaveContext(ctx) }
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
	r.endGovernors()
	r.handlePending(ctx)
}

func (r *run) handlePending(ctx context.Context) {
	for r.hasPending() {
		if ctx.Err() != nil && !r.interrupted {
			r.interrupt()
			continue
		}
		r.startQueued()
		r.announceStall()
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
