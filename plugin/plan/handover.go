package plan

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Handover is the part that an object has when others take over traffic, a claim or a host port. Package handover
// fills it in, and package order turns it into edges.
type Handover struct {
	// Waits are the objects that the write waits for.
	Waits []Wait
	// MovesTraffic is set if the write points an Ingress, a route or a Service away from Pods that serve now.
	MovesTraffic bool
	// Unserved are the Services that get this traffic, and that have no ready Pod yet.
	Unserved []object.Ref
	// WhyUnawaited is the reason why the traffic doesn't wait for new Pods. It may be empty.
	WhyUnawaited string
	// ReadErr is the failed read that keeps the plan from knowing whether the write moves traffic.
	ReadErr error
	// Lags is set if controllers get some seconds to follow, before and after the write.
	Lags bool
	// Successors are set for a workload that is deleted before they start. Shared says why, such as "both write to claim data".
	Successors []*Object
	Shared     string
}

// Wait orders a write after another object.
type Wait struct {
	For   object.Ref
	Until Milestone
	// Service is the Service whose Pods the workload runs. It is zero for other waits.
	Service object.Ref
}

// Milestone is the state that a Wait waits for.
type Milestone string

// The milestones of a Wait.
const (
	UntilWritten Milestone = "written"
	// UntilHalfway is reached when a workload has as many ready new Pods as old ones.
	UntilHalfway Milestone = "halfway"
	UntilReady   Milestone = "ready"
	// UntilDeleted is reached when a workload and its Pods are gone.
	UntilDeleted Milestone = "deleted"
)

// IsForReadyPods reports whether traffic waits for the Pods of a workload.
func (w Wait) IsForReadyPods() bool { return w.Until == UntilHalfway || w.Until == UntilReady }

// StopsFirst reports whether a workload is deleted before its successors start.
func (h Handover) StopsFirst() bool { return len(h.Successors) > 0 }

// AwaitsPodsOf reports whether traffic only moves to a Service when it has ready Pods.
func (h Handover) AwaitsPodsOf(service object.Ref) bool {
	return slices.ContainsFunc(h.Waits, func(w Wait) bool { return w.Service == service && w.IsForReadyPods() })
}
