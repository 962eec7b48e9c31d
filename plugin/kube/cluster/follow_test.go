package cluster

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/utils/clock"
)

// scripted is a server with a given sequence of watches. TestLiveFollow checks the
// behaviour with a real server.
type scripted struct {
	items    []*unstructured.Unstructured
	listErrs []error // errors of the first lists
	watches  []func() (watch.Interface, error)
	calls    []string
}

func (s *scripted) Collect(context.Context, Mapping, ListOptions) (Collection, error) {
	s.calls = append(s.calls, "list")
	if len(s.listErrs) > 0 {
		err := s.listErrs[0]
		s.listErrs = s.listErrs[1:]
		if err != nil {
			return Collection{}, err
		}
	}
	return Collection{Items: s.items, ResourceVersion: "10"}, nil
}

func (s *scripted) Watch(_ context.Context, _ Mapping, _ string, o ListOptions) (watch.Interface, error) {
	s.calls = append(s.calls, strings.TrimSpace("watch "+o.ResourceVersion))
	if len(s.watches) == 0 {
		return watch.NewFake(), nil // sends no events
	}
	next := s.watches[0]
	s.watches = s.watches[1:]
	return next()
}

// playing returns a watch that sends events and ends.
func playing(events ...watch.Event) func() (watch.Interface, error) {
	return func() (watch.Interface, error) {
		c := make(chan watch.Event, len(events))
		for _, e := range events {
			c <- e
		}
		close(c)
		return watch.NewProxyWatcher(c), nil
	}
}

func refusing(err error) func() (watch.Interface, error) {
	return func() (watch.Interface, error) { return nil, err }
}

func versioned(name, version string) *unstructured.Unstructured {
	u := &unstructured.Unstructured{Object: map[string]any{}}
	u.SetName(name)
	u.SetResourceVersion(version)
	return u
}

// received records the changes that a loop receives within a time limit.
func received(t *testing.T, s *scripted, within time.Duration) []string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), within)
	defer cancel()
	var out []string
	for change, err := range Follow(ctx, s, clock.RealClock{}, configMaps, ListOptions{}) {
		out = append(out, wordsOf(change, err))
	}
	return out
}

func wordsOf(change Change, err error) string {
	switch {
	case err != nil:
		return err.Error()
	case change.Type == Listed:
		names := make([]string, len(change.Objects))
		for i, u := range change.Objects {
			names[i] = u.GetName()
		}
		return "listed " + strings.Join(names, ",")
	case change.Type == Restarted:
		return "restarted"
	case change.Type == Deleted:
		return "deleted " + change.Object.GetName()
	default:
		return "updated " + change.Object.GetName()
	}
}

func TestFollowContinuesABrokenWatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &scripted{items: []*unstructured.Unstructured{versioned("a", "3")}, watches: []func() (watch.Interface, error){
			playing(watch.Event{Type: watch.Added, Object: versioned("b", "11")}, watch.Event{Type: watch.Bookmark, Object: versioned("", "15")}),
			playing(watch.Event{Type: watch.Deleted, Object: versioned("a", "16")}),
		}}
		assert.Equal(t, []string{"listed a", "updated b", "deleted a"}, received(t, s, time.Minute))
		assert.Equal(t, []string{"list", "watch 10", "watch 15", "watch 16"}, s.calls, "the objects are only listed once")
	})
}

func TestFollowListsAgainAfterAnExpiredVersion(t *testing.T) {
	status := metav1.Status{Code: 410, Reason: metav1.StatusReasonExpired}
	for name, broken := range map[string]func() (watch.Interface, error){
		"refused":        refusing(&apierrors.StatusError{ErrStatus: status}),
		"an error event": playing(watch.Event{Type: watch.Error, Object: &status}),
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := &scripted{watches: []func() (watch.Interface, error){playing(), broken}}
				assert.Equal(t, []string{"listed ", "listed "}, received(t, s, time.Minute))
				assert.Equal(t, []string{"list", "watch 10", "watch 10", "list", "watch 10"}, s.calls)
			})
		})
	}
}

func TestFollowReportsAnErrorEventAndListsAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		broken := playing(watch.Event{Type: watch.Error, Object: &metav1.Status{Code: 500, Message: "the cache is down"}})
		s := &scripted{watches: []func() (watch.Interface, error){broken}}
		got := received(t, s, time.Minute)
		require.Len(t, got, 3)
		assert.Contains(t, got[1], "the cache is down")
		assert.Equal(t, []string{"list", "watch 10", "list", "watch 10"}, s.calls)
	})
}

func TestFollowPollsWithoutTheRightToWatch(t *testing.T) {
	forbidden := apierrors.NewForbidden(schema.GroupResource{Resource: "configmaps"}, "", errors.New("no watch"))
	synctest.Test(t, func(t *testing.T) {
		s := &scripted{watches: []func() (watch.Interface, error){refusing(forbidden)}}
		got := received(t, s, 3*PollEvery+time.Second)
		assert.Equal(t, []string{"listed ", "listed ", "listed ", "listed "}, got)
		assert.Equal(t, []string{"list", "watch 10", "list", "list", "list"}, s.calls, "without permission, the watch isn't requested again")
	})
}

func TestFollowReportsErrorsAndTriesAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		busy := errors.New("the server is busy")
		s := &scripted{listErrs: []error{busy, busy}, watches: []func() (watch.Interface, error){refusing(busy)}}
		assert.Equal(t, []string{"the server is busy", "the server is busy", "listed ", "the server is busy", "listed "}, received(t, s, time.Minute))
	})
}

func TestFollowBacksOffWithoutEvents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &scripted{watches: slices.Repeat([]func() (watch.Interface, error){playing()}, 1000)}
		received(t, s, 10*time.Minute)
		assert.Less(t, len(s.calls), 75, "if watches end immediately, the pauses grow to ten seconds")
	})
}

func TestFollowEndsWithTheLoop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &scripted{watches: []func() (watch.Interface, error){playing(watch.Event{Type: watch.Added, Object: versioned("b", "11")})}}
		for change, err := range Follow(t.Context(), s, clock.RealClock{}, configMaps, ListOptions{}) {
			require.NoError(t, err)
			if change.Type == Updated {
				break
			}
		}
		assert.Equal(t, []string{"list", "watch 10"}, s.calls)
	})
}

func TestFollowOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &scripted{watches: []func() (watch.Interface, error){playing(
			watch.Event{Type: watch.Added, Object: versioned("a", "11")}, watch.Event{Type: watch.Deleted, Object: versioned("a", "12")},
		)}}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		var there []bool
		for live, err := range FollowOne(ctx, s, clock.RealClock{}, configMaps, "shop", "a") {
			require.NoError(t, err)
			there = append(there, live != nil)
		}
		assert.Equal(t, []bool{false, true, false}, there)
	})
}

func TestRewatchNeedsNoList(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &scripted{watches: []func() (watch.Interface, error){playing(watch.Event{Type: watch.Added, Object: versioned("a", "3")}), refusing(errors.New("away"))}}
		ctx, cancel := context.WithTimeout(t.Context(), maxWaitSilence)
		defer cancel()
		var got []string
		for change, err := range Rewatch(ctx, s, clock.RealClock{}, configMaps, ListOptions{}) {
			got = append(got, wordsOf(change, err))
		}
		assert.Equal(t, []string{"updated a", "away", "restarted"}, got)
		assert.Equal(t, []string{"watch", "watch", "watch"}, s.calls)
	})
}

func TestFollowReopensASilentWatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		silent := func() (watch.Interface, error) { return watch.NewFake(), nil }
		s := &scripted{watches: []func() (watch.Interface, error){
			silent, playing(watch.Event{Type: watch.Added, Object: versioned("b", "11")}),
		}}
		assert.Equal(t, []string{"listed ", "updated b"}, received(t, s, maxFollowSilence+time.Second))
		assert.Equal(t, []string{"list", "watch 10", "watch 10", "watch 11"}, s.calls, "it continues without a list")
	})
}
