package apply

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/held"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/wait"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// A run stalls if objects keep failing, and its order holds back all other steps.

// trouble is the last report about an object that waits, or whose write is repeated.
type trouble struct {
	message          string
	status           any
	reportsCollision bool
	reportsFailure   bool
	// isSlow is set for a custom resource after wait.Slow.
	isSlow bool
	// isOutdated is set while the status is from before the deletion of the object's current holder.
	isOutdated bool
	// isLasting is set if waiting probably won't help.
	isLasting, isAnnounced bool
}

// noteTrouble follows each report about an object.
func (r *run) noteTrouble(n *node, report wait.Report) {
	if n.planned.IsRemovedFromFiles() {
		return
	}
	t := &n.trouble
	if report.Live != nil {
		t.isOutdated = t.isOutdated && object.Equal(t.status, report.Live.Object["status"])
		t.status = report.Live.Object["status"]
		t.reportsCollision = links.ReportsCollision(n.planned.Ref, report.Live.Object)
		t.reportsFailure = readiness.ReportsFailure(report.Live)
	}
	isLasting := false
	switch report.Type {
	case wait.Waiting:
		t.message = report.Reason
		if t.reportsCollision && len(r.failedGates) == 0 {
			r.exchanger.startCurrentHolders(n)
		}
		isLasting = n.describeTrouble().MayHaveObstacle() && r.stalls.newStall([]*node{n}).HasObstacle()
	case wait.Stuck:
		isLasting = true
	case wait.Slow:
		t.isSlow = n.hasOperator() && !kinds.IsWorkload(n.planned.Ref) && n.exchange == nil
		if t.isOutdated {
			r.events.warn(n, "its operator may need some minutes to notice that the old object is deleted")
		}
	}
	keepsFailing := t.isSlow && (t.reportsFailure || t.reportsCollision) // a healthy database may need minutes too
	if isLasting || keepsFailing {
		r.stalls.markLasting(n)
	}
}

// stallFinder names the steps that the objects in trouble hold back.
type stallFinder struct {
	*scope
	nodes, objects []*node
	events         *reporter
	// hasNewTrouble is set while announce has something to check.
	hasNewTrouble bool
}

func (f *stallFinder) markLasting(n *node) {
	n.trouble.isLasting = true
	f.hasNewTrouble = true
}

// announce names the held steps once for each object in trouble, as soon as the run has no other work.
// No attempt may be in flight.
func (f *stallFinder) announce() {
	mayProceed := func(n *node) bool { return n.isBusy() && !n.trouble.isLasting }
	if !f.hasNewTrouble || f.stopping.Load() || slices.ContainsFunc(f.nodes, mayProceed) {
		return
	}
	f.hasNewTrouble = false
	troubled := slice.Filter(f.objects, func(n *node) bool { return n.isBusy() && !n.trouble.isAnnounced })
	for _, n := range troubled {
		n.trouble.isAnnounced = true
	}
	lines := f.newStall(troubled).Explain()
	if len(lines) > 0 {
		e := f.events.newWarning(troubled[0], strings.Join(lines, "\n"))
		e.IsStall = true
		f.events.send(e)
	}
}

// explainFailures returns Result.Held.
func (f *stallFinder) explainFailures() []string {
	hasFailed := func(n *node) bool {
		return !n.planned.IsRemovedFromFiles() && (n.outcome == OutcomeFailed || n.outcome == OutcomeRefused)
	}
	return f.newStall(slice.Filter(f.objects, hasFailed)).Explain()
}

func (f *stallFinder) newStall(troubled []*node) held.Stall {
	stall := held.Stall{Plan: f.plan}
	for _, n := range troubled {
		t := n.describeTrouble()
		t.Writes = n.listHeldWrites()
		stall.Troubles = append(stall.Troubles, t)
	}
	for _, n := range f.objects {
		if held.IsDeletion(n.planned) && n.isHeld() {
			stall.Deletions = append(stall.Deletions, n.planned)
		}
	}
	return stall
}

func (n *node) describeTrouble() held.Trouble {
	t := held.Trouble{Object: n.planned, Message: n.trouble.message, ReportsCollision: n.trouble.reportsCollision}
	if n.outcome == OutcomeFailed {
		t.Message = n.explanation.reason
	}
	return t
}

// isHeld reports whether an object hasn't started.
func (n *node) isHeld() bool { return n.started.IsZero() && n.phase != phaseQueued }

// listHeldWrites returns the objects that the default order writes when this one is ready. Traffic doesn't count, since
// it must not move to failing Pods.
func (n *node) listHeldWrites() (writes []*plan.Object) {
	seen := sets.New[*node]()
	for _, d := range n.dependants {
		if d.edge.Origin != order.Preferred || d.edge.Need < order.NeedReady || d.node.dryRunFor != nil {
			continue
		}
		for _, later := range slice.Reject(d.node.listObjects(), seen.Has) {
			seen.Insert(later)
			o := later.planned
			if later.isHeld() && o.Op.Writes() && !o.IsRemovedFromFiles() && len(o.Handover.Waits) == 0 {
				writes = append(writes, o)
			}
		}
	}
	return writes
}

// listObjects returns an object itself, or the objects directly after a group.
func (n *node) listObjects() (objects []*node) {
	if n.planned != nil {
		return []*node{n}
	}
	for _, d := range n.dependants {
		if d.node.planned != nil {
			objects = append(objects, d.node)
		}
	}
	return objects
}
