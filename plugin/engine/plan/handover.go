package plan

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Handover is the part that an object has when others take over traffic, a volume, a host or a port. Package handover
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
	// Successors are set for an object that is deleted or updated directly before they are written. Shared says
	// why, such as "both write to claim data".
	Successors []*Object
	Shared     string
	// IsCurrentHolder is set if the object may go before others that take an exclusive value, such as its host. It is
	// restored if one of them fails.
	IsCurrentHolder bool
	// Claimants want an exclusive value of an object that is deleted last. A current holder is deleted as soon as one of
	// them reports the collision.
	Claimants []*Object
	// Loss says why the object is no current holder, such as "its deletion would also delete Secret shop/tls". It may be
	// empty.
	Loss string
	// Governed is set for an object that is deleted before these are written, such as a quota. With ReturnsOnFailure, it
	// is created again if the run fails.
	Governed         []*Object
	ReturnsOnFailure bool
	// OtherWriters are the workloads that write to a volume of this new workload, and that the run doesn't stop first.
	OtherWriters []Writer
}

// Writer is a running workload. Shared is a text such as "both write to claim data".
type Writer struct {
	Ref    object.Ref
	Shared string
	// ReadErr is the missing permission that prevents a handover. Without it, the workload is outside the project.
	ReadErr error
}

// Wait orders a write after another object.
type Wait struct {
	For     object.Ref
	Until   Milestone
	Purpose Purpose
	// Service is the Service whose Pods the workload runs. It is zero for other waits.
	Service object.Ref
}

// Purpose is the reason for a Wait.
type Purpose int

// The purposes of a Wait.
const (
	// ForTraffic waits for the new target of an Ingress, a route or a Service.
	ForTraffic Purpose = iota
	// ForAddress keeps an old address or path until the new one works. It is dropped if it would form a cycle.
	ForAddress
	// ForRival waits for a workload that has the same volume or host port.
	ForRival
	// ForExclusive waits for the current holder of an exclusive value.
	ForExclusive
	// ForAdmission waits for an object that may change the refusal of a dry run. The run then repeats that dry run.
	ForAdmission
)

// HasWait reports whether the write waits for a purpose.
func (h Handover) HasWait(purpose Purpose) bool {
	return slices.ContainsFunc(h.Waits, func(w Wait) bool { return w.Purpose == purpose })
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

// StopsFirst reports whether an object is deleted or updated before its successors are written.
func (h Handover) StopsFirst() bool { return len(h.Successors) > 0 }

// AwaitsPodsOf reports whether traffic only moves to a Service when it has ready Pods.
func (h Handover) AwaitsPodsOf(service object.Ref) bool {
	return slices.ContainsFunc(h.Waits, func(w Wait) bool { return w.Service == service && w.IsForReadyPods() })
}

// HasClaimant reports whether an object is one of Claimants.
func (h Handover) HasClaimant(ref object.Ref) bool {
	return slices.ContainsFunc(h.Claimants, func(o *Object) bool { return o.Ref == ref })
}

// GoesFirst reports whether an object is deleted before those that it governs are written.
func (h Handover) GoesFirst() bool { return len(h.Governed) > 0 }
