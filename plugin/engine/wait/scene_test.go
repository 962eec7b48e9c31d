package wait

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// scene is the wait for one object, with everything that happens meanwhile.
type scene struct {
	// before is the object that the run updates. Without it and isUnchanged, the run creates the object.
	before      string
	isUnchanged bool
	// answer is the object at the Begin.
	answer   string
	policy   Policy
	change   func(*Policy, *plan.Object)
	needed   Progress
	activity Activity
	isSilent bool
	events   []event
	// wanted is the log of the harness. reason is a part of the reasons in it.
	wanted, reason string
}

// event changes the cluster, or sends a command, at a time since the start.
type event struct {
	at         time.Duration
	live, pods string
	input      Input
	failedLook Snapshot
}

func checkScenes(t *testing.T, scenes map[string]scene) {
	t.Helper()
	for name, s := range scenes {
		t.Run(name, func(t *testing.T) {
			h := s.play(t)
			assert.Equal(t, s.wanted, strings.Join(h.log, ", "))
			assert.Contains(t, strings.Join(h.reasons, "\n"), s.reason)
		})
	}
}

func (s scene) newSubject(t *testing.T) Subject {
	t.Helper()
	live := parse(t, s.answer)
	planned := &plan.Object{Op: plan.OpCreate, Ref: object.RefOf(live.Object), Desired: object.Object{Body: live.Object}}
	planned.Mapping.Subresources = sets.New("status")
	switch {
	case s.isUnchanged:
		planned.Op = plan.OpNone
		planned.Live = live.Object
	case s.before != "":
		planned.Op = plan.OpUpdate
		planned.Live = parse(t, s.before).Object
	}
	return Subject{Planned: planned, Live: live, UID: "web", IsWritten: planned.Op.Writes(), NeededUntil: s.needed}
}

func (s scene) play(t *testing.T) *harness {
	t.Helper()
	subject := s.newSubject(t)
	s.policy.Timeout = 5 * time.Minute
	s.policy.AwaitsOperators = true
	if s.change != nil {
		s.change(&s.policy, subject.Planned)
	}
	h := newHarness(t, s.policy, subject.Planned)
	h.activity = s.activity
	h.isSilent = s.isSilent
	h.send(Begin{subject})
	for _, e := range s.events {
		h.runUntil(e.at)
		h.pods = cmp.Or(e.pods, h.pods)
		h.failedLook = e.failedLook
		if e.live != "" {
			h.live = e.live
			h.send(Seen{Live: parse(t, e.live)})
		}
		if e.input != nil {
			h.send(e.input)
		}
	}
	h.runUntil(time.Hour)
	return h
}
