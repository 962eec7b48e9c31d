package loop

import (
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/resourceversion"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/snapshot"
)

const (
	// maxChainRuns is how many runs a chain may have without a pause.
	maxChainRuns = 5
	// maxRolloutTime is how long Pods may still change after the apply or the hook has ended.
	maxRolloutTime = time.Minute
	// maxWriteAge and maxWritesPerObject limit the memory of a Ledger.
	maxWriteAge        = 15 * time.Minute
	maxWritesPerObject = 16
)

// Chain is the history of a run. The zero value means that the run has a cause outside the application.
type Chain struct {
	// Length counts the runs in a row that the application has caused.
	Length int
	// Object has triggered the last of these runs. It is empty if a reconciliation has started that run.
	Object object.Ref
}

// IsLoop reports whether the chain is too long.
func (c Chain) IsLoop() bool { return c.Length > maxChainRuns }

// Extend returns the chain of a run that a reconciliation starts.
func (c Chain) Extend() Chain { return Chain{Length: c.Length + 1} }

// Batch is an apply, or an operation of a hook.
type Batch struct {
	Chain Chain
	Began time.Time
	// Ended is zero while the batch is running.
	Ended time.Time
}

func (b *Batch) hasEndedBefore(t time.Time) bool { return !b.Ended.IsZero() && b.Ended.Before(t) }

type write struct {
	cluster.Write
	batch *Batch
	// startsRollout means that the write has changed the spec, so that a controller reacts to it.
	startsRollout bool
}

// name identifies objects without their kind, which the name of a Pod doesn't show for its workload.
type name struct{ namespace, name string }

// Ledger remembers the recent writes of an application. The zero value is ready to use.
type Ledger struct {
	writes map[name][]write
}

// Add records a write of a batch.
func (l *Ledger) Add(batch *Batch, w cluster.Write) {
	if l.writes == nil {
		l.writes = map[name][]write{}
	}
	key := name{w.Ref.Namespace, w.Ref.Name}
	earlier := l.writes[key]
	var generation int64
	for _, old := range earlier {
		if old.Ref != w.Ref {
			continue
		}
		generation = old.Generation
		if old.IsDeletion {
			generation = 0
		}
	}
	earlier = earlier[max(0, len(earlier)+1-maxWritesPerObject):]
	l.writes[key] = append(earlier, write{Write: w, batch: batch, startsRollout: w.Generation > generation})
}

// End ends a batch, and forgets the objects that haven't been written for a long time.
func (l *Ledger) End(batch *Batch, now time.Time) {
	batch.Ended = now
	maps.DeleteFunc(l.writes, func(_ name, writes []write) bool {
		return writes[len(writes)-1].batch.hasEndedBefore(now.Add(-maxWriteAge))
	})
}

// Trace returns the chain of a run. One trigger from outside starts a new chain.
func (l *Ledger) Trace(triggers []hook.Trigger) Chain {
	var chain Chain
	for _, trigger := range triggers {
		if trigger.Change == nil {
			return Chain{}
		}
		cause := l.findCause(trigger.Change)
		if cause == nil {
			return Chain{}
		}
		chain = Chain{Length: cause.Chain.Length + 1, Object: trigger.Change.Entry.Ref}
	}
	return chain
}

// findCause returns the latest batch that explains a change, or nil.
func (l *Ledger) findCause(change *snapshot.Change) *Batch {
	ref := change.Entry.Ref
	for _, w := range slices.Backward(l.writes[name{ref.Namespace, ref.Name}]) {
		if w.Ref == ref && w.hasCaused(change) {
			return w.batch
		}
	}
	for _, workload := range change.Origin.Workloads {
		for _, w := range slices.Backward(l.writes[name{ref.Namespace, workload}]) {
			if w.isRollingOut(change.Seen) {
				return w.batch
			}
		}
	}
	return nil
}

// hasCaused reports whether a write explains a change of the same object.
func (w write) hasCaused(change *snapshot.Change) bool {
	// A write without an effect returns the resource version of an earlier change.
	if change.Seen.Before(w.batch.Began) {
		return false
	}
	if change.Event == binding.Deleted {
		return w.hasRemoved(change)
	}
	if w.ResourceVersion == change.Origin.ResourceVersion {
		return true
	}
	return w.Generation == change.Origin.Generation && w.isRollingOut(change.Seen)
}

// hasRemoved reports whether a write has deleted an object, or has made a binding stop selecting it.
func (w write) hasRemoved(change *snapshot.Change) bool {
	if w.IsDeletion {
		return w.isRecent(change.Seen)
	}
	order, err := resourceversion.CompareResourceVersion(w.ResourceVersion, change.Origin.ResourceVersion)
	if err != nil {
		return false // an aggregated API may have versions without an order
	}
	return order > 0
}

func (w write) isRollingOut(at time.Time) bool { return w.startsRollout && w.isRecent(at) }

func (w write) isRecent(at time.Time) bool {
	return !at.Before(w.batch.Began) && !w.batch.hasEndedBefore(at.Add(-maxRolloutTime))
}
