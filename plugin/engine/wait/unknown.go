package wait

import (
	"cmp"
	"errors"
	"fmt"
	"time"
)

const (
	// maxDenialTime gives the user time to log in again. After that, a wait until the timeout would hide the reason.
	maxDenialTime = 45 * time.Second
	// maxOutsideDenialTime is for a workload outside the plan, for which the user may simply lack the permission.
	maxOutsideDenialTime = 3 * time.Second
	// maxStateAge is longer than the time after which a silent watch starts again, and repeats its objects.
	maxStateAge = 15 * time.Second
)

// ErrUnknown is part of Report.Err if a wait has ended while its object couldn't be read.
var ErrUnknown = errors.New("the result is unknown")

var errNoAnswer = errors.New("the server doesn't answer")

// freshness says whether the last state of a subject is current.
type freshness struct {
	seenAt time.Time
	// err is nil unless the last read has failed. deniedSince is zero unless the server has refused one since seenAt.
	err         error
	deniedSince time.Time
	// askedAt is the start of the read before the time limit. It is zero unless that read lacks its answer.
	askedAt time.Time
}

// findError returns the reason why the state is unknown, or nil.
func (s freshness) findError(now time.Time) error {
	// After a jump of the clock, the last read has had no time to answer.
	isOverdue := !s.askedAt.IsZero() && now.Sub(s.askedAt) > lastReadLead/2
	if s.err == nil && isOverdue && now.Sub(s.seenAt) > maxStateAge {
		return errNoAnswer
	}
	return s.err
}

func (s *subject) describeFailedRead(err error) string {
	return "can't read the object while waiting: " + s.config.DescribeError(s.Planned, err)
}

func (t *step) noteRead(s *subject) {
	wasUnknown := s.freshness.err != nil
	s.freshness = freshness{seenAt: t.now}
	if wasUnknown {
		t.report(s, Report{Type: Waiting, Reason: s.describe().whole, Live: s.latest})
	}
}

func (t *step) noteFailedRead(s *subject, read Unreadable) {
	wasKnown := s.freshness.err == nil
	s.freshness.err = read.Err
	if wasKnown {
		t.report(s, Report{Type: Waiting, Reason: s.describe().whole, Live: s.latest})
	}
	if !read.IsDenied {
		return
	}
	s.freshness.deniedSince = cmp.Or(s.freshness.deniedSince, t.now)
	denied := t.since(s.freshness.deniedSince)
	if denied >= maxDenialTime || (s.IsOutside && denied >= maxOutsideDenialTime) {
		t.failUnseen(s, s.describe().whole, errors.Join(ErrUnknown, read.Err))
	}
}

// failAtLimit ends a wait whose time is up. If the object can't be read, reason is about an earlier state, so the
// result is unknown.
func (t *step) failAtLimit(s *subject, reason reasonText) {
	readErr := s.freshness.findError(t.now)
	if readErr == nil {
		t.failWithCause(s, reason)
		return
	}
	unknown := fmt.Sprintf("%v after %s: %s", ErrUnknown, t.since(s.begun).Round(time.Second), s.describeFailedRead(readErr))
	t.report(s, Report{Type: Failing})
	t.end(s, Report{Type: Failed, Reason: unknown, Err: errors.Join(ErrUnknown, readErr)})
}
