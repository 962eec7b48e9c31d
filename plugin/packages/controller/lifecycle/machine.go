package lifecycle

import (
	"slices"
	"time"
)

const (
	// maxValueRuns is how many runs in a row new values may start without a pause.
	maxValueRuns = 5
	// maxDoublings limits the growth of that pause.
	maxDoublings = 4
)

// Occurrence is an event with the reason that logs and dumps show for a run.
type Occurrence struct {
	Event  Event
	Reason string
}

// Step is an action to perform, with the reason of its event.
type Step struct {
	Action Action
	Reason string
}

// Machine follows the rules for one application. It does no IO and has no clock. The zero value is
// in the state Unloaded.
type Machine struct {
	state     State
	postponed []Occurrence
	// valueRuns counts the runs that new values have started since they last settled.
	valueRuns int
	// isRestless is set from the first pause until the values settle.
	isRestless bool
}

// State returns the current state.
func (m *Machine) State() State { return m.state }

// IsRestless reports whether hooks keep changing the values.
func (m *Machine) IsRestless() bool { return m.isRestless }

// Handle applies an event, and then the events that have waited for it. The caller must perform the
// steps in order. restartsTimer means that Timeout starts now.
func (m *Machine) Handle(o Occurrence) (steps []Step, restartsTimer bool) {
	table := rules()
	for todo := []Occurrence{o}; len(todo) > 0; {
		o = todo[0]
		todo = todo[1:]
		event := o.Event
		if event == NewValues && m.valueRuns >= maxValueRuns {
			event = RestlessValues
		}
		r, ok := table[m.state][event]
		if !ok {
			continue
		}
		m.trackSettling(event, r)
		switch r.do {
		case postpone:
			m.postponed = append(slices.DeleteFunc(m.postponed, func(old Occurrence) bool {
				return replaces(o.Event, old.Event)
			}), o)
			continue
		case Load: // the new bundle gets its own decision and its own run
			todo = nil
			m.postponed = nil
		}
		if r.do != None && r.do != calm {
			steps = append(steps, Step{r.do, o.Reason})
		}
		restartsTimer = restartsTimer || r.next != m.state
		m.state = r.next
		todo = append(todo, m.postponed...)
		m.postponed = nil
	}
	return steps, restartsTimer
}

// replaces reports whether an event makes a postponed one obsolete.
func replaces(event, old Event) bool {
	decisions := []Event{RequirementsMet, RequirementsUnmet, VersionWaits}
	return event == old || (slices.Contains(decisions, event) && slices.Contains(decisions, old))
}

// trackSettling tracks whether the values settle.
func (m *Machine) trackSettling(event Event, r rule) {
	switch {
	case r.next == Paused:
		m.valueRuns = m.valueRuns + 1
		m.isRestless = true
	case event == NewValues && r.do == Run:
		m.valueRuns++
	case event == NewSpec, slices.Contains([]Action{calm, Load, Suspend, Remove}, r.do):
		m.valueRuns = 0
		m.isRestless = false
	}
}

// Timeout returns the time after which the current state gets TimerExpired, or 0 for never. Values
// count as settled if they don't change for the time quiet.
func (m *Machine) Timeout(quiet time.Duration) time.Duration {
	switch {
	case m.state == Paused:
		return quiet << min(m.valueRuns-maxValueRuns-1, maxDoublings)
	case m.state == Failed, m.valueRuns > 0 && (m.state == Settled || m.state == Blocked):
		return quiet
	}
	return 0
}
