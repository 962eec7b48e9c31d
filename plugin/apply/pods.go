package apply

import (
	"cmp"
	"maps"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
)

const (
	// podsAfter is the time after which the Pods of a waiting workload are listed.
	podsAfter = 3 * time.Second
	// podsEvery is the time between two lists. Events are read once a workload has waited that long.
	podsEvery = 10 * time.Second
)

// podWatch determines why workloads don't become ready. It lists Pods only after a workload has
// been waiting for a while, once for each namespace.
type podWatch struct {
	run     *run
	pending map[*node]bool
	running bool
	// crashed has the objects whose first crash is reported.
	crashed map[*node]bool
	// denied has the namespaces whose Pods the user may not list.
	denied map[string]bool
}

// podReport is the result of one look at the Pods of an object.
type podReport struct {
	all      []readiness.Pod
	troubles []readiness.Trouble
	// reason is the first trouble as a masked line. It is empty during a normal start.
	reason string
	// lacksRoom is only checked while an outgoing workload may have that room.
	lacksRoom bool
	err       error
}

func newPodWatch(r *run) *podWatch {
	return &podWatch{run: r, pending: map[*node]bool{}, crashed: map[*node]bool{}, denied: map[string]bool{}}
}

// add registers an object that the run waits for. Objects without Pods are ignored.
func (p *podWatch) add(n *node) {
	if !n.followsPods() || n.step == stepGone {
		return
	}
	p.pending[n] = true
	if !p.running {
		p.running = true
		p.run.schedule(podsAfter, p.lookAtAll)
	}
}

func (p *podWatch) lookAtAll() {
	r := p.run
	maps.DeleteFunc(p.pending, func(n *node, _ bool) bool {
		return n.phase != phaseWaiting || (p.denied[n.planned.Ref.Namespace] && n.planned.Ref.GroupKind() != kinds.Pod)
	})
	p.running = len(p.pending) > 0
	if !p.running {
		return
	}
	reader := r.newPodReader(slices.Collect(maps.Keys(p.pending)))
	for n := range p.pending {
		query := r.newPodQuery(n)
		query.readsEvents = r.clock.Since(n.applied) >= podsEvery
		hasOccupants := len(r.listOccupants(n)) > 0
		go func() {
			found := r.lookAtPods(reader, query)
			found.lacksRoom = hasOccupants && r.lacksRoom(reader, query.live, found.all)
			r.post(func() { p.handleReport(n, found) })
		}()
	}
	r.schedule(podsEvery, p.lookAtAll)
}

func (r *run) newPodReader(nodes []*node) *pods.Reader {
	var expected []object.Ref
	for _, n := range nodes {
		if r.exec.Policy.OwnerLabel == "" {
			expected = append(expected, n.planned.Ref)
		}
	}
	return pods.NewReader(r.exec.Client, expected...)
}

// followsPods reports whether the run looks at the Pods of an object.
func (n *node) followsPods() bool {
	o := n.planned
	mayHavePods := kinds.IsWorkload(o.Ref) || (n.operator.hasNewSpec && kinds.MayOwnPods(o.Ref))
	return mayHavePods && !o.Strategy.NoAssociatedWait
}

// podQuery selects the Pods of an object.
type podQuery struct {
	live        *unstructured.Unstructured
	isSkipped   bool
	readsEvents bool
	// isOperated is set for a custom resource. Its new Pods are those that were created after since.
	isOperated bool
	since      time.Time
}

func (r *run) newPodQuery(n *node) podQuery {
	query := podQuery{live: n.latest, isSkipped: !n.followsPods(), isOperated: !kinds.IsWorkload(n.planned.Ref)}
	if query.isOperated && n.planned.Live != nil {
		query.since = cmp.Or(r.lastWriteTime(n), n.applied)
	}
	return query
}

// lookAtPods runs outside the loop.
func (r *run) lookAtPods(reader *pods.Reader, query podQuery) (found podReport) {
	live := query.live
	switch {
	case query.isSkipped:
	case query.isOperated:
		found.all, found.err = reader.FindOperated(r.work, object.RefOf(live.Object), query.since)
	default:
		found.all, found.err = reader.Find(r.work, live)
	}
	found.troubles = readiness.JudgePods(live, found.all)
	if len(found.troubles) == 0 {
		return found
	}
	finder := r.newFinder(reader)
	if query.readsEvents {
		found.troubles = finder.Judge(r.work, live, found.all)
	}
	t := found.troubles[0]
	if !t.IsOrdinary() {
		found.reason = finder.Describe(r.work, live, t)
	}
	return found
}

func (p *podWatch) handleReport(n *node, found podReport) {
	r := p.run
	r.warnUnchecked(n, found.err)
	if pods.IsListFailure(found.err) {
		p.denied[n.planned.Ref.Namespace] = apierrors.IsForbidden(found.err)
		return
	}
	if n.phase != phaseWaiting {
		return
	}
	if found.lacksRoom {
		r.nameOccupants(n)
	}
	for _, pod := range found.all {
		if r.mayLoseLog(n) {
			r.keepLastCrash(n, pod)
		}
	}
	if r.isRepaired(n) {
		n.repair.noteTroubles(found.troubles)
	}
	before := n.reason()
	n.podReason = found.reason
	if found.reason == "" {
		n.isStuck = false
	}
	p.reportFirstCrash(n, found.troubles)
	r.countFailures(n, found.all)
	r.checkStuck(n, found.troubles)
	if n.phase == phaseWaiting && n.reason() != before {
		r.markActive(n)
		r.sendEvent(n, EventWaiting, r.scrub(n.planned, n.reason()))
	}
}

// reportFirstCrash sends the most telling log line of an object's first crash. The wait may go on for minutes.
func (p *podWatch) reportFirstCrash(n *node, troubles []readiness.Trouble) {
	r := p.run
	hasCrashed := len(troubles) > 0 && troubles[0].Ending == readiness.Exited && troubles[0].HasLog()
	if !hasCrashed || !r.showsLogs() || p.crashed[n] || len(p.crashed) >= maxExplained {
		return
	}
	p.crashed[n] = true
	live := n.latest
	go func() {
		c := r.newFinder(pods.NewReader(r.exec.Client)).ExplainPod(r.work, live, troubles[0])
		r.post(func() {
			switch {
			case !c.HasLogLines: // the kubelet may be between two containers
				delete(p.crashed, n)
			case n.phase == phaseWaiting:
				r.send(r.newEvent(n, EventWaiting, explanation{
					reason:  r.scrub(n.planned, n.reason()),
					details: c.Brief[len(c.Brief)-1:],
				}))
			}
		})
	}()
}
