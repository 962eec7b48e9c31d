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

func TestReplicasOf(t *testing.T) {
	of := func(spec map[string]any) int {
		return readReplicas(&unstructured.Unstructured{Object: map[string]any{"spec": spec}})
	}
	assert.Equal(t, 3, of(map[string]any{"replicas": int64(3)}))
	assert.Equal(t, 2, of(map[string]any{"parallelism": int64(2)}))
	assert.Equal(t, 1, of(nil))
}
