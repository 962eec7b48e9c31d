package apply

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// The live tests of package release cover the limits from end to end.

func TestIdleFailureReportsUnreadableEvents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t)
		h.cluster.refuse = func(call string) error {
			if strings.HasPrefix(call, "list Event") {
				return errors.New("access denied")
			}
			return nil
		}
		objects := creates(t, aJob)
		objects[0].Strategy.Idle = time.Minute
		assert.Equal(t, "no activity for 1m0s: not complete: 0 active, 0 succeeded, 0 failed; its events can't be read: access denied",
			of(h.run(objects...), "j").Reason)
	})
}

func TestFailuresOf(t *testing.T) {
	begin := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	waiting := func(reason string) map[string]any { return map[string]any{"waiting": map[string]any{"reason": reason}} }
	exited := func(code int64) map[string]any { return map[string]any{"terminated": map[string]any{"exitCode": code}} }
	pod := func(field string, restarts int64, state map[string]any) *unstructured.Unstructured {
		return &unstructured.Unstructured{Object: map[string]any{
			"metadata": map[string]any{"creationTimestamp": begin.Format(time.RFC3339)},
			"status":   map[string]any{field: []any{map[string]any{"restartCount": restarts, "state": state}}},
		}}
	}
	for name, c := range map[string]struct {
		restarts int64
		state    map[string]any
		failures int
	}{
		"first crash":       {0, exited(1), 0},
		"third crash":       {2, exited(1), 2},
		"crash loop":        {3, waiting("CrashLoopBackOff"), 3},
		"early back-off":    {0, waiting("CrashLoopBackOff"), 1},
		"running again":     {3, map[string]any{"running": map[string]any{}}, 0},
		"succeeded at last": {3, exited(0), 0},
		"failed pull":       {0, waiting("ErrImagePull"), 1},
		"pull back-off":     {0, waiting("ImagePullBackOff"), 2},
		"missing Secret":    {0, waiting("CreateContainerConfigError"), 0},
	} {
		pods := []*unstructured.Unstructured{pod("containerStatuses", c.restarts, c.state), pod("initContainerStatuses", c.restarts, c.state)}
		assert.Equal(t, 2*c.failures, countPodFailures(pods, begin), name)
		assert.Zero(t, countPodFailures(pods, begin.Add(time.Second)), "%s: older Pods don't count", name)
	}
	failed, deleted := pod("containerStatuses", 2, exited(1)), pod("containerStatuses", 2, exited(1))
	assert.NoError(t, unstructured.SetNestedField(failed.Object, "Failed", "status", "phase"))
	assert.NoError(t, unstructured.SetNestedField(deleted.Object, begin.Format(time.RFC3339), "metadata", "deletionTimestamp"))
	assert.Zero(t, countPodFailures([]*unstructured.Unstructured{failed, deleted}, begin))
}

func TestReplicasOf(t *testing.T) {
	of := func(spec map[string]any) int {
		return readReplicas(&unstructured.Unstructured{Object: map[string]any{"spec": spec}})
	}
	assert.Equal(t, 3, of(map[string]any{"replicas": int64(3)}))
	assert.Equal(t, 2, of(map[string]any{"parallelism": int64(2)}))
	assert.Equal(t, 1, of(nil))
}
