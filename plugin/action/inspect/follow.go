package inspect

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// debounceTime is how long FollowStatus waits for more changes after each change, since a rollout
// changes many objects at once.
const debounceTime = 200 * time.Millisecond

// FollowStatus calls show with the current status, and again after each change of an object or a
// record. It ends when show returns done or an error, or after the timeout. A timeout of 0 means no
// limit. While the cluster can't be read, show gets that error instead of a status.
func (r *Set) FollowStatus(
	ctx context.Context,
	timeout time.Duration,
	show func(found []facts.ManifestStatus, connectionErr error) (done bool, err error),
) error {
	r.isFollowing = true
	timedOut := make(<-chan time.Time)
	if timeout > 0 {
		timer := r.Loader.Clock.NewTimer(timeout)
		defer timer.Stop()
		timedOut = timer.C()
	}
	followed := &followedRecords{stop: func() {}}
	defer func() { followed.stop() }()
	for {
		var connectionErr error
		followed, connectionErr = r.follow(ctx, followed)
		var changed <-chan struct{}
		var found []facts.ManifestStatus
		switch {
		case connectionErr == nil:
			changed = followed.follower.Changed()
			found = r.judge(ctx, followed.records, followed.follower.Live())
		case cluster.JudgeRead(connectionErr) == cluster.ReadDenied:
			return connectionErr
		default:
			r.warningsCache = warningsCache{}
		}
		if ctx.Err() != nil { // the causes only say that their requests were cancelled
			return ctx.Err()
		}
		done, err := show(found, connectionErr)
		if err != nil {
			return err
		}
		if done {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-timedOut:
			return connectionErr
		case <-r.Loader.Clock.After(causeAge):
		case <-changed:
			r.pause(ctx)
		}
	}
}

func (r *Set) pause(ctx context.Context) {
	timer := r.Loader.Clock.NewTimer(debounceTime)
	defer timer.Stop()
	select {
	case <-ctx.Done():
	case <-timer.C():
	}
}

// followedRecords are records whose objects are watched.
type followedRecords struct {
	records  []*state.Record
	follower *inventory.Follower
	// versions has the version of each result of Source.ListMarkers.
	versions map[state.Key]string
	stop     func()
}

// follow watches the objects of the records. It starts a new watch if a record has changed, since
// it may have other objects. It does the same after the watch of a record broke.
func (r *Set) follow(ctx context.Context, current *followedRecords) (*followedRecords, error) {
	hasChanged, err := r.source.Refresh(ctx)
	if err != nil {
		return current, err
	}
	if !hasChanged && current.follower != nil && maps.Equal(current.versions, readVersions(current.follower.Live(), current.versions)) {
		return current, nil
	}
	current.stop()
	inner, cancel := context.WithCancel(ctx)
	next := &followedRecords{versions: map[state.Key]string{}, stop: cancel}
	markers := r.source.ListMarkers(r.Records)
	for _, e := range markers {
		next.versions[e.Key] = ""
	}
	// Read the versions before the records, so that a write in between isn't missed.
	first, err := inventory.Live(ctx, r.Client, markers)
	if err != nil {
		return next, err
	}
	next.versions = readVersions(first, next.versions)
	next.records, err = r.readShown(ctx)
	if err != nil {
		return next, err
	}
	entries := listEntries(next.records)
	live, err := inventory.Live(ctx, r.Client, entries, next.records...)
	if err != nil {
		return next, err
	}
	maps.Copy(live, first)
	next.follower = inventory.Follow(inner, r.Client, r.Loader.Clock, slices.Concat(markers, entries), live)
	return next, nil
}

// readVersions returns the versions of these objects. The version of a missing object is empty.
func readVersions(live map[state.Key]inventory.Found, keys map[state.Key]string) map[state.Key]string {
	out := map[state.Key]string{}
	for key := range keys {
		out[key] = ""
		u := live[key].Object
		if u != nil {
			out[key] = string(u.GetUID()) + "@" + u.GetResourceVersion()
		}
	}
	return out
}
