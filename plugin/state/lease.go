package state

import (
	"context"
	"errors"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
)

// lease is a Lease that this run holds.
type lease struct {
	client Client
	clock  clock.WithTicker
	// manifest is the Name of address.
	manifest string
	address  Address
	// holder is for messages. session identifies the run: two containers may have the same user,
	// host and pid.
	holder, session string
	// isForFirstRecord is set for a new record that has chosen the name of its manifest, since no other one had it.
	isForFirstRecord bool
	// leader is nil unless the Lease may be a follower.
	leader *lease

	// These fields belong to the goroutine that acquires the Lease. watched is nil until it meets another holder.
	watched *watchedLease
	isHeld  bool
	// hasCreatedNamespace means that no record can exist.
	hasCreatedNamespace bool

	mu sync.Mutex
	// live is the Lease in the last answer of the server.
	live *unstructured.Unstructured
	// written is the time at which the last successful write was sent. renewed may be that of the leader instead.
	written time.Time
	renewed time.Time
	// followers rely on this Lease until it has resigned.
	followers   []*lease
	hasResigned bool
	// renewErr is the error of the last renewal, if it failed. takenBy is the new holder.
	renewErr error
	takenBy  string
	// took is the duration of the last successful write.
	took time.Duration
	// denials counts the renewals in a row whose credentials the server refused.
	denials int
	// decide answers requests to stop. heir is the request that it has accepted.
	decide func(by string) (refusal string)
	heir   interruptRequest

	// renewing has room for one value. It lets only one renewal run at a time.
	renewing chan struct{}
	stop     context.CancelFunc
	stopped  chan struct{}
}

// body returns the Lease to write. found is the existing Lease that it replaces, or nil.
func (l *lease) body(found *unstructured.Unstructured, now time.Time) map[string]any {
	spec := map[string]any{
		"holderIdentity":   l.holder,
		"acquireTime":      now.UTC().Format(microFormat),
		"renewTime":        now.UTC().Format(microFormat),
		"leaseTransitions": int64(0),
	}
	meta := map[string]any{
		"name": LockName(l.manifest), "namespace": l.address.RecordNamespace.String(),
		"annotations": map[string]any{AnnotationManifest: l.manifest, AnnotationSession: l.session},
	}
	if found != nil {
		transitions, _, _ := unstructured.NestedInt64(found.Object, "spec", "leaseTransitions")
		spec["leaseTransitions"] = transitions + 1
		meta["resourceVersion"] = found.GetResourceVersion()
		meta["uid"] = string(found.GetUID())
	}
	gvk := leases().GVK
	body := map[string]any{"apiVersion": gvk.GroupVersion().String(), "kind": gvk.Kind, "metadata": meta, "spec": spec}
	l.setTTL(&unstructured.Unstructured{Object: body})
	return body
}

// accept notes a successful write that was sent at the time asked.
func (l *lease) accept(u *unstructured.Unstructured, sentAt time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.live = u
	l.written = sentAt
	l.renewed = sentAt
	l.took = l.clock.Since(sentAt)
	l.renewErr = nil
	l.denials = 0
}

// nextTTL is the TTL for the next renewal. It grows if writes are slow, as behind a slow webhook,
// so that two writes and the pause between them fit into two thirds of it.
func (l *lease) nextTTL() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.took <= retryEvery {
		return lockTTL
	}
	return lockTTL + 3*min(l.took, slowestWrite)
}

// isOwn reports whether this session wrote a Lease.
func (l *lease) isOwn(u *unstructured.Unstructured) bool {
	return u.GetAnnotations()[AnnotationSession] == l.session
}

// alive returns an error if no write may start: another run has the Lease, the credentials
// have expired, or it couldn't be renewed for two thirds of its TTL. The rest of the TTL is for
// writes in flight. It uses both the wall clock and the monotonic clock, which
// stops while a laptop sleeps.
func (l *lease) alive() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.takenBy != "" {
		return &LostError{Manifest: l.manifest, By: l.takenBy}
	}
	now := l.clock.Now()
	since := max(now.Sub(l.renewed), now.Round(0).Sub(l.renewed.Round(0)))
	if since > heldTTL(l.live)*2/3 || l.denials >= maxDenials {
		return &LostError{Manifest: l.manifest, Since: since, Err: l.renewErr}
	}
	return nil
}

// keep renews the Lease in the background until release.
func (l *lease) keep(ctx context.Context) {
	// An interrupt must not end it: after Ctrl-C the run still finishes its writes and saves.
	ctx, l.stop = context.WithCancel(context.WithoutCancel(ctx))
	l.stopped = make(chan struct{})
	t := l.clock.NewTimer(renewEvery)
	go func() {
		defer close(l.stopped)
		defer t.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-t.C():
			}
			t.Reset(l.renewIfDue(ctx))
		}
	}()
}

// renewIfDue returns the time until its next call.
func (l *lease) renewIfDue(ctx context.Context) time.Duration {
	pause := l.followerPause()
	if pause > 0 {
		return pause
	}
	if err := l.renew(ctx, always); err != nil {
		return retryEvery
	}
	renewed := l.clock.Now()
	l.confirmFollowers(ctx)
	return renewEvery - l.clock.Since(renewed)
}

// hold does the same as alive, but first waits for renewals that are only slow. It may wait for
// two, since the first slow renewal still has the short TTL.
func (l *lease) hold(ctx context.Context) error {
	for i := 0; i < 2 && l.overdue(); i++ {
		err := l.renew(ctx, l.overdue)
		if err != nil && ctx.Err() != nil {
			return context.Cause(ctx)
		}
	}
	return l.alive()
}

// overdue reports whether the last renewal is too old although none has failed.
func (l *lease) overdue() bool {
	var lost *LostError
	return errors.As(l.alive(), &lost) && lost.By == "" && lost.Err == nil
}

func always() bool { return true }

// renew waits for a renewal in flight. Then it writes the Lease once, if that is still needed.
func (l *lease) renew(ctx context.Context, needed func() bool) error {
	select {
	case l.renewing <- struct{}{}:
		defer func() { <-l.renewing }()
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	if !needed() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, slowestWrite)
	defer cancel()

	live, lost := l.state()
	if lost {
		return l.alive()
	}
	err := l.touch(ctx, live)
	if apierrors.IsConflict(err) || apierrors.IsNotFound(err) {
		live, err = l.findConflict(ctx)
		if err == nil {
			err = l.touch(ctx, live)
		}
	}
	if err != nil {
		l.fail(err)
	}
	return err
}

// touch writes the current time into the Lease.
func (l *lease) touch(ctx context.Context, live *unstructured.Unstructured) error {
	sentAt := l.clock.Now()
	next := live.DeepCopy()
	next.SetManagedFields(nil) // absent: the server keeps them
	l.answerInterrupt(next)
	err := unstructured.SetNestedField(next.Object, sentAt.UTC().Format(microFormat), "spec", "renewTime")
	if err != nil {
		return err
	}
	l.setTTL(next)
	u, err := l.client.Update(ctx, leases(), next.Object, cluster.WriteOptions{Manager: fieldManager})
	if err == nil {
		l.accept(u, sentAt)
	}
	return err
}

// findConflict finds the reason for a version conflict. Either the response to an earlier write of
// this run was lost, or another user took over or removed the lock.
func (l *lease) findConflict(ctx context.Context) (*unstructured.Unstructured, error) {
	u, err := l.client.Get(ctx, leases(), l.address.RecordNamespace.String(), LockName(l.manifest))
	switch {
	case apierrors.IsNotFound(err):
		return nil, l.lose("a user who unlocked it")
	case err != nil:
		return nil, err
	case l.isOwn(u):
		return u, nil
	case leaseHolder(u) == "":
		return nil, l.lose("a user who unlocked it")
	default:
		return nil, l.lose(leaseHolder(u))
	}
}

func (l *lease) state() (live *unstructured.Unstructured, lost bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.live, l.takenBy != ""
}

func (l *lease) fail(err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.renewErr = err
	if apierrors.IsUnauthorized(err) {
		l.denials++
	}
}

func (l *lease) lose(to string) error {
	l.mu.Lock()
	l.takenBy = to
	l.mu.Unlock()
	return l.alive()
}

// release deletes the Lease. If the user may not delete it, release removes the holder from it. The
// Lease of another run is kept.
func (l *lease) release(ctx context.Context) error {
	l.resign()
	if l.stop != nil {
		l.stop()
		<-l.stopped
	}
	live, lost := l.state()
	if lost {
		return nil
	}
	err := l.remove(ctx, live)
	if apierrors.IsConflict(err) {
		live, err = l.findConflict(ctx)
		if err == nil {
			err = l.remove(ctx, live)
		}
	}
	if apierrors.IsForbidden(err) && l.free(ctx, live) == nil {
		return nil
	}
	var taken *LostError
	if apierrors.IsNotFound(err) || apierrors.IsConflict(err) || errors.As(err, &taken) {
		return nil
	}
	return err
}

// free removes the holder from the Lease, so that no other run waits for it.
func (l *lease) free(ctx context.Context, live *unstructured.Unstructured) error {
	next := live.DeepCopy()
	next.SetManagedFields(nil)
	if err := unstructured.SetNestedField(next.Object, "", "spec", "holderIdentity"); err != nil {
		return err
	}
	_, err := l.client.Update(ctx, leases(), next.Object, cluster.WriteOptions{Manager: fieldManager})
	return err
}

// remove deletes the Lease or hands it over, if it is still the one that this run wrote.
func (l *lease) remove(ctx context.Context, live *unstructured.Unstructured) error {
	if l.heir.IsAccepted {
		return l.handOver(ctx, live)
	}
	return l.client.Delete(ctx, leases(), l.address.RecordNamespace.String(), LockName(l.manifest), cluster.DeleteOptions{
		UID:             live.GetUID(),
		ResourceVersion: live.GetResourceVersion(),
	})
}
