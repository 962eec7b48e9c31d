package lifecycle

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// play handles events, and returns the actions of the last one.
func play(m *Machine, events ...Event) string {
	var actions []string
	for _, e := range events {
		steps, _ := m.Handle(Occurrence{Event: e})
		actions = nil
		for _, s := range steps {
			actions = append(actions, string(s.Action))
		}
	}
	return strings.Join(actions, " ")
}

func applying() *Machine {
	m := &Machine{}
	play(m, NewVersion, RequirementsMet, ApplyStarted)
	return m
}

func TestEventsDuringAnApply(t *testing.T) {
	for name, c := range map[string]struct {
		events  []Event
		actions string
		state   State
	}{
		"new values wait":                       {[]Event{NewValues}, "", Applying},
		"waiting values start one run":          {[]Event{NewValues, NewValues, NewPlatform, RunSucceeded}, "Complete Run", Preparing},
		"new settings cancel":                   {[]Event{NewSpec}, "Run", Preparing},
		"a deletion cancels":                    {[]Event{NewValues, Deleted}, "Remove", Removing},
		"a suspension waits":                    {[]Event{RequirementsUnmet, ApplyFailed}, "Restore Suspend", Suspended},
		"a suspension survives new settings":    {[]Event{RequirementsUnmet, NewSpec}, "Run Suspend", Suspended},
		"a module that returns costs nothing":   {[]Event{RequirementsUnmet, RequirementsMet, RunSucceeded}, "Complete Run", Preparing},
		"an unknown fact ends a suspension":     {[]Event{RequirementsUnmet, VersionWaits, RunSucceeded}, "Complete", Settled},
		"a new version gets its own decision":   {[]Event{RequirementsUnmet, NewVersion}, "Load", Loading},
		"new credentials wait":                  {[]Event{NewSource, RunSucceeded}, "Complete Load", Loading},
		"values don't repeat a failed apply":    {[]Event{NewValues, ApplyFailed, NewValues}, "", Failed},
		"later values may fix a failed apply":   {[]Event{ApplyFailed, TimerExpired, NewValues}, "Run", Preparing},
		"values may fix a template at once":     {[]Event{NewValues, TaskFailed}, "Restore Run", Preparing},
		"a stuck upgrade restores":              {[]Event{ApplyFailed, ObjectsMissing}, "Restore", Failed},
		"a version that doesn't load restores":  {[]Event{NewVersion, TaskFailed, ObjectsMissing}, "Restore", Loading},
		"a suspended application doesn't":       {[]Event{RunSucceeded, RequirementsUnmet, ObjectsMissing}, "", Suspended},
		"a retry is protected like a first try": {[]Event{ApplyFailed, ApplyStarted, NewPlatform}, "", Applying},
	} {
		m := applying()
		assert.Equal(t, c.actions, play(m, c.events...), name)
		assert.Equal(t, c.state, m.State(), name)
	}
}

// model is an environment for a Machine. It only produces the events that its last actions allow.
type model struct {
	Machine
	t *testing.T
	// task is the work at the head of the queue: Load, Run, or None. isApplying is its phase.
	task       Action
	isApplying bool
	isMet      bool
	// inputs counts the changes that a run must read. read and applied are its earlier values.
	inputs, read, applied int
	isInstalled           bool
}

func (m *model) send(e Event) {
	steps, _ := m.Handle(Occurrence{Event: e})
	for _, s := range steps {
		switch s.Action {
		case Load, Run, Suspend:
			require.True(m.t, !m.isApplying || e == NewSpec || e == NewVersion, "%s cancels an apply", e)
			m.task, m.isApplying = s.Action, false
		}
		if s.Action == Suspend {
			require.False(m.t, m.isMet, "%s suspends although the requirements are met", e)
			m.task, m.isInstalled = None, false
		}
	}
}

// decide reports the requirements, as the scheduler does for a loaded package.
func (m *model) decide() {
	switch {
	case m.task == Load:
	case m.isMet:
		m.send(RequirementsMet)
	default:
		m.send(RequirementsUnmet)
	}
}

// work advances the queue by one step, and reports whether it had anything to do.
func (m *model) work(fails bool) bool {
	switch {
	case m.isApplying && fails:
		m.isApplying = false
		m.send(ApplyFailed)
	case m.isApplying:
		m.task, m.isApplying, m.applied, m.isInstalled = None, false, m.read, true
		m.send(RunSucceeded)
	case m.task != None && fails:
		m.send(TaskFailed)
	case m.task == Load:
		m.task = None
		m.decide()
	case m.task == Run:
		m.send(ApplyStarted)
		m.isApplying, m.read = true, m.inputs
	case m.Timeout(time.Second) > 0:
		m.send(TimerExpired)
	default:
		return false
	}
	return true
}

// TestRandomEventsSettle: after any sequence, the last change is applied or the application is
// suspended.
func TestRandomEventsSettle(t *testing.T) {
	changes := []Event{NewVersion, NewSpec, NewSource, NewPlatform, ObjectsMissing}
	changes = append(changes, slices.Repeat([]Event{NewValues}, 20)...)
	for seed := range uint64(300) {
		random, m := rand.New(rand.NewPCG(seed, 0)), &model{t: t, isMet: true}
		m.send(NewVersion)
		for range 100 {
			switch n := random.IntN(40); {
			case n == 0:
				m.isMet = !m.isMet
				m.decide()
			case n < 14:
				if e := changes[random.IntN(len(changes))]; e != ObjectsMissing || !m.isApplying { // the check pauses
					m.inputs++
					m.send(e)
				}
			default:
				m.work(n < 18)
			}
		}
		for steps := 0; m.work(false); steps++ {
			require.Less(t, steps, 20, "seed %d doesn't settle", seed)
		}
		require.Equal(t, m.isMet, m.isInstalled, "seed %d", seed)
		require.True(t, !m.isMet || m.applied == m.inputs, "seed %d loses a change", seed)
	}
}
