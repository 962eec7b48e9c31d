package wait

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Input is a command of the caller, an observation or an Alarm.
type Input interface{ handle(t *step) }

// Result is the result of one step. The caller starts the requests before it acts on the reports, since
// acting may cause further steps.
type Result struct {
	Requests []Request
	Reports  []Report
}

// Waiter has the state of all waits of one run. It isn't safe for concurrent use.
type Waiter struct {
	Config
	// subjects are by ID. An object without a Begin has nil.
	subjects     []*subject
	confirmation confirmation
	pods         podWatch
	classes      classes
	// stopped is 0 until the run is ending.
	stopped StopCause
	// failures counts the subjects that have failed with a cause. hasFailure also covers the others.
	failures   int
	hasFailure bool
	// lastRecovery is the last time at which a waiting subject has passed after a write, or a hook has ended.
	lastRecovery time.Time
	// These subjects have a lasting fault in their Pods, or in their creation. Other work may still cure it.
	withFailingPods, withRefusals map[*subject]bool
	// silentKinds have had a warning about an operator that doesn't answer.
	silentKinds sets.Set[schema.GroupKind]
}

// New returns a Waiter without subjects.
func New(c Config) *Waiter {
	return &Waiter{
		Config:          c,
		pods:            newPodWatch(c.Plan),
		classes:         classes{},
		withFailingPods: map[*subject]bool{},
		withRefusals:    map[*subject]bool{},
		silentKinds:     sets.New[schema.GroupKind](),
	}
}

// Step handles one input.
func (w *Waiter) Step(in Input, now time.Time) Result {
	t := &step{Waiter: w, now: now}
	in.handle(t)
	return t.Result
}

// Describe returns the masked reason why a subject waits or is unstable, and its last known state. The reason is
// empty for other subjects.
func (w *Waiter) Describe(id ID) (reason string, live *unstructured.Unstructured) {
	s := w.find(id)
	switch {
	case s == nil:
		return "", nil
	case s.isOpen():
		return s.describe().whole, s.latest
	case s.watch != nil && s.watch.instability.exists():
		return s.scrub(s.watch.instability.describe()), s.latest
	}
	return "", s.latest
}

// find returns nil for an object without a Begin.
func (w *Waiter) find(id ID) *subject {
	if int(id) >= len(w.subjects) {
		return nil
	}
	return w.subjects[id]
}

// findIn returns nil unless a subject has this state.
func (w *Waiter) findIn(wanted state, id ID) *subject {
	s := w.find(id)
	if s == nil || s.state != wanted {
		return nil
	}
	return s
}

func (w *Waiter) list(states ...state) []*subject {
	return slice.Filter(w.subjects, func(s *subject) bool { return s != nil && slices.Contains(states, s.state) })
}

// step is one call of Waiter.Step. Its methods are the transitions of subjects.
type step struct {
	*Waiter
	now time.Time
	Result
}

func (t *step) add(given Subject) *subject {
	for len(t.subjects) <= int(given.ID) {
		t.subjects = append(t.subjects, nil)
	}
	s := newSubject(given, &t.Config, t.classes, t.now)
	t.subjects[given.ID] = s
	return s
}

func (t *step) since(earlier time.Time) time.Duration { return t.now.Sub(earlier) }

func (t *step) request(r Request) { t.Requests = append(t.Requests, r) }

// after asks for an alarm. ring has to check whether it still matters.
func (t *step) after(d time.Duration, ring func(*step)) {
	t.request(Alarm{At: t.now.Add(d), ring: ring})
}

// whileWaiting is after for an alarm that only matters to a waiting subject.
func (t *step) whileWaiting(s *subject, d time.Duration, ring func(*step)) {
	t.after(d, func(t *step) {
		if s.state == waiting {
			ring(t)
		}
	})
}

func (t *step) report(s *subject, r Report) {
	r.ID = s.ID
	r.IsStuck = s.isStuck
	r.HasFault = s.hasFault()
	t.Reports = append(t.Reports, r)
}

func (t *step) note(s *subject, text string) { t.report(s, Report{Type: Note, Reason: s.scrub(text)}) }
