package state

import (
	"context"
	"encoding/hex"
	"fmt"
	"io"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
)

// holderWait is called after each read of a Lease that another run holds. An error ends the wait.
type holderWait func(ctx context.Context, l *lease, u *unstructured.Unstructured, watched *watchedLease, isLate bool) error

// acquire takes the Lease of a manifest, and renews it until its release.
func (s *Store) acquire(ctx context.Context, l *lease, wait holderWait) (err error) {
	for !l.isHeld {
		l.isHeld, err = s.createOrTakeOver(ctx, l, wait)
		if err != nil {
			return err
		}
	}
	l.keep(ctx)
	if l.leader != nil {
		l.leader.addFollower(l)
	}
	return nil
}

func (s *Store) createOrTakeOver(ctx context.Context, l *lease, wait holderWait) (taken bool, err error) {
	sentAt := s.clock().Now()
	u, createdNamespace, err := s.RecordNamespace.create(ctx, l.client, leases(), l.body(nil, sentAt))
	if apierrors.IsAlreadyExists(err) {
		return s.takeOver(ctx, l, sentAt, wait)
	}
	if err != nil {
		return false, fmt.Errorf("locking manifest %q: %w", l.manifest, err)
	}
	l.accept(u, sentAt)
	l.hasCreatedNamespace = createdNamespace
	return true, nil
}

// takeOver polls an existing Lease until the run holds it, it is deleted, or its holder is known to
// be alive. If the Lease was deleted, takeOver returns false without an error, and the caller
// recreates the Lease. sentAt is when the caller tried to create it.
func (s *Store) takeOver(ctx context.Context, l *lease, sentAt time.Time, wait holderWait) (taken bool, err error) {
	if l.watched == nil {
		l.watched = s.leaseLookahead.watchedLease(l.manifest)
	}
	watched := l.watched
	for {
		u, err := s.Client.Get(ctx, leases(), s.RecordNamespace.String(), LockName(l.manifest))
		if apierrors.IsNotFound(err) {
			return false, nil
		}
		if err != nil {
			return false, fmt.Errorf("locking manifest %q: %w", l.manifest, err)
		}
		if l.isOwn(u) && leaseHolder(u) != "" && watched.asked == nil { // the response to this run's own create was lost
			l.accept(u, sentAt)
			return true, nil
		}
		s.observe(ctx, watched, u)
		found := watched.judge(u, s.clock().Now(), s.Wait)
		if found == leaseFree || l.isOwn(u) { // its holder may have handed it over
			taken, err := s.update(ctx, l, u)
			if err != nil {
				return taken, err
			}
			if taken {
				return taken, nil
			}
			continue // another run was faster
		}
		if err := wait(ctx, l, u, watched, found == leaseHeld); err != nil {
			return false, err
		}
	}
}

// awaitHolder pauses before the next read of a held Lease. isLate says that Store.Wait has ended, and that the holder
// is alive. That is an error, unless the holder was asked to stop and may still do so.
func (s *Store) awaitHolder(
	ctx context.Context, l *lease, u *unstructured.Unstructured, watched *watchedLease, isLate bool,
) error {
	held := s.describeLock(ctx, l.address, u)
	if l.isForFirstRecord && held.isOfNeighbour() {
		// After an error, the run waits for the lock as usual.
		if _, err := s.Client.Get(ctx, configMaps(), s.RecordNamespace.String(), StateName(l.manifest)); err == nil {
			return &NameTakenError{Manifest: l.address.Manifest}
		}
	}
	hasOtherHolder := watched.asked != nil && watched.asked.holder != watched.session
	if !watched.reported || hasOtherHolder { // consent only covers the run that was reported
		watched.reported = true
		watched.asked = nil
		s.reportWait(ctx, held)
		if !held.isOfNeighbour() && s.MayInterrupt != nil && s.MayInterrupt() {
			watched.asked = &interruption{holder: watched.session}
		}
	}
	locked := &LockedError{Lock: held}
	asked := watched.asked
	if asked != nil {
		isPending, err := s.interrupt(ctx, l, u, watched, asked)
		if err != nil {
			return err
		}
		isLate = isLate && !isPending
		locked.WasAsked = true
		locked.Refusal = asked.refusal
	}
	if isLate {
		return locked
	}
	if err := sleep(ctx, s.clock(), watched.pause()); err != nil {
		return fmt.Errorf("waiting for the lock of manifest %q: %w", held.Manifest, err)
	}
	return nil
}

// reportWait reports the wait for a Lease, and reads the Leases that the run needs later.
func (s *Store) reportWait(ctx context.Context, held Lock) {
	if s.OnWait != nil {
		s.OnWait(held)
	}
	s.readAhead(ctx, held.Name())
}

// update takes over a free or expired Lease. It returns false if another run was faster.
func (s *Store) update(ctx context.Context, l *lease, u *unstructured.Unstructured) (bool, error) {
	sentAt := s.clock().Now()
	u, err := l.client.Update(ctx, leases(), l.body(u, sentAt), cluster.WriteOptions{Manager: fieldManager})
	switch {
	case apierrors.IsConflict(err), apierrors.IsNotFound(err):
		return false, nil
	case err != nil:
		return false, fmt.Errorf("locking manifest %q: %w", l.manifest, err)
	}
	l.accept(u, sentAt)
	return true, nil
}

// newLease prepares a Lease with a random session name.
func (s *Store) newLease(client Client, at Address, operation string) (*lease, error) {
	if err := ValidateManifest(at.Name()); err != nil {
		return nil, err
	}
	at.RecordNamespace = s.RecordNamespace
	name := make([]byte, 16)
	if _, err := io.ReadFull(s.rand(), name); err != nil {
		return nil, fmt.Errorf("locking manifest %q: %w", at, err)
	}
	return &lease{
		client:   client,
		clock:    s.clock(),
		manifest: at.Name(),
		address:  at,
		holder:   s.Identity.holder(operation, at.Qualifier),
		session:  hex.EncodeToString(name),
		renewing: make(chan struct{}, 1),
	}, nil
}

// watchedLease is what a waiting run has seen of another run's Lease. It relies on changes and on
// the local clock only, since the other clock may be wrong by hours.
type watchedLease struct {
	// since is the start of the wait, changed the time of the last observed change.
	since, changed           time.Time
	resourceVersion, renewed string
	// session identifies the holder. A new holder starts the observation again.
	session string
	// alive says that the current holder has renewed the Lease since the first read.
	alive    bool
	reported bool // the wait was reported to the user
	reads    int
	leader   leaderState
	// asked is nil unless the run wants the holder to stop.
	asked *interruption
}

// pause is the time until the next read. It is short at first, since many runs end soon.
func (w *watchedLease) pause() time.Duration {
	w.reads++
	return min(pollEvery, firstPoll<<min(w.reads-1, 10))
}

// leaseState classifies the Lease of another run.
type leaseState int

const (
	leaseUnclear leaseState = iota // its holder may be dead, or there is time left to wait
	leaseFree                      // it has no holder, or a dead one
	leaseHeld                      // its holder is alive, and the waiting time is over
)

// judge classifies a Lease after observe. wait is how long the run waits for
// a holder that is alive.
func (w *watchedLease) judge(u *unstructured.Unstructured, now time.Time, wait time.Duration) leaseState {
	if w.since.IsZero() {
		w.since = now
	}
	switch {
	case leaseHolder(u) == "", w.unchangedFor(now) >= w.ttl(u):
		return leaseFree
	case w.alive && now.Sub(w.since) >= wait:
		return leaseHeld
	default:
		return leaseUnclear
	}
}

// observe notes the state of another run's Lease, and of its leader.
func (s *Store) observe(ctx context.Context, w *watchedLease, u *unstructured.Unstructured) {
	leader := s.readLeader(ctx, u)
	now := s.clock().Now()
	w.note(u, now)
	w.noteLeader(leader, now)
}

// note compares the Lease with its last known state.
func (w *watchedLease) note(u *unstructured.Unstructured, now time.Time) {
	renewed, _, _ := unstructured.NestedString(u.Object, "spec", "renewTime")
	session := strings.Join([]string{string(u.GetUID()), u.GetAnnotations()[AnnotationSession], leaseHolder(u)}, " ")
	switch {
	case session != w.session:
		w.session = session
		w.leader = leaderState{}
		w.alive = false
		w.changed = now
	case u.GetResourceVersion() != w.resourceVersion || renewed != w.renewed:
		w.alive = true
		w.changed = now
	}
	w.resourceVersion = u.GetResourceVersion()
	w.renewed = renewed
}

func (w *watchedLease) unchangedFor(now time.Time) time.Duration { return now.Sub(w.changed) }

// leaseTTL is this run's TTL, or the holder's TTL if it is longer.
func leaseTTL(u *unstructured.Unstructured) time.Duration {
	seconds, _, _ := unstructured.NestedInt64(u.Object, "spec", "leaseDurationSeconds")
	const maxSeconds = int64(10 * time.Minute / time.Second)
	return max(lockTTL, time.Duration(min(seconds, maxSeconds))*time.Second)
}

// sleep waits for a time, or until ctx ends.
func sleep(ctx context.Context, c clock.Clock, d time.Duration) error {
	t := c.NewTimer(d)
	defer t.Stop()
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-t.C():
		return nil
	}
}
