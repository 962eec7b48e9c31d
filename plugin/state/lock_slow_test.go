package state

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/utils/clock"
)

func TestLockSurvivesASlowWebhook(t *testing.T) {
	for name, from := range map[string]time.Duration{"from the start": 0, "in the middle of a run": 15 * time.Second} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f, start := newFakeCluster(t).withNamespace(), time.Now()
				f.before = func(verb, _, _ string) error {
					if (verb == "create" || verb == "update") && time.Since(start) >= from {
						time.Sleep(30 * time.Second)
					}
					return nil
				}
				s := newStore(f)
				s.Clock = clock.RealClock{}
				session := begin(t, s, "m")
				for range 300 {
					require.NoError(t, session.Hold(t.Context()))
					time.Sleep(time.Second)
				}
				var locked *LockedError
				require.ErrorAs(t, s.Unlock(t.Context(), Address{Manifest: "m"}, false), &locked)
				_, err := s.Begin(t.Context(), Address{Manifest: "m"}, "apply")
				require.ErrorAs(t, err, &locked)
				require.NoError(t, session.Alive())
			})
		})
	}
}

func TestUnlockWaitsForTheFirstSlowRenewal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakeCluster(t).withNamespace()
		f.before = func(verb, _, _ string) error {
			if verb == "update" {
				time.Sleep(30 * time.Second)
			}
			return nil
		}
		s := newStore(f)
		s.Clock = clock.RealClock{}
		session := begin(t, s, "m")
		var locked *LockedError
		require.ErrorAs(t, s.Unlock(t.Context(), Address{Manifest: "m"}, false), &locked)
		require.NoError(t, session.Hold(t.Context()))
	})
}
