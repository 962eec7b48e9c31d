package wait

import (
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// lookInterval is the time between two looks of a confirmation. A younger look is still current.
const lookInterval = time.Second

// confirmation looks again at everything that the run has set in motion, until one look finds all subjects settled.
// instability.go has its questions about one subject.
type confirmation struct {
	// subjects have been watched at some time.
	subjects []*subject
	isActive bool
	// started is the start of the time limits.
	started time.Time
	// lastRecovery is the last time at which something got healthy. A failing container may have waited for it.
	lastRecovery time.Time
	// due are the subjects of the look in flight. isComplete says that no other subject needs a look.
	due        []*subject
	isComplete bool
	// pause identifies the present pause between two looks. It is nil otherwise.
	pause *time.Time
	// announced is the subject that shows the watch of containers without a probe. It may be nil.
	announced *subject
	// hasWarned is set after the warning about failed looks.
	hasWarned bool
}

// add watches a subject. Each call follows the start or the end of a wait.
func (c *confirmation) add(s *subject, now time.Time) {
	if s.watch == nil {
		s.watch = &watch{}
		c.subjects = append(c.subjects, s)
	}
	c.lastRecovery = now
	s.state = watched
	s.watch.readyAt = now
	s.watch.lookedAt = time.Time{}
}

func (c *confirmation) start(t *step) {
	c.isActive = true
	c.started = t.now
	c.lastRecovery = t.now
	due := slice.Filter(c.listRemaining(), func(s *subject) bool { return s.needsLook(t.now) })
	if len(due) == 0 {
		c.finish(t)
		return
	}
	c.lookAt(t, due, true)
}

func (c *confirmation) finish(t *step) {
	c.isActive = false
	t.Reports = append(t.Reports, Report{Type: Confirmed})
}

// listRemaining returns the subjects that may still fail the run.
func (c *confirmation) listRemaining() []*subject {
	return slice.Filter(c.subjects, func(s *subject) bool { return s.state != ended })
}

// isUnsettled reports whether a subject of the confirmation waits again, or is unstable.
func isUnsettled(s *subject) bool { return s.isOpen() || s.watch.instability.exists() }

func (c *confirmation) hasUnsettled() bool { return slices.ContainsFunc(c.subjects, isUnsettled) }

// lookAt leaves out the subjects that wait again, since their watch observes them.
func (c *confirmation) lookAt(t *step, subjects []*subject, isComplete bool) {
	c.due = slice.Reject(subjects, (*subject).isOpen)
	c.isComplete = isComplete && len(c.due) == len(subjects)
	var queries []PodQuery
	for _, s := range c.due {
		query := s.newPodQuery()
		s.watch.isEarly = s.isReady && s.judge.hasNewSpec && t.since(s.watch.readyAt) < minReadyTime
		query.IsSkipped = query.IsSkipped || s.watch.isEarly || s.isOnlyWatchedForRestart() // another look follows if they matter
		queries = append(queries, query)
	}
	t.request(ReadSnapshots{Queries: queries})
}

func (c *confirmation) handle(t *step, snapshots Snapshots) {
	if !c.isActive {
		return
	}
	for i, s := range c.due {
		if s.state == watched {
			c.examine(t, s, snapshots[i])
		}
	}
	c.decide(t)
	switch {
	case c.hasUnsettled():
		c.pause = new(t.now)
		c.endPauseAfter(t, lookInterval)
	case c.isComplete:
		c.finish(t)
	default:
		c.lookAgain(t)
	}
}

// decide ends the watch of subjects whose time is over. A hopeless subject only fails when no other one can
// recover any more, since it may depend on that one.
func (c *confirmation) decide(t *step) {
	unsettled := slice.Filter(c.listRemaining(), isUnsettled)
	mayRecover := slices.ContainsFunc(unsettled, func(s *subject) bool { return !s.watch.instability.isHopeless(c.lastRecovery) })
	isOtherWaiting := slices.ContainsFunc(unsettled, (*subject).isOpen)
	hasRunFailed := t.hasFailure || t.ReadActivity().HasFailed
	for _, s := range slice.Reject(unsettled, (*subject).isOpen) {
		isTooLate := s.watch.instability.lacksAnswer && !isOtherWaiting && t.since(c.lastRecovery) >= maxLateAnswer
		if !mayRecover || hasRunFailed || isTooLate || c.findTimeLeft(s, t.now) <= 0 {
			endWatch(t, s)
		}
	}
}

func (c *confirmation) findTimeLeft(s *subject, now time.Time) time.Duration {
	return s.findTimeout() - now.Sub(c.started)
}

// shortenPause follows the end of any wait. The last unsettled subject may have passed.
func (c *confirmation) shortenPause(t *step) {
	if c.isActive && c.pause != nil && !c.hasUnsettled() {
		c.endPauseAfter(t, 0)
	}
}

func (c *confirmation) endPauseAfter(t *step, d time.Duration) {
	pause := c.pause
	t.after(d, func(t *step) {
		if c.isActive && c.pause == pause {
			c.pause = nil
			c.lookAgain(t)
		}
	})
}

// lookAgain only reads the unsettled subjects while there are some. A last look then covers all of them.
func (c *confirmation) lookAgain(t *step) {
	remaining := c.listRemaining()
	due := remaining
	if c.hasUnsettled() {
		due = slice.Filter(remaining, isUnsettled)
	}
	c.lookAt(t, due, len(due) == len(remaining))
}

func (c *confirmation) listUnstable() []*subject {
	return slice.Filter(c.listRemaining(), func(s *subject) bool { return s.watch.instability.exists() })
}

// expire decides with the results of the last look.
func (c *confirmation) expire(t *step) {
	c.isActive = false
	for _, s := range c.listUnstable() {
		endWatch(t, s)
	}
}

// stop lets the unstable subjects wait again, so that the next run continues their wait.
func (c *confirmation) stop(t *step) {
	c.isActive = false
	for _, s := range c.listUnstable() {
		s.reason = plainReason(s.watch.instability.reason)
		t.reopen(s)
	}
}
