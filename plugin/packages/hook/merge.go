package hook

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
)

// Pending is an entry of a queue: a run of a hook, or another task.
type Pending struct {
	// Hook is nil for other tasks. Merge doesn't move runs across such a task.
	Hook     *Hook
	Triggers []Trigger
}

// IsScheduled reports whether a schedule triggers the run.
func (p Pending) IsScheduled() bool {
	return slices.ContainsFunc(p.Triggers, func(t Trigger) bool { return t.Binding == binding.OnSchedule })
}

// SharesBinding reports whether two runs have a binding of the same hook in common.
func (p Pending) SharesBinding(other Pending) bool {
	isShared := func(t Trigger) bool { return slices.ContainsFunc(other.Triggers, t.HasSameBinding) }
	return p.Hook == other.Hook && slices.ContainsFunc(p.Triggers, isShared)
}

// CanMerge reports whether one run may handle the triggers of both. A scheduled run takes no events.
// If it were slow, the next apply would wait for the binding of these events.
func (p Pending) CanMerge(other Pending) bool {
	return p.Hook == other.Hook && p.IsScheduled() == other.IsScheduled()
}

// Merge takes the first run of the queue and adds the triggers of later runs of the same hook,
// in their order. One run then handles any number of events. rest is the remaining queue, in
// its order. Merge doesn't change runs of other hooks, and it stops at a task that isn't a run
// of a hook.
//
// A failed run is merged again for each retry, so Merge drops the repeated triggers of the first run.
// It drops no binding, because the result of a run counts for each of its bindings.
//
// The queue must not be empty. Merge doesn't change it.
func Merge(queue []Pending) (next Pending, rest []Pending) {
	next = queue[0]
	if next.Hook == nil {
		return next, queue[1:]
	}
	triggers := next.Hook.compactEachBinding(next.Triggers)
	for i, p := range queue[1:] {
		if p.Hook == nil {
			rest = append(rest, queue[i+1:]...)
			break
		}
		if next.CanMerge(p) {
			triggers = append(triggers, p.Triggers...)
			continue
		}
		rest = append(rest, p)
	}
	next.Triggers = triggers
	return next, rest
}

// compactEachBinding is like Compact, but keeps the last trigger of each binding in a group.
func (h *Hook) compactEachBinding(triggers []Trigger) []Trigger {
	var kept, ofGroup []Trigger
	previousGroup := ""
	for _, t := range triggers {
		group := h.group(t)
		if group == "" || group != previousGroup {
			kept = append(kept, ofGroup...)
			ofGroup = nil
		}
		ofGroup = slices.DeleteFunc(ofGroup, t.HasSameBinding)
		ofGroup = append(ofGroup, t)
		previousGroup = group
	}
	return append(kept, ofGroup...)
}
