package wait

import (
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
)

func TestOnlyASeriesOfRejectionsIsAFault(t *testing.T) {
	const rejected = "Pod was rejected: Node didn't have enough resource: cpu"
	for name, c := range map[string]struct {
		message string
		// counts has the number of failed Pods in each list.
		counts []int
		pause  time.Duration
		want   bool
	}{
		"a series":      {rejected, []int{0, 1, 2, 3}, 10 * time.Second, true},
		"all at once":   {rejected, []int{5, 5, 5, 5}, 10 * time.Second, false},
		"a short burst": {rejected, []int{1, 2, 3, 4}, time.Second, false},
		"it has ended":  {rejected, []int{1, 2, 3, 3}, 6 * time.Second, false},
		"evictions":     {"The node was low on resource: memory", []int{1, 2, 3}, 10 * time.Second, false},
	} {
		var r rejections
		got := false
		for i, count := range c.counts {
			var pods []readiness.Pod
			for n := range count {
				pods = append(pods, readiness.Pod{Age: readiness.New, Unstructured: &unstructured.Unstructured{Object: map[string]any{
					"metadata": map[string]any{"uid": strconv.Itoa(n)},
					"status":   map[string]any{"phase": "Failed", "message": c.message},
				}}})
			}
			got = r.note(pods, time.Unix(0, 0).Add(time.Duration(i)*c.pause))
		}
		assert.Equal(t, c.want, got, name)
	}
}
