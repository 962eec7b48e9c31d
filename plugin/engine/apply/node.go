package apply

import (
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/wait"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// phase is the progress of a node.
type phase int

const (
	phaseBlocked    phase = iota // a dependency is open
	phaseQueued                  // the limit of concurrent attempts is reached
	phaseRunning                 // an attempt is in flight
	phasePausing                 // another attempt follows after a pause
	phaseWaiting                 // the run waits until the object is ready, or deleted
	phaseExplaining              // the object failed, and the run is looking up the cause
	phaseSettled                 // the node has its outcome
)

// step is the next request for an object.
type step int

const (
	stepWrite      step = iota
	stepDelete          // a deletion, or the first half of a replacement
	stepGone            // no request: wait for the end of the deletion
	stepFinalized       // read the dependents of a deleted object
	stepCreate          // the second half of a replacement
	stepFind            // read an object that another user or a controller creates
	stepJoin            // confirm an unchanged object that is new to its record
	stepFollowHook      // plan an object again after a hook has replaced it
)

// node is an object or a group of the graph, with its progress and outcome.
type node struct {
	id      wait.ID      // the index in run.objects; unused for groups
	shown   *plan.Object // as in the plan; nil for groups
	planned *plan.Object // nil for groups; replaced if the object is planned again
	group   string
	// gate is nil unless a group has hooks or tests.
	gate      Gate
	postHooks PostHooks
	position  int // in the graph's sequence, counted from 1
	// isOutside is set for a workload that isn't in the plan. It only has a result if it fails.
	isOutside bool
	// reload is set for a workload whose settings the run may change, and hasNewSettings after the first such write.
	reload         *plan.Reload
	hasNewSettings bool

	dependants       []dependant
	openDependencies int // number of open dependencies
	// exchange is nil unless the object gives or takes an exclusive value.
	exchange *exchange
	// dryRunFor is nil unless a group stands for the repeated dry run of that object.
	dryRunFor *node

	phase       phase
	step        step
	blocked     *explanation // why the node can't start; nil if it can
	gated       *Event       // the last event of the object that a gate works on; nil for none
	isGateStuck bool         // an object of the gate has failed because it was stuck

	started, applied time.Time
	succeeded        time.Time // time at which its dependants could start
	tries            int
	lastErr          error
	retryReason      string
	// uid is that of the written object.
	uid types.UID
	// owner is the last known state of a written object that may own others. writtenAt is by the server's clock.
	owner     *unstructured.Unstructured
	writtenAt time.Time
	// guards are set when a deletion starts.
	guards *guards
	// entry is the new entry of the record; nil if it doesn't change.
	entry *state.Entry
	// jobEnd is what the run has seen of a Job with a TTL.
	jobEnd  readiness.JobEnd
	outcome Outcome
	ready   bool
	written bool
	// mayBeWritten is set if the answer to a write was lost.
	mayBeWritten bool
	unready      bool // the object failed during the wait
	// These are facts from the waiter's reports.
	hasWaited, isStuck, isUnconfirmed, lacksAddress, isUndone, isReopened, isSuspended bool
	trouble                                                                            trouble
	// isRestored is set if the run has restored the object after a failed exchange.
	isRestored bool
	// interrupted is set if an interrupt or failFast ended the wait.
	interrupted bool
	explanation explanation
	notes       []string
	elapsed     time.Duration
}

// dependant is an edge of the graph, kept at the node that others depend on.
type dependant struct {
	node *node
	edge order.Edge
	// isResolved is set when the edge no longer makes the node wait: it is met, or the dependency has failed.
	isResolved bool
}

type explanation struct {
	reason  string
	details []string
	err     error
	// summary and hasLog are only set with details.
	summary []string
	hasLog  bool
	// differences may be nil.
	differences *facts.Differences
	restart     []string
	brokenSince time.Time
}

// buildNodes inverts the edges of the graph: each node gets its dependants.
func buildNodes(p *plan.Plan, g order.Graph) []*node {
	nodes := make([]*node, len(g.Nodes))
	for i, gn := range g.Nodes {
		nodes[i] = &node{group: gn.Group, openDependencies: len(gn.After)}
		if gn.Object >= 0 {
			nodes[i].id = wait.ID(gn.Object)
			nodes[i].planned = p.Objects[gn.Object]
			nodes[i].shown = p.Objects[gn.Object]
			nodes[i].step = firstStep(nodes[i].planned.Op)
		}
	}
	for i, gn := range g.Nodes {
		if gn.DryRunFor != nil {
			nodes[i].dryRunFor = nodes[*gn.DryRunFor]
		}
		for _, e := range gn.After {
			nodes[e.On].dependants = append(nodes[e.On].dependants, dependant{node: nodes[i], edge: e})
		}
	}
	for at, i := range g.Sequence {
		nodes[i].position = at + 1
	}
	return nodes
}

func firstStep(op plan.Op) step {
	if op == plan.OpExists {
		return stepFind
	}
	if op == plan.OpDelete || op == plan.OpReplace {
		return stepDelete
	}
	return stepWrite
}

// name returns the name of the object or the group.
func (n *node) name() string {
	if n.planned == nil {
		return n.group
	}
	return n.planned.Ref.String()
}

// hasFailed reports whether an object has failed, or is about to.
func (n *node) hasFailed() bool { return n.outcome == OutcomeFailed || n.phase == phaseExplaining }

// isSuccess reports whether the outcome unblocks dependants that don't need the object ready.
func (o Outcome) isSuccess() bool {
	return o == OutcomeUnchanged || o == OutcomeApplied || o == OutcomeDeleted
}

// findNeededProgress returns the progress of an object that lets the last dependant with a write start. It only counts
// dependants that need the object ready.
func (n *node) findNeededProgress() wait.Progress {
	needed := wait.NoProgress
	for _, d := range n.dependants {
		writes := d.node.planned == nil || d.node.planned.Op.Writes()
		if d.isResolved || !d.edge.Hard || d.edge.Need < order.NeedReady || !writes {
			continue
		}
		for !d.isMetBy(needed) {
			needed++
		}
	}
	return needed
}

// isMetBy reports whether the progress of a waiting object lets a dependant start. An operator only gets a head start
// over hooks and tests. Later objects, deletions and traffic keep waiting.
func (d dependant) isMetBy(progress wait.Progress) bool {
	switch progress {
	case wait.Halfway:
		return d.edge.Need <= order.NeedHalfway
	case wait.Stalled:
		return d.edge.Need <= order.NeedReady && d.node.postHooks.StartsEarly
	case wait.LeadEnded:
		return d.edge.Need <= order.NeedReady && d.node.gate != nil
	case wait.Unblocked:
		return d.edge.Need <= order.NeedReady
	default:
		return progress == wait.Finished
	}
}

func (n *node) successOutcome() Outcome {
	if n.planned.Op.Writes() {
		return OutcomeApplied
	}
	return OutcomeUnchanged
}

// isExemptFromWait reports whether dependants and deletions may start although the object isn't ready.
func (n *node) isExemptFromWait() bool { return n.isUnconfirmed || n.planned.Strategy.NoWait }
