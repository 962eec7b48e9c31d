package state

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
)

// Holder returns the lock of a manifest, and false if no run holds it. The holder may be dead.
func (s *Store) Holder(ctx context.Context, at Address) (Lock, bool, error) {
	if err := ValidateManifest(at.Name()); err != nil {
		return Lock{}, false, err
	}
	u, err := s.Client.Get(ctx, leases(), s.RecordNamespace.String(), LockName(at.Name()))
	if apierrors.IsNotFound(err) {
		return Lock{}, false, nil
	}
	if err != nil {
		return Lock{}, false, fmt.Errorf("reading the lock of manifest %q: %w", at, err)
	}
	lock := readLock(at, u)
	leader := s.readLeader(ctx, u)
	lock.hasUnreadableLeader = isFollower(u) && !leader.isKnown
	if leader.renewed.After(lock.Renewed) {
		lock.Renewed = leader.renewed
	}
	return lock, lock.Holder != "", nil
}

// IsRunning reports whether a run has renewed the lock of a manifest recently. It compares the clocks
// of two machines, so it is for messages only. It is false if the lock can't be read.
func (s *Store) IsRunning(ctx context.Context, at Address) bool {
	lock, held, _ := s.Holder(ctx, at)
	maxAge := lockTTL
	if lock.hasUnreadableLeader {
		maxAge += renewFollowerEvery
	}
	return held && s.clock().Since(lock.Renewed) < maxAge
}

// Unlock removes the lock of a manifest from its holder. Call Holder first to show the holder to
// the user. If there is no lock, nothing happens. Unless force is set, Unlock first watches the
// lock for longer than the time between two renewals. If the holder renews it, the error is a
// *LockedError. With force, a holder that is alive notices the loss at its next renewal, and until
// then it may still write.
func (s *Store) Unlock(ctx context.Context, at Address, force bool) error {
	if err := ValidateManifest(at.Name()); err != nil {
		return err
	}
	u, err := s.Client.Get(ctx, leases(), s.RecordNamespace.String(), LockName(at.Name()))
	if err == nil && !force {
		u, err = s.watchDead(ctx, at, u)
	}
	if err == nil && u != nil {
		// Without the UID this could remove the lock of a run that started in the meantime.
		o := cluster.DeleteOptions{UID: u.GetUID()}
		if !force {
			o.ResourceVersion = u.GetResourceVersion()
		}
		err = s.Client.Delete(ctx, leases(), s.RecordNamespace.String(), LockName(at.Name()), o)
	}
	switch {
	case err == nil, apierrors.IsNotFound(err):
		return nil
	case apierrors.IsConflict(err): // it was renewed a moment ago
		return &LockedError{Lock: readLock(at, u)}
	}
	return fmt.Errorf("unlocking manifest %q: %w", at, err)
}

// watchDead watches a Lease until its holder should have renewed it. It returns the last state of
// the Lease, nil if it was deleted, or a *LockedError if the holder is alive.
func (s *Store) watchDead(
	ctx context.Context, at Address, u *unstructured.Unstructured,
) (*unstructured.Unstructured, error) {
	watched := watchedLease{}
	first := leaseHolder(u)
	for first != "" {
		s.observe(ctx, &watched, u)
		if watched.alive || leaseHolder(u) != first {
			return nil, &LockedError{Lock: readLock(at, u)}
		}
		if watched.unchangedFor(s.clock().Now()) > watched.maxSilence(u) {
			return u, s.outlastRenewal(ctx, u)
		}
		if err := sleep(ctx, s.clock(), watched.pause()); err != nil {
			return nil, err
		}
		next, err := s.Client.Get(ctx, leases(), s.RecordNamespace.String(), LockName(at.Name()))
		if apierrors.IsNotFound(err) {
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		u = next
	}
	return u, nil
}

// outlastRenewal waits for a renewal that a slow webhook still delays. It sends a dry run of the
// same write, which takes as long. Only the delay counts: the user may lack the right to update.
func (s *Store) outlastRenewal(ctx context.Context, u *unstructured.Unstructured) error {
	_, err := s.Client.Update(ctx, leases(), u.Object, cluster.WriteOptions{Manager: fieldManager, DryRun: true})
	if apierrors.IsForbidden(err) {
		return nil
	}
	return err
}
