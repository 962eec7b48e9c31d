package cause

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func TestAdvisesToDeleteAPodWithAnEarlierTemplate(t *testing.T) {
	parse := func(format string, args ...any) *unstructured.Unstructured {
		u := &unstructured.Unstructured{}
		require.NoError(t, u.UnmarshalJSON(fmt.Appendf(nil, format, args...)))
		return u
	}
	for name, c := range map[string]struct {
		kind, pod, template string
		observed, partition int
		deletes             bool
	}{
		"after a rollback":                  {"StatefulSet", "db-1", "bad", 3, 0, true},
		"a fix doesn't reach the Pod":       {"StatefulSet", "db-1", "current", 3, 0, true},
		"the newest template is broken":     {"StatefulSet", "db-1", "update", 3, 0, false},
		"the status is out of date":         {"StatefulSet", "db-1", "bad", 2, 0, false},
		"a partition keeps the template":    {"StatefulSet", "db-1", "current", 3, 2, false},
		"a third template below partition":  {"StatefulSet", "db-1", "bad", 3, 2, true},
		"the Pod of another workload":       {"StatefulSet", "db-backup-1", "bad", 3, 0, false},
		"a DaemonSet replaces its own Pods": {"DaemonSet", "db-1", "bad", 3, 0, false},
	} {
		set := parse(`{"apiVersion":"apps/v1","kind":%q,"metadata":{"name":"db","generation":3},
			"spec":{"updateStrategy":{"rollingUpdate":{"partition":%d}}},
			"status":{"observedGeneration":%d,"currentRevision":"current","updateRevision":"update"}}`, c.kind, c.partition, c.observed)
		pod := parse(`{"apiVersion":"v1","kind":"Pod","metadata":{"name":%q,"namespace":"shop","labels":{"controller-revision-hash":%q}}}`, c.pod, c.template)
		cause := Cause{Pod: pod}
		cause.addStuckPod(set)
		next := cause.Advise(set, Commands{Plugin: "tazuna", Flags: " --context prod"}).Next
		if c.deletes {
			assert.Contains(t, next, "kubectl delete pod/db-1 -n shop --context prod", name)
			assert.Contains(t, cause.Details[0], "delete Pod db-1", name)
		} else {
			assert.NotContains(t, next, "delete", name)
		}
	}
}
