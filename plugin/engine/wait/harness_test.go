package wait

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// harness drives a Waiter through time, without a cluster or an executor.
type harness struct {
	t        *testing.T
	waiter   *Waiter
	now      time.Time
	alarms   []Alarm
	activity Activity
	// live and pods are the answers to reads, as YAML.
	live, pods string
	// podsByID replaces pods for one subject.
	podsByID map[ID]string
	// log has the time and the type of each report that ends a wait, or warns.
	log, reasons []string
	// isSilent is set if a Read gets no answer.
	isSilent bool
	// failedLook is the answer to a ReadSnapshots if it has an error.
	failedLook Snapshot
	// deleted names the Pods of all DeletePod requests. deletionErr is their answer.
	deleted     []string
	deletionErr error
	// stalledAt is the time of the first report of Stalled.
	stalledAt time.Duration
	// explanations counts the requests for the cause of a failure.
	explanations int
}

func newHarness(t *testing.T, policy Policy, objects ...*plan.Object) *harness {
	t.Helper()
	h := &harness{t: t, podsByID: map[ID]string{}, now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)}
	h.waiter = New(Config{
		Plan:          &plan.Plan{Objects: objects},
		Policy:        policy,
		Started:       h.now,
		ReadActivity:  func() Activity { return h.activity },
		Scrub:         func(_ *plan.Object, text string) string { return text },
		ScrubAll:      func(text string) string { return text },
		DescribeError: func(_ *plan.Object, err error) string { return err.Error() },
	})
	return h
}

func parse(t *testing.T, text string) *unstructured.Unstructured {
	t.Helper()
	return &unstructured.Unstructured{Object: fixture.Body(t, text)}
}

func (h *harness) send(in Input) {
	result := h.waiter.Step(in, h.now)
	for _, r := range result.Reports {
		if r.Progress == Stalled && h.stalledAt == 0 {
			h.stalledAt = h.now.Sub(h.waiter.Started)
		}
		if !slices.Contains([]ReportType{Began, Waiting, Advanced, Slow, Failing}, r.Type) {
			h.log = append(h.log, fmt.Sprint(h.now.Sub(h.waiter.Started), " ", r.Type))
			h.reasons = append(h.reasons, r.Reason)
		}
	}
	for _, request := range result.Requests {
		h.answer(request)
	}
}

func (h *harness) answer(request Request) {
	switch r := request.(type) {
	case Alarm:
		h.alarms = append(h.alarms, r)
	case Read:
		if !h.isSilent {
			h.send(Seen{ID: r.ID, Live: h.waiter.find(r.ID).latest})
		}
	case DeletePod:
		h.deleted = append(h.deleted, r.Pod.GetName())
		h.send(PodDeletion{ID: r.ID, Name: r.Pod.GetName(), Err: h.deletionErr})
	case Explain:
		h.explanations++
		h.send(Explained{ID: r.ID})
	case ListPods:
		for _, query := range r.Queries {
			h.send(h.listPods(query))
		}
	case ReadSnapshots:
		var snapshots Snapshots
		for _, query := range r.Queries {
			snapshots = append(snapshots, h.look(query))
		}
		h.send(snapshots)
	}
}

func (h *harness) look(query PodQuery) Snapshot {
	if h.failedLook.Err == nil {
		return Snapshot{Live: parse(h.t, h.live), Pods: h.listPods(query)}
	}
	found := h.failedLook
	found.Pods = Pods{ID: query.ID}
	return found
}

func (h *harness) listPods(query PodQuery) Pods {
	found := Pods{ID: query.ID}
	pods := cmp.Or(h.podsByID[query.ID], h.pods)
	if pods != "" && !query.IsSkipped {
		found.All = h.parsePods(pods)
		found.Troubles = readiness.JudgePods(query.Live, found.All)
	}
	if len(found.Troubles) > 0 {
		found.Reason = "a Pod is in trouble"
	}
	return found
}

// parsePods takes the age of each Pod from its label old, and its latest event from its label event.
func (h *harness) parsePods(text string) (all []readiness.Pod) {
	for one := range strings.SplitSeq(text, "\n---\n") {
		pod := readiness.Pod{Unstructured: parse(h.t, one)}
		if pod.GetLabels()["old"] != "" {
			pod.Age = readiness.Old
		}
		if reason := pod.GetLabels()["event"]; reason != "" {
			pod.Events = []readiness.Event{{Reason: reason, Last: h.now}, {Reason: "Failed", Last: h.waiter.Started}}
		}
		all = append(all, pod)
	}
	return all
}

// runUntil rings the alarms up to a time since the start.
func (h *harness) runUntil(elapsed time.Duration) {
	end := h.waiter.Started.Add(elapsed)
	for len(h.alarms) > 0 {
		slices.SortStableFunc(h.alarms, func(a, b Alarm) int { return a.At.Compare(b.At) })
		next := h.alarms[0]
		if next.At.After(end) {
			break
		}
		h.alarms = h.alarms[1:]
		h.now = next.At
		h.send(next)
	}
	h.now = end
}
