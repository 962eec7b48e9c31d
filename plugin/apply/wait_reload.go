package apply

import (
	"cmp"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
)

// reloadWait is the state of a workload that a reloader may restart.
type reloadWait struct {
	// isExpected is set once the run has written the workload's configuration.
	isExpected bool
	// generation is that of the workload before the run.
	generation int64
	// until is the end of the reloader's time to react.
	until time.Time
}

// isReloaded reports whether the expected restart has begun.
func (n *node) isReloaded() bool {
	return n.reload.isExpected && n.latest != nil && n.latest.GetGeneration() > n.reload.generation
}

func (r *run) awaitsReloader(n *node) bool { return r.clock.Now().Before(n.reload.until) }

// indexReloads finds the workloads that follow each ConfigMap and Secret.
func (r *run) indexReloads() {
	if len(r.exec.Reloads) == 0 || r.exec.Policy.NoWait {
		return
	}
	nodes := map[object.Ref]*node{}
	for _, n := range r.nodes[:r.total] {
		nodes[n.planned.Ref] = n
	}
	r.reloads = map[object.Ref][]*node{}
	for _, reload := range r.exec.Reloads {
		o := reload.Workload
		n := nodes[o.Ref]
		if n == nil {
			n = r.addOutsider(o)
		}
		if n == nil || n.planned.Strategy.NoWait || n.planned.Strategy.Noop {
			continue
		}
		n.reload.generation = (&unstructured.Unstructured{Object: o.Live}).GetGeneration()
		for _, config := range reload.Configs {
			r.reloads[config] = append(r.reloads[config], n)
		}
	}
}

// addOutsider adds a settled node for a workload outside the plan. It returns nil if the workload already wasn't ready,
// since the user may be unable to repair it.
func (r *run) addOutsider(o *plan.Object) *node {
	if !o.HasOnlyMetadata() && !r.plan.WasReady(o) {
		return nil
	}
	n := &node{planned: o, shown: o, isOutside: true, phase: phaseSettled, outcome: OutcomeUnchanged, uid: readUID(o.Live)}
	r.nodes = append(r.nodes, n)
	return n
}

// expectReloads follows the write of an object. The workloads that it restarts may be at any step.
func (r *run) expectReloads(config *node) {
	for _, n := range r.reloads[config.planned.Ref] {
		n.reload.isExpected = true
		switch {
		case n.phase == phaseWaiting && n.step != stepGone:
			r.beginReloadWait(n)
		case n.phase == phaseSettled && n.outcome.isSuccess():
			r.confirmation.add(n)
			r.reopen(n)
			n.applied = r.clock.Now()
			r.waitReady(n, cmp.Or(n.latest, &unstructured.Unstructured{Object: n.planned.Live}))
		}
	}
}

// beginReloadWait gives a reloader the time of an operator's first answer.
func (r *run) beginReloadWait(n *node) {
	if !n.reload.isExpected {
		return
	}
	limit := min(readiness.MaxSilence, r.shortestTimeout(n)/2)
	n.reload.until = r.clock.Now().Add(limit)
	r.schedule(limit, func() {
		if n.phase != phaseWaiting || r.awaitsReloader(n) {
			return
		}
		verdict := r.judgeReadiness(n, n.latest)
		if verdict.State == readiness.Ready || !r.endNeedlessWait(n) {
			r.handleVerdict(n, verdict)
		}
	})
}

// weighReload withholds a verdict that may be about the Pods from before the restart.
func (r *run) weighReload(n *node, verdict readiness.Verdict) readiness.Verdict {
	isRollingOut := n.isReloaded() && verdict.State != readiness.Ready
	if r.awaitsReloader(n) && !isRollingOut {
		return readiness.Verdict{Reason: "its reloader may restart it"}
	}
	return verdict
}

// failUnseen ends the wait for an object that is missing or unreadable. A workload outside the plan doesn't fail then.
func (r *run) failUnseen(n *node, why explanation) {
	if !n.isOutside {
		r.fail(n, why)
		return
	}
	r.warn(n, "not checked: "+why.reason)
	r.setOutcome(n, OutcomeUnchanged, explanation{})
}
