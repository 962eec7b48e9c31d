package lifecycle

import (
	"slices"
	"time"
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
}

// State returns the current state.
func (m *Machine) State() State { return m.state }

// Handle applies an event, and then the events that have waited for it. The caller must perform the
// steps in order. restartsTimer means that Timeout starts now.
func (m *Machine) Handle(o Occurrence) (steps []Step, restartsTimer bool) {
	table := rules()
	for todo := []Occurrence{o}; len(todo) > 0; {
		o = todo[0]
		todo = todo[1:]
		r, ok := table[m.state][o.Event]
		if !ok {
			continue
		}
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
		if r.do != None {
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

// Timeout returns the time after which the current state gets TimerExpired, or 0 for never. Hooks
// may react to a failed apply for the time quiet.
func (m *Machine) Timeout(quiet time.Duration) time.Duration {
	if m.state == Failed {
		return quiet
	}
	return 0
}
