package release

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestCrashLoopFailsUnlessMoreFailuresAreAllowed(t *testing.T) {
	w := newTestbed(t)
	crashing := func(annotations, pod string) string {
		return strings.Replace(deployment("d8a-shop-web", annotations), "metadata: {labels: {app: d8a-shop-web}}",
			"metadata: {labels: {app: d8a-shop-web}, annotations: {"+pod+"}}", 1)
	}
	w.upgrade(crashing("werf.io/failures-allowed-per-replica: '3'", "standin.tazuna.dev/restarts: '3', standin.tazuna.dev/ready-after: 5s"))
	_, err := w.fail(crashing("", "standin.tazuna.dev/restarts: '4'"))
	assert.ErrorContains(t, err, "Deployment "+w.ns+"/d8a-shop-web: its containers have failed too often")
	assert.ErrorContains(t, err, "allowed: 1)")
}

func TestJobsAndPodsFailAtTheFirstBackOff(t *testing.T) {
	t.Parallel()
	const badImage = "standin.tazuna.dev/waiting: ErrImagePull"
	for name, text := range map[string]string{
		"Job with a bad image":  job("d8a-shop-task", "", badImage),
		"hook with a bad image": job("d8a-shop-task", "helm.sh/hook: pre-install", badImage),
		"Job in a crash loop": strings.NewReplacer("Never", "OnFailure", "backoffLimit: 0", "backoffLimit: 6").
			Replace(job("d8a-shop-task", "", "standin.tazuna.dev/restarts: '1'")),
		"Pod with a bad image": "{apiVersion: v1, kind: Pod, metadata: {name: d8a-shop-task, annotations: {" + badImage + "}}, spec: {containers: [{name: c, image: job}]}}",
	} {
		t.Run(name, func(t *testing.T) {
			w := newTestbed(t)
			w.make("{apiVersion: v1, kind: ServiceAccount, metadata: {name: default}}", "test") // a Pod needs it at once
			_, err := w.fail(text)
			assert.ErrorContains(t, err, "/d8a-shop-task: its containers have failed too often (failures: 1, allowed: 0)")
		})
	}
}

// The first retry starts after 10 seconds, so the run sees the failed Pod while the Job still runs.
func TestJobRetriesFailedPodsUpToItsBackoffLimit(t *testing.T) {
	w := newTestbed(t)
	_, err := w.fail(strings.Replace(job("d8a-shop-task", "", "standin.tazuna.dev/fail: '1'"), "backoffLimit: 0", "backoffLimit: 1", 1))
	assert.ErrorContains(t, err, "BackoffLimitExceeded")
}

func TestNoActivityFailsBeforeTheTimeout(t *testing.T) {
	w := newTestbed(t)
	_, err := w.fail(job("d8a-shop-task", "werf.io/no-activity-timeout: 4s", neverStarts))
	assert.ErrorContains(t, err, "Job "+w.ns+"/d8a-shop-task: no activity for 4s")
}

// Each case is active for longer than the limit, and then stops. The Job itself doesn't change.
func TestActivityPostponesTheFailure(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		limit time.Duration
		act   func(w *testbed, n int)
	}{
		"events": {6 * time.Second, func(w *testbed, n int) {
			w.make(fmt.Sprintf("{apiVersion: v1, kind: Event, metadata: {name: step-%d}, reason: Step, lastTimestamp: %q, involvedObject: {namespace: %s, uid: %q}}",
				n, time.Now().UTC().Format(time.RFC3339), w.ns, w.get("batch/v1", "Job", "d8a-shop-task").GetUID()), "test")
		}},
		// Pods are listed every 10 seconds.
		"updates of Pods": {15 * time.Second, func(w *testbed, n int) {
			for _, name := range w.podNames() {
				w.make(fmt.Sprintf("{apiVersion: v1, kind: Pod, metadata: {name: %s, annotations: {step: '%d'}}}", name, n), "test")
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newTestbed(t)
			request := w.request(job("d8a-shop-task", "werf.io/no-activity-timeout: "+c.limit.String(), neverStarts))
			ended := make(chan error, 1)
			go func() {
				_, err := w.service.Upgrade(t.Context(), request)
				ended <- err
			}()
			require.Eventually(t, func() bool { return len(w.podNames()) > 0 }, time.Minute, 100*time.Millisecond)
			for n := range int(c.limit.Seconds()) + 5 {
				c.act(w, n)
				select {
				case err := <-ended:
					require.FailNow(t, "the apply ended while the Job was active", "%v", err)
				case <-time.After(time.Second):
				}
			}
			assert.ErrorContains(t, <-ended, "no activity for "+c.limit.String())
		})
	}
}

func (w *testbed) podNames() []string {
	pods, err := w.client.List(w.t.Context(), w.mapping("v1", "Pod"), cluster.ListOptions{Namespace: w.ns})
	require.NoError(w.t, err)
	var names []string
	for _, pod := range pods {
		names = append(names, pod.GetName())
	}
	return names
}

func TestCurrentHolderReturnsIfItsNextHolderFails(t *testing.T) {
	w := newTestbed(t)
	const service = "{apiVersion: v1, kind: Service, metadata: {name: d8a-shop-%s}, spec: {type: %s, ports: [{port: 80, nodePort: 30063}]}}"
	w.upgrade(fmt.Sprintf(service, "old", "NodePort"))
	before := w.get("v1", "Service", "d8a-shop-old").GetUID()
	w.make("{apiVersion: v1, kind: ResourceQuota, metadata: {name: none}, spec: {hard: {services.loadbalancers: 0}}}", "test")
	require.Eventually(t, func() bool {
		return object.Field(w.get("v1", "ResourceQuota", "none").Object, "status", "used") != nil
	}, 2*time.Minute, 100*time.Millisecond)

	_, err := w.fail(fmt.Sprintf(service, "new", "LoadBalancer"))
	require.ErrorContains(t, err, "exceeded quota")
	restored := w.get("v1", "Service", "d8a-shop-old")
	require.NotNil(t, restored)
	assert.NotEqual(t, before, restored.GetUID())

	w.upgrade(fmt.Sprintf(service, "new", "NodePort"))
	assert.Nil(t, w.get("v1", "Service", "d8a-shop-old"))
	w.uninstall()
}
