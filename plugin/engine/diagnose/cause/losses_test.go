package cause

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/podlog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture/stub"
)

func TestCauseHasTheEventsOfDeletedPods(t *testing.T) {
	const workload = "metadata: {name: web, uid: web}, spec: {selector: {matchLabels: {app: web}}}}\n"
	const set, job = "{apiVersion: apps/v1, kind: DaemonSet, " + workload, "{apiVersion: batch/v1, kind: Job, " + workload
	pod := func(status string) string {
		return `---
{apiVersion: v1, kind: Pod, status: {` + status + `}, metadata: {name: web-bbbbb, uid: b, labels: {app: web},
 creationTimestamp: '2026-03-01T12:00:00Z', ownerReferences: [{uid: web, controller: true}]}}
`
	}
	event := func(kind, reason, message, clock string) string {
		return fmt.Sprintf(`---
{apiVersion: v1, kind: Event, metadata: {name: e}, involvedObject: {kind: Pod, name: web-ccccc, uid: c},
 type: %s, reason: %s, message: %q, lastTimestamp: '2026-03-01T%s:00Z'}
`, kind, reason, message, clock)
	}
	starting := pod("phase: Pending")
	unscheduled := pod("conditions: [{type: PodScheduled, status: 'False', reason: Unschedulable}]")
	preempted := event("Normal", "Preempted", "M", "12:00")
	stopped := event("Normal", "Killing", "Stopping container app", "11:59")
	const starts, earlier = "Pod web-bbbbb: not scheduled yet", "earlier Pod web-ccccc: "
	for name, c := range map[string]struct {
		objects string
		want    []string
	}{
		"the successor starts":  {set + starting + preempted, []string{earlier + "Preempted: M", starts}},
		"it has a newer reason": {set + unscheduled + preempted, []string{"Pod web-bbbbb: Unschedulable", earlier + "Preempted: M"}},
		"another warning":       {set + starting + event("Warning", "NodeNotReady", "M", "11:58"), []string{starts, earlier + "NodeNotReady: M"}},
		"long before":           {set + starting + event("Normal", "Preempted", "M", "11:30"), []string{starts}},
		"an ordinary start":     {set + starting + event("Warning", "Unhealthy", "M", "11:59"), []string{starts}},
		"an ordinary stop":      {set + starting + stopped + event("Warning", "FailedKillPod", "M", "12:00"), []string{starts}},
		"a Job without Pods":    {job + event("Warning", "FailedScheduling", "M", "11:00"), []string{earlier + "FailedScheduling: M"}},
		"output is withheld":    {job + event("Warning", "Unhealthy", "failed: sesame", "11:00"), []string{earlier + "Unhealthy: failed: <hidden>"}},
	} {
		assert.Equal(t, c.want, findFirst(t, &stub.Reader{Objects: fixture.Objects(t, c.objects)}, "").Brief, name)
	}
}

// slowEvents fails to list the events of all Pods.
type slowEvents struct{ stub.Reader }

func (r *slowEvents) List(ctx context.Context, m cluster.Mapping, o cluster.ListOptions) ([]*unstructured.Unstructured, error) {
	if strings.Contains(o.FieldSelector, "kind=Pod") {
		return nil, errors.New("timeout")
	}
	return r.Reader.List(ctx, m, o)
}

func TestCauseNamesUnreadEventsOfDeletedPods(t *testing.T) {
	job := fixture.Objects(t, "{apiVersion: batch/v1, kind: Job, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}}}")[0]
	f := Finder{Pods: pods.NewReader(&slowEvents{}), Logs: podlog.NewReader(stub.Log(""), mask.New(nil))}
	assert.Equal(t, []string{"not checked: the events of its earlier Pods: timeout"}, f.Find(t.Context(), job.Unstructured(), "").Summary)
}
