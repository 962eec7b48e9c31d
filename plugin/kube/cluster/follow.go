package cluster

import (
	"context"
	"fmt"
	"iter"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/utils/clock"
)

const (
	// PollEvery is the time between two lists if the user may list objects but not
	// watch them.
	PollEvery = 2 * time.Second
	// firstReopen and maxReopenDelay are the first and the longest pause before a broken
	// watch is opened again. The pause doubles until an event arrives.
	firstReopen    = 100 * time.Millisecond
	maxReopenDelay = 10 * time.Second
	// A proxy may stop forwarding a watch and keep it open. So a watch without events is opened
	// again: soon if a user waits for it, and otherwise after the server's bookmark is overdue. The
	// server sends one every minute.
	maxWaitSilence   = 10 * time.Second
	maxFollowSilence = 150 * time.Second
)

// Watcher is the part of *Client that opens watches.
type Watcher interface {
	Watch(ctx context.Context, m Mapping, namespace string, o ListOptions) (watch.Interface, error)
}

// ListWatcher is the part of *Client that lists objects and opens watches.
type ListWatcher interface {
	Watcher
	Collect(ctx context.Context, m Mapping, o ListOptions) (Collection, error)
}

// ChangeType is the type of a Change.
type ChangeType int

const (
	// Listed means that Objects contains all existing objects. Earlier changes may have
	// been missed.
	Listed ChangeType = iota
	// Updated means that Object is new or has changed.
	Updated
	// Deleted means that Object was deleted. It is the last state of the object.
	Deleted
	// Restarted means that a watch has started again. Earlier changes may have been
	// missed. All existing objects follow as Updated. Only Rewatch reports it.
	Restarted
)

// Change is one change that Follow or Rewatch reports.
type Change struct {
	Type ChangeType
	// Objects is only set for Listed, and Object for Updated and Deleted.
	Objects []*unstructured.Unstructured
	Object  *unstructured.Unstructured
}

// Follow lists the selected objects and then watches them until ctx ends or the caller
// leaves the loop. It continues a broken or silent watch where it ended. If the server no longer
// has that resource version, Follow lists the objects again. If the user may not watch
// them, it lists them every PollEvery.
//
// An error explains why the objects can't be read at the moment. Follow tries again
// unless the caller leaves the loop.
func Follow(ctx context.Context, source ListWatcher, c clock.Clock, m Mapping, o ListOptions) iter.Seq2[Change, error] {
	return follow(ctx, source, c, m, o, maxFollowSilence)
}

func follow(
	ctx context.Context, source ListWatcher, c clock.Clock, m Mapping, o ListOptions, maxSilence time.Duration,
) iter.Seq2[Change, error] {
	return func(yield func(Change, error) bool) {
		f := &follower{watcher: source, clock: c, mapping: m, options: o, maxSilence: maxSilence, yield: yield}
		f.options.ResourceVersion = ""
		f.repeat(ctx, func() (received bool) { return f.listAndWatch(ctx, source) })
	}
}

// FollowOne does the same as Follow for a single object. The object is nil while it
// doesn't exist.
func FollowOne(
	ctx context.Context, source ListWatcher, c clock.Clock, m Mapping, namespace, name string,
) iter.Seq2[*unstructured.Unstructured, error] {
	return func(yield func(*unstructured.Unstructured, error) bool) {
		o := ListOptions{Namespace: namespace, FieldSelector: "metadata.name=" + name}
		for change, err := range follow(ctx, source, c, m, o, maxWaitSilence) {
			live := change.Object
			switch {
			case change.Type == Deleted:
				live = nil
			case change.Type == Listed && len(change.Objects) > 0:
				live = change.Objects[0]
			}
			if !yield(live, err) {
				return
			}
		}
	}
}

// Rewatch watches the selected objects without a list, because each watch begins with
// all existing objects. This needs only one request, so it suits a short wait. A broken or
// silent watch starts again from the beginning. If the user may not watch the objects, Rewatch
// reports the error. o.ResourceVersion is empty, or "0" to accept a state that may be slightly old.
func Rewatch(ctx context.Context, watcher Watcher, c clock.Clock, m Mapping, o ListOptions) iter.Seq2[Change, error] {
	return func(yield func(Change, error) bool) {
		f := &follower{watcher: watcher, clock: c, mapping: m, options: o, maxSilence: maxWaitSilence, yield: yield}
		first := true
		f.repeat(ctx, func() (received bool) {
			f.options.ResourceVersion = o.ResourceVersion
			again := !first
			first = false
			w, err := f.watch(ctx)
			if err != nil {
				f.report(ctx, Change{}, err)
				return false
			}
			defer w.Stop()
			if again && !f.report(ctx, Change{Type: Restarted}, nil) {
				return false
			}
			return f.read(ctx, w)
		})
	}
}

// follower is the state of one call of Follow or Rewatch.
type follower struct {
	watcher Watcher
	clock   clock.Clock
	mapping Mapping
	// options.ResourceVersion is where the next watch continues. If it is empty, a new
	// list is necessary.
	options    ListOptions
	maxSilence time.Duration
	polls      bool // the user may not watch
	yield      func(Change, error) bool
	left       bool // the caller has left the loop
}

// report passes a change or an error to the caller. It returns false if the loop has
// ended.
func (f *follower) report(ctx context.Context, change Change, err error) bool {
	if !f.left && ctx.Err() == nil {
		f.left = !f.yield(change, err)
	}
	return !f.left && ctx.Err() == nil
}

// repeat calls attempt until the loop ends. The pauses between attempts grow until an
// event arrives.
func (f *follower) repeat(ctx context.Context, attempt func() (received bool)) {
	pause := firstReopen
	for {
		if attempt() {
			pause = firstReopen
		}
		if f.left || ctx.Err() != nil {
			return
		}
		wait := pause
		if f.polls {
			wait = PollEvery
		}
		timer := f.clock.NewTimer(wait)
		select {
		case <-timer.C():
		case <-ctx.Done():
			timer.Stop()
			return
		}
		pause = min(2*pause, maxReopenDelay)
	}
}

// listAndWatch lists the objects if there is no watch to continue. It then watches them
// until the watch ends.
func (f *follower) listAndWatch(ctx context.Context, source ListWatcher) (received bool) {
	if f.options.ResourceVersion == "" {
		list, err := source.Collect(ctx, f.mapping, f.options)
		if err != nil {
			f.report(ctx, Change{}, err)
			return false
		}
		if !f.report(ctx, Change{Type: Listed, Objects: list.Items}, nil) || f.polls {
			return false
		}
		f.options.ResourceVersion = list.ResourceVersion
	}
	w, err := f.watch(ctx)
	if err == nil {
		defer w.Stop()
		return f.read(ctx, w)
	}
	f.options.ResourceVersion = ""
	switch {
	case apierrors.IsForbidden(err), apierrors.IsMethodNotSupported(err):
		f.polls = true
	case apierrors.IsResourceExpired(err), apierrors.IsGone(err): // list again
	default:
		f.report(ctx, Change{}, err)
	}
	return false
}

func (f *follower) watch(ctx context.Context) (watch.Interface, error) {
	return f.watcher.Watch(ctx, f.mapping, f.options.Namespace, f.options)
}

// read reports the events of one watch until it ends or falls silent. received is true if there
// were any events.
func (f *follower) read(ctx context.Context, w watch.Interface) (received bool) {
	for {
		e, open := f.next(ctx, w)
		if !open {
			return received
		}
		object, ok := e.Object.(*unstructured.Unstructured)
		if !ok || e.Type == watch.Error {
			f.options.ResourceVersion = ""
			if err := apierrors.FromObject(e.Object); !apierrors.IsResourceExpired(err) && !apierrors.IsGone(err) {
				f.report(ctx, Change{}, fmt.Errorf("watch %s: %w", f.mapping.GVK.Kind, err))
			}
			return received
		}
		received = true
		// The events of a watch that began without a resource version aren't in order.
		version := object.GetResourceVersion()
		if f.options.ResourceVersion != "" && version != "" {
			f.options.ResourceVersion = version
		}
		if e.Type == watch.Bookmark {
			continue
		}
		change := Change{Type: Updated, Object: object}
		if e.Type == watch.Deleted {
			change.Type = Deleted
		}
		if !f.report(ctx, change, nil) {
			return received
		}
	}
}

// next waits for an event. open is false if the watch has ended or has been silent for too long.
func (f *follower) next(ctx context.Context, w watch.Interface) (e watch.Event, open bool) {
	silence := f.clock.NewTimer(f.maxSilence)
	defer silence.Stop()
	select {
	case <-ctx.Done():
	case <-silence.C():
	case e, open = <-w.ResultChan():
	}
	return e, open
}
