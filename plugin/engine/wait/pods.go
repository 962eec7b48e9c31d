package wait

import (
	"cmp"
	"maps"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

const (
	// podsAfter is the time after which the Pods of a waiting workload are listed.
	podsAfter = 3 * time.Second
	// podsEvery is the time between two lists. Events are read once a workload has waited that long.
	podsEvery = 10 * time.Second
)

// podWatch determines why workloads don't become ready. It only lists Pods after a workload has been waiting for a
// while, and for all workloads together.
type podWatch struct {
	pending     sets.Set[*subject]
	isScheduled bool
	// crashed has the subjects whose first crash is reported.
	crashed sets.Set[*subject]
	// denied has the namespaces whose Pods the user may not list. hasWarned is set after the warning about that.
	denied        map[string]bool
	hasWarned     bool
	capacityCheck capacityCheck
}

func newPodWatch(p *plan.Plan) podWatch {
	return podWatch{pending: sets.New[*subject](), crashed: sets.New[*subject](), denied: map[string]bool{}, capacityCheck: newCapacityCheck(p)}
}

// followsPods reports whether the run looks at the Pods of an object.
func (s *subject) followsPods() bool {
	o := s.Planned
	mayHavePods := kinds.IsWorkload(o.Ref) || (s.judge.hasNewSpec && kinds.MayOwnPods(o.Ref))
	return mayHavePods && !o.Strategy.NoAssociatedWait
}

func (s *subject) newPodQuery() PodQuery {
	o := s.Planned
	query := PodQuery{ID: s.ID, Planned: o, Live: s.latest, IsSkipped: !s.followsPods(), IsOperated: !kinds.IsWorkload(o.Ref)}
	if query.IsOperated && o.Live != nil {
		query.Since = cmp.Or(s.findLastWrite(), s.begun)
	}
	return query
}

// add registers a waiting subject. It ignores objects without Pods.
func (p *podWatch) add(t *step, s *subject) {
	if !s.followsPods() {
		return
	}
	p.pending.Insert(s)
	if !p.isScheduled {
		p.isScheduled = true
		t.after(podsAfter, p.listAll)
	}
}

func (p *podWatch) listAll(t *step) {
	maps.DeleteFunc(p.pending, func(s *subject, _ sets.Empty) bool {
		ref := s.Planned.Ref
		return s.state != waiting || (p.denied[ref.Namespace] && ref.GroupKind() != kinds.Pod)
	})
	p.isScheduled = len(p.pending) > 0
	if !p.isScheduled {
		return
	}
	var queries []PodQuery
	for _, s := range slice.Filter(t.subjects, p.pending.Has) {
		query := s.newPodQuery()
		query.ReadsEvents = t.since(s.begun) >= podsEvery
		query.ChecksRoom = len(p.capacityCheck.listOccupants(s)) > 0
		queries = append(queries, query)
	}
	t.request(ListPods{Queries: queries})
	t.after(podsEvery, p.listAll)
}

func (p *podWatch) handle(t *step, s *subject, found Pods) {
	if t.Stuck == FailIfStuck && found.IsForbidden && !p.hasWarned {
		p.hasWarned = true
		t.note(s, "--fail-fast can't check its Pods, so the run waits as usual: "+found.Err.Error())
	}
	if found.IsUnknown {
		p.denied[s.Planned.Ref.Namespace] = found.IsForbidden
		return
	}
	if s.state != waiting {
		return
	}
	if found.LacksRoom {
		p.capacityCheck.nameOccupants(t, s)
	}
	if s.mayLoseLog() {
		for _, pod := range found.All {
			keepLastCrash(t, s, pod)
		}
	}
	if s.isRepaired() {
		for _, trouble := range found.Troubles {
			s.containers.findFor(trouble).noteAfterRepair(trouble)
		}
	}
	before := s.describe().whole
	s.podReason = found.Reason
	if found.Reason == "" {
		s.isStuck = false
	}
	p.readFirstCrash(t, s, found.Troubles)
	countFailures(t, s, found.All)
	warnAboutOldPods(t, s, found.All)
	checkFailedPull(t, s, found)
	deleteDeadPod(t, s, found)
	checkStalled(t, s, found)
	checkStuck(t, s, found)
	if s.state == waiting && s.describe().whole != before {
		s.lastActivity = t.now
		t.report(s, Report{Type: Waiting, Reason: s.describe().whole})
	}
}

// readFirstCrash asks for the most telling log line of an object's first crash. The wait may go on for minutes.
func (p *podWatch) readFirstCrash(t *step, s *subject, troubles []readiness.Trouble) {
	hasCrashed := len(troubles) > 0 && troubles[0].Ending == readiness.Exited && troubles[0].HasLog()
	if hasCrashed && t.ShowsLogs && !p.crashed.Has(s) && len(p.crashed) < maxExplained {
		p.crashed.Insert(s)
		t.request(ReadCrash{ID: s.ID, Live: s.latest, Trouble: troubles[0]})
	}
}

func (p *podWatch) reportCrash(t *step, s *subject, line string) {
	switch {
	case line == "": // the kubelet may be between two containers
		p.crashed.Delete(s)
	case s.state == waiting:
		t.report(s, Report{Type: Waiting, Reason: s.describe().whole, Details: []string{line}})
	}
}
