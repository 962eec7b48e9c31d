package apply

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/wait"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Gate is a step that runs between objects, such as a hook. It belongs to the group with the same
// name. It starts when the objects before that group are done, and the objects after the group wait
// for it. Its context ends when the run is stopped. report passes on events about an object that
// the gate works on, so that the run shows its progress. A gate works on one object at a time.
type Gate func(ctx context.Context, report func(Event)) error

// PostHooks are hooks that wait until objects are ready, although these objects may wait for the hooks.
type PostHooks struct {
	// Advice is a warning if such an object isn't ready in a minute, and a part of its failure.
	Advice string
	// StartsEarly also lets the hooks start if the objects are wait.Stalled.
	StartsEarly bool
}

// listHookAdvice returns the advice of the hooks that still wait for an object.
func (n *node) listHookAdvice() (all []string) {
	for _, d := range n.dependants {
		if text := d.node.postHooks.Advice; text != "" && !d.isResolved && !slices.Contains(all, text) {
			all = append(all, text)
		}
	}
	return all
}

// GateError is a gate that failed. The objects after it were skipped.
type GateError struct {
	Name string
	Err  error
}

// Error names the gate.
func (f GateError) Error() string { return fmt.Sprintf("%s: %v", f.Name, f.Err) }

// Unwrap returns the gate's own error.
func (f GateError) Unwrap() error { return f.Err }

// attachGates gives the groups their gates, and counts them.
func (r *run) attachGates() {
	for _, n := range r.nodes {
		if n.planned == nil && r.exec.Gates[n.group] != nil {
			n.gate = r.exec.Gates[n.group]
			n.postHooks = r.exec.PostHooks[n.group]
			r.gates++
		}
	}
}

// hasPending reports whether an object, a gate or a confirmation of the run is still open.
func (r *run) hasPending() bool {
	return r.open > 0 || r.gates > 0 || r.exchanger.isRestoring() || r.confirmation.isActive
}

// startGate runs a gate outside the loop.
func (r *run) startGate(n *node) {
	n.phase = phaseRunning
	go func() {
		err := n.gate(r.requests, func(e Event) { r.loop.Post(func() { r.relay(n, e) }) })
		r.loop.Post(func() { r.passGate(n, err) })
	}()
}

// relay sends an event of a gate, and remembers the object for the heartbeat.
func (r *run) relay(n *node, e Event) {
	switch e.Type {
	case EventBegan, EventEnded, EventProgress, EventSaved:
		return // these events describe the gate, not an object
	case EventStarted, EventApplied, EventWaiting, EventRetrying:
		n.gated = &e
	case EventWarning:
	default:
		n.gated = nil
		n.isGateStuck = n.isGateStuck || e.Stuck
	}
	ref := object.Ref{Group: e.Group, Kind: e.Kind, Namespace: e.Namespace, Name: e.Name}
	if e.Type == EventApplied && !slices.Contains(r.hooks, ref) {
		r.hooks = append(r.hooks, ref)
	}
	r.events.send(e)
}

// passGate starts the objects after a gate, or skips them if the gate failed.
func (r *run) passGate(n *node, err error) {
	n.phase = phaseSettled
	n.gated = nil
	r.gates--
	if err == nil {
		r.waiter.Send(wait.HooksDone{})
		r.openEdges(n, order.NeedReady)
		return
	}
	r.failedGates = append(r.failedGates, GateError{Name: n.group, Err: err})
	first, _, _ := strings.Cut(err.Error(), "\n")
	n.blocked = &explanation{reason: fmt.Sprintf("%s: %s", n.group, first), err: err}
	r.events.send(Event{Type: EventWarning, Reason: n.blocked.reason}) // the error has the details
	if n.isGateStuck {
		r.failFastAfterJobs()
	}
	r.endEdges(n)
}

// skipGate handles a gate that can't be reached any more.
func (r *run) skipGate(n *node) {
	if n.gate != nil {
		r.gates--
		r.skippedGates = append(r.skippedGates, n.group)
	}
}

// leaveGates ends the gates that haven't started when the run is stopped.
func (r *run) leaveGates() {
	for _, n := range r.nodes {
		if n.gate != nil && n.phase == phaseBlocked {
			n.phase = phaseSettled
			r.skipGate(n)
		}
	}
}
