package apply

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// ending is the state of a run after its loop. It decides what the records say about each manifest.
type ending struct {
	nodes        []*node
	failedGates  []GateError
	skippedGates []string
	interrupted  bool
}

// hasSucceeded reports whether every object and gate of a manifest succeeded.
func (e ending) hasSucceeded(manifest string) bool {
	isOwn := sets.New(order.GateBefore(manifest), order.GateWritten(manifest), order.GateBehind(manifest)).Has
	affects := func(f GateError) bool {
		return isOwn(f.Name) || f.Name == order.GateTests || f.Name == order.GateLastTests
	}
	if slices.ContainsFunc(e.failedGates, affects) || slices.ContainsFunc(e.skippedGates, isOwn) {
		return false
	}
	return !slices.ContainsFunc(e.nodes, func(n *node) bool {
		if n.planned == nil || n.planned.Manifest != manifest {
			return false
		}
		return (!n.outcome.isSuccess() && n.outcome != OutcomeKept) || n.interrupted
	}) && !e.interrupted
}

// hasFailed reports whether an object of a manifest has failed.
func (e ending) hasFailed(manifest string) bool {
	return slices.ContainsFunc(e.nodes, func(n *node) bool {
		return n.planned != nil && n.planned.Manifest == manifest && n.outcome == OutcomeFailed
	})
}

// hasChanged reports whether the run has done any of its work on a manifest.
func (e ending) hasChanged(m plan.Manifest) bool {
	isWritten := func(n *node) bool {
		return (n.written || n.mayBeWritten) && n.planned != nil && n.planned.Manifest == m.Name
	}
	return len(m.Gone) > 0 || e.hasSucceeded(m.Name) || slices.ContainsFunc(e.nodes, isWritten)
}

func (e ending) hasDeleted(refs []object.Ref) bool {
	return !slices.ContainsFunc(e.nodes, func(n *node) bool {
		isLeft := n.planned != nil && n.planned.IsRemovedFromFiles() && n.outcome != OutcomeDeleted
		return isLeft && slices.Contains(refs, n.planned.Ref)
	})
}
