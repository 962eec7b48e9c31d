package apply

import (
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
)

// lookInterval is the time between two looks of a confirmation. A younger look is still current.
const lookInterval = time.Second

// confirmation looks again at everything that the run has set in motion. It does so before the first deletion and
// before the end of the run, until one look finds all subjects settled. confirm_subject.go has its questions.
type confirmation struct {
	run      *run
	subjects []*subject
	isActive bool
	// nextLook ends the pause after a look. Only its first call has an effect.
	nextLook func()
	// started is the start of the time limits.
	started time.Time
	// lastRecovery is the last time at which something got healthy. A failing container may have waited for it.
	lastRecovery time.Time
	// held has the deletions that wait for the result.
	held []*node
	// failed is a subject that has failed.
	failed                             *node
	hasPreceded, hasWarned, hasExpired bool
}

// add makes an object a subject. Each call follows the start or the end of a wait.
func (c *confirmation) add(n *node) {
	if n.subject == nil {
		n.subject = &subject{node: n, containers: map[podContainer]*containerWatch{}}
		c.subjects = append(c.subjects, n.subject)
	}
	c.lastRecovery = c.run.clock.Now()
	n.subject.readyAt = c.run.clock.Now()
	n.subject.lookedAt = time.Time{}
	n.subject.isDecided = false
}

// precede starts a deletion after the confirmation.
func (c *confirmation) precede(deletion *node) {
	c.held = append(c.held, deletion)
	switch {
	case !c.hasPreceded:
		c.hasPreceded = true
		c.start()
	case !c.isActive:
		c.finish()
	}
}

func (c *confirmation) start() {
	r := c.run
	if r.stopping.Load() || c.hasExpired {
		return
	}
	c.isActive = true
	c.started = r.clock.Now()
	c.lastRecovery = c.started
	due := slice.Filter(c.listRemaining(), r.needsLook)
	if len(due) == 0 {
		c.finish()
		return
	}
	c.lookAt(due, true)
}

// listRemaining returns the subjects that may still fail the run.
func (c *confirmation) listRemaining() []*subject {
	return slice.Filter(c.subjects, func(s *subject) bool { return s.isAwaited() || !s.isDecided })
}

// lookAt reads subjects outside the loop. isComplete says that no other subject needs a look.
func (c *confirmation) lookAt(subjects []*subject, isComplete bool) {
	r := c.run
	due := slice.Reject(subjects, (*subject).isAwaited)
	read := r.prepareLooks(due)
	go func() {
		looks := read()
		r.post(func() {
			for i, s := range due {
				if c.isActive && !s.isAwaited() {
					c.examine(s, looks[i])
				}
			}
			if c.isActive {
				c.decide()
				c.proceed(isComplete && len(due) == len(subjects))
			}
		})
	}()
}

// decide ends the watch of subjects whose time is over. A hopeless subject only fails when no other one can
// recover any more, since it may depend on that one.
func (c *confirmation) decide() {
	r := c.run
	open := slice.Filter(c.listRemaining(), (*subject).isOpen)
	mayRecover := slices.ContainsFunc(open, func(s *subject) bool { return !s.doubt.isHopeless(c.lastRecovery) })
	hasRunFailed := len(r.failedGates) > 0 || slices.ContainsFunc(r.nodes, (*node).hasFailed)
	for _, s := range slice.Reject(open, (*subject).isAwaited) {
		if !mayRecover || hasRunFailed || c.findTimeLeft(s) <= 0 {
			c.endWatch(s)
		}
	}
}

func (c *confirmation) findTimeLeft(s *subject) time.Duration {
	return c.run.waitTimeout(s.node) - c.run.clock.Since(c.started)
}

// proceed follows a look.
func (c *confirmation) proceed(wasComplete bool) {
	switch {
	case c.hasOpen():
		c.nextLook = sync.OnceFunc(c.lookAgain)
		c.run.schedule(lookInterval, c.nextLook)
	case wasComplete:
		c.finish()
	default:
		c.lookAgain()
	}
}

func (c *confirmation) hasOpen() bool { return slices.ContainsFunc(c.subjects, (*subject).isOpen) }

// lookAgain only reads the open subjects while there are some. A last look then covers all of them.
func (c *confirmation) lookAgain() {
	if !c.isActive {
		return
	}
	remaining := c.listRemaining()
	due := remaining
	if c.hasOpen() {
		due = slice.Filter(remaining, (*subject).isOpen)
	}
	c.lookAt(due, len(due) == len(remaining))
}

// finish starts or skips the deletions.
func (c *confirmation) finish() {
	r := c.run
	c.isActive = false
	held := c.held
	c.held = nil
	for _, deletion := range held {
		switch {
		case deletion.phase == phaseSettled:
		case c.failed != nil:
			r.setOutcome(deletion, OutcomeSkipped, explanation{reason: "it depends on " + c.failed.name() + ", which failed"})
		default:
			r.startDeletion(deletion, r.lastGuards())
		}
	}
}

// handleOutcome follows the outcome of any object.
func (c *confirmation) handleOutcome(n *node) {
	switch {
	case c.run.isSetInMotion(n):
		c.add(n)
	case n.subject != nil:
		n.subject.isDecided = true
		if n.hasFailed() {
			c.failed = n
		}
	}
	if c.isActive && c.nextLook != nil && !c.hasOpen() {
		c.run.schedule(0, c.nextLook)
	}
}

// expire decides with the results of the last look.
func (c *confirmation) expire() {
	c.hasExpired = true
	c.isActive = false
	for _, s := range c.listRemaining() {
		if s.doubt.exists() {
			c.endWatch(s)
		}
	}
}

// stop hands the subjects in doubt back to a run that is ending. The next run continues their wait.
func (c *confirmation) stop() {
	c.isActive = false
	for _, s := range c.listRemaining() {
		if s.doubt.exists() {
			s.node.waitReason = s.doubt.reason
			c.run.reopen(s.node)
		}
	}
}

// endWatch fails a subject that is broken. Any other doubt ends with a note.
func (c *confirmation) endWatch(s *subject) {
	r := c.run
	n := s.node
	last := s.doubt
	s.isDecided = true
	if last.fault != "" {
		r.reopen(n)
		n.latest = s.live
		n.podReason = last.cause
		reason := strings.TrimSuffix(last.fault+"; "+last.cause, "; ")
		r.failWithCause(n, explanation{reason: r.scrub(n.planned, reason)})
		return
	}
	if last.isShown() {
		r.warn(n, "not checked: "+last.reason)
	}
	c.setDoubt(s, doubt{})
}

// setDoubt reports the result of a look, if it is new.
func (c *confirmation) setDoubt(s *subject, next doubt) {
	r := c.run
	last := s.doubt
	s.doubt = next
	switch {
	case next.isShown() && next.describe() != last.describe():
		e := r.newEvent(s.node, EventWaiting, explanation{reason: r.scrub(s.node.planned, next.describe())})
		e.Ready = false
		r.send(e)
	case last.isShown() && !next.isShown():
		r.sendOutcome(s.node)
	}
}

// reopen withdraws the success of a subject. The caller fails it, or waits for it.
func (r *run) reopen(n *node) {
	n.subject.doubt = doubt{}
	n.phase = phaseWaiting
	n.ready = false
	n.isUnconfirmed = false
	n.isStuck = false
	n.podReason = ""
	n.failing = failingCondition{}
	r.open++
	r.recordAwaited(n, true)
}
