package apply

import (
	"maps"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
)

const (
	// minCrashes is the number of crashes after which a workload that was ready fails the run. The
	// kubelet needs more than minCrashTime to report them.
	minCrashes   = 2
	minCrashTime = time.Second
)

// recheck looks again at workloads that were ready, before the run deletes anything and before it
// succeeds. A container without a readiness probe is ready until its first crash.
type recheck struct {
	run *run
	// seenAt has the time of the last look at each workload.
	seenAt map[*node]time.Time
	// pending counts the looks in flight. The deletions in held wait for them.
	pending int
	held    []*node
	// failed is a workload that has failed a look.
	failed                 *node
	hasPreceded, hasWarned bool
}

// add registers an object that has become ready, if the run has waited for Pods that it replaced. A first
// installation often crashes until its database is up, so it only counts with FailIfStuck.
func (c *recheck) add(n *node) {
	o := n.planned
	policy := c.run.exec.Policy.Stuck
	hasNewPods := o.RestartsPods() ||
		o.Op == plan.OpReplace ||
		o.Awaited ||
		(o.Op == plan.OpCreate && policy == FailIfStuck) ||
		(o.Op == plan.OpUpdate && o.Ref.GroupKind() == kinds.Pod)
	awaitsOwnPods := !kinds.FindWorkload(o.Ref.GroupKind()).Ends && !o.Strategy.NoAssociatedWait
	if hasNewPods && n.phase == phaseWaiting && policy != IgnoreStuck && pods.HasPods(n.latest) && awaitsOwnPods {
		c.seenAt[n] = c.run.clock.Now()
	}
}

// precede starts a deletion after the workloads were checked.
func (c *recheck) precede(deletion *node) {
	if !c.hasPreceded {
		c.hasPreceded = true
		c.start()
	}
	switch {
	case c.pending > 0:
		c.held = append(c.held, deletion)
	case deletion.phase == phaseSettled:
	case c.failed != nil:
		c.run.setOutcome(deletion, OutcomeSkipped, explanation{reason: "it depends on " + c.failed.name() + ", which failed"})
	default:
		c.run.startDeletion(deletion, c.run.lastGuards())
	}
}

// start looks at the workloads outside the loop.
func (c *recheck) start() {
	r := c.run
	due := slices.DeleteFunc(slices.Collect(maps.Keys(c.seenAt)), func(n *node) bool {
		return r.stopping.Load() || r.clock.Since(c.seenAt[n]) < minCrashTime
	})
	reader := r.newPodReader(due)
	for _, n := range due {
		c.pending++
		c.seenAt[n] = r.clock.Now()
		o := n.planned
		live := n.latest
		crashes := maps.Clone(n.crashes)
		go func() {
			found, err := r.readIfSuspect(reader, o, live, crashes)
			r.post(func() { c.handleAnswer(n, found, err) })
		}()
	}
}

// suspect is the result of a look at the Pods of a workload that was ready.
type suspect struct {
	// now is the current workload. It is nil if its Pods give no reason to read it.
	now        *unstructured.Unstructured
	hasCrashed bool
}

// readIfSuspect reads a workload if one of its new Pods has crashed often enough, or if it runs Pods of
// another template. crashes has the counts from the wait.
func (r *run) readIfSuspect(
	reader *pods.Reader, o *plan.Object, live *unstructured.Unstructured, crashes map[types.UID]int,
) (found suspect, err error) {
	read := sync.OnceValues(func() (*unstructured.Unstructured, error) {
		return r.exec.Client.Get(r.requests, o.Mapping, o.Ref.Namespace, o.Ref.Name)
	})
	if o.Ref.GroupKind() == kinds.Pod {
		live, err = read()
		if err != nil {
			return found, err
		}
	}
	all, err := reader.Find(r.requests, live)
	if pods.IsListFailure(err) {
		return found, err
	}
	running := slice.Filter(all, func(pod readiness.Pod) bool { return !kinds.HasEnded(pod.Object) })
	isOld := func(pod readiness.Pod) bool { return pod.Age == readiness.Old }
	found.hasCrashed = slices.ContainsFunc(running, func(pod readiness.Pod) bool {
		return !isOld(pod) && pod.CountCrashes()-crashes[pod.GetUID()] >= minCrashes
	})
	if !found.hasCrashed && !slices.ContainsFunc(running, isOld) {
		return found, nil
	}
	found.now, err = read()
	return found, err
}

// reopen takes back the success of a workload.
func (c *recheck) reopen(n *node, now *unstructured.Unstructured) {
	delete(c.seenAt, n)
	c.failed = n
	n.phase = phaseExplaining
	n.ready = false
	n.latest = now
	n.podReason = ""
	c.run.open++
	c.run.recordAwaited(n, true)
}

func (c *recheck) handleAnswer(n *node, found suspect, err error) {
	r := c.run
	switch {
	case r.stopping.Load():
	case err != nil && !c.hasWarned:
		c.hasWarned = true
		r.warn(n, "not checked: whether its Pods still run: "+errorText(err))
	case found.now == nil:
	case r.isUndoneIn(n.planned, n.first, found.now):
		c.reopen(n, found.now)
		r.failUndone(n)
	case found.hasCrashed:
		verdict := r.judgeReadiness(n, found.now)
		if verdict.State != readiness.Ready {
			c.reopen(n, found.now)
			r.failWithCause(n, explanation{reason: "it was ready, but its new Pods keep crashing: " + r.scrub(n.planned, verdict.Reason)})
		}
	}
	c.pending--
	if c.pending == 0 {
		held := c.held
		c.held = nil
		for _, deletion := range held {
			c.precede(deletion)
		}
	}
}
