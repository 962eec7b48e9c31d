package state

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

const (
	// lockTTL is the time without a renewal, by the local clock, after which the holder of a Lease
	// counts as dead.
	lockTTL = 30 * time.Second
	// renewEvery is the time between two renewals.
	renewEvery = lockTTL / 3
	// retryEvery is the pause after a failed renewal.
	retryEvery = lockTTL / 15
	// slowestWrite limits a renewal. The server waits up to 30 seconds for a webhook.
	slowestWrite = 40 * time.Second
	// maxDenials is the number of renewals with refused credentials that end a run. A single refusal
	// may be caused by a rotation of the credentials.
	maxDenials = 2
	// firstPoll is the first pause between two reads of a held Lease. It doubles up to pollEvery.
	pollEvery = lockTTL / 15
	firstPoll = lockTTL / 120
)

// Lock describes a held Lease. Its times come from the holder's clock, so they are for messages
// only.
type Lock struct {
	Address
	// Holder names user, host, process and operation.
	Holder   string
	Acquired time.Time
	Renewed  time.Time
	// HolderQualifier names the record that the holder writes. Records in the same objects share one Lease.
	HolderQualifier string
	// Store.DescribeLock sets these. Neighbour names the holder's record if it is another one.
	Neighbour     string
	UnlockCommand string
	// hasUnreadableLeader is set if Renewed only shows the rare renewals of a follower.
	hasUnreadableLeader bool
}

// isOfNeighbour reports whether the holder writes another installation or environment.
func (l Lock) isOfNeighbour() bool { return l.HolderQualifier != l.Qualifier }

// String names the holder and the time.
func (l Lock) String() string {
	text := fmt.Sprintf("manifest %q is locked by %s", l.Address, l.Holder)
	if l.Neighbour != "" {
		text = fmt.Sprintf("manifest %q shares its lock with %s, which is locked by %s", l.Address, l.Neighbour, l.Holder)
	}
	if !l.Acquired.IsZero() {
		text += " since " + l.Acquired.UTC().Format(time.RFC3339)
	}
	return text
}

// NameTakenError is returned by BeginRun if another environment has stored its record under the name that a new record
// has chosen. A new search gives that record a name and a lock of its own.
type NameTakenError struct{ Manifest string }

// Error names the manifest.
func (e *NameTakenError) Error() string {
	return fmt.Sprintf("another environment has just created the first record of manifest %q: run the command again", e.Manifest)
}

// LockedError is returned by Begin if another run holds the lock.
type LockedError struct {
	Lock Lock
	// WasAsked is set if the holder was asked to stop. Refusal is its answer, or "" if it gave none.
	WasAsked bool
	Refusal  string
}

// Error names the holder and what to do.
func (e *LockedError) Error() string {
	text := fmt.Sprint("another run is in progress: ", e.Lock)
	unlock := e.Lock.UnlockCommand
	switch {
	case unlock == "":
		return text
	case e.Lock.Neighbour != "":
		return text + "\nthis command doesn't stop a run of another installation: wait for it with --lock-timeout"
	case e.Refusal != "":
		return fmt.Sprintf("%s\nthat run can't be stopped now, because %s. To keep trying, add --lock-timeout 10m",
			text, e.Refusal)
	case e.WasAsked:
		return fmt.Sprintf("%s\nthat run doesn't answer. End its process or its CI job. If you can't, use: %s --force",
			text, unlock)
	}
	return fmt.Sprintf("%s\nwait for that run with --lock-timeout. If it only waits for a broken release, stop it with rollback --interrupt. "+
		"If it is no longer running, use: %s", text, unlock)
}

// LostError is returned if a Session may have lost its lock.
type LostError struct {
	Manifest string
	// By is the new holder; empty if the Lease couldn't be renewed.
	By string
	// Since is the time since the last renewal, by the local clock.
	Since time.Duration
	// Err is the error of the last renewal; nil if none failed.
	Err error
}

// Error explains how the lock was lost.
func (e *LostError) Error() string {
	if e.By != "" {
		return fmt.Sprintf("the lock of manifest %q was taken over by %s, so this run stops writing", e.Manifest, e.By)
	}
	text := fmt.Sprintf("the lock of manifest %q was not renewed for %s, so this run stops writing",
		e.Manifest, e.Since.Round(time.Second))
	if e.Err != nil {
		text += ": " + e.Err.Error()
	}
	return text
}

// Unwrap returns the error of the last renewal.
func (e *LostError) Unwrap() error { return e.Err }

// leaseHolder returns the holder's name, empty if the Lease is free.
func leaseHolder(u *unstructured.Unstructured) string {
	holder, _, _ := unstructured.NestedString(u.Object, "spec", "holderIdentity")
	return holder
}

// describeLock reads a Lease with the names for messages.
func (s *Store) describeLock(ctx context.Context, at Address, u *unstructured.Unstructured) Lock {
	if s.DescribeLock == nil {
		return readLock(at, u)
	}
	return s.DescribeLock(ctx, readLock(at, u))
}

// readLock reads a Lease for messages.
func readLock(at Address, u *unstructured.Unstructured) Lock {
	return Lock{
		Address:         at,
		Holder:          leaseHolder(u),
		Acquired:        microTime(u, "acquireTime"),
		Renewed:         microTime(u, "renewTime"),
		HolderQualifier: parseHolder(leaseHolder(u)),
	}
}

// microFormat is Kubernetes' MicroTime.
const microFormat = "2006-01-02T15:04:05.000000Z07:00"

func microTime(u *unstructured.Unstructured, name string) time.Time {
	text, _, _ := unstructured.NestedString(u.Object, "spec", name)
	at, err := time.Parse(time.RFC3339Nano, text)
	if err != nil {
		return time.Time{}
	}
	return at
}
