package apply

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/wait"
)

const (
	crashLoop = "{name: c, restartCount: 3, state: {waiting: {reason: CrashLoopBackOff}}}"
	noImage   = "{name: c, state: {waiting: {reason: ImagePullBackOff}}}"
)

// putPod adds a Pod of the workload d. owner is the key of its controller.
func (h *harness) putPod(owner, labels, container string) {
	h.cluster.put(h.t, fmt.Sprintf(`{apiVersion: v1, kind: Pod, metadata: {name: d-1, namespace: x, labels: {app: d, %s}, creationTimestamp: "2026-01-01T00:00:00Z",
  ownerReferences: [{controller: true, uid: %q}]}, status: {containerStatuses: [%s]}}`, labels, h.uid(owner), container))
}

// recoverPod ends the crash loop of the Deployment d.
func (h *harness) recoverPod() {
	h.changePod("status", "{containerStatuses: [{name: c, restartCount: 4, state: {running: {}}}]}")
	h.cluster.change("Deployment x/d", rollOut)
}

func (h *harness) uid(key string) (uid string) {
	h.cluster.mu.Lock()
	defer h.cluster.mu.Unlock()
	return string(h.cluster.objects[key].GetUID())
}

// newStuckHarness returns a workload at its second revision. start runs a second after the run has begun.
func newStuckHarness(t *testing.T, kind string, start func(h *harness)) (*harness, []*plan.Object) {
	h := newHarness(t)
	h.exec.Policy.Stuck, h.exec.Policy.ObjectTimeout = wait.FailIfStuck, 5*time.Minute
	time.AfterFunc(time.Second, func() {
		h.cluster.change(kind+" x/d", func(u *unstructured.Unstructured) {
			u.SetAnnotations(map[string]string{"deployment.kubernetes.io/revision": "2", "deprecated.daemonset.template.generation": "2"})
			u.Object["status"] = map[string]any{"updateRevision": "2"}
		})
		for _, revision := range []string{"1", "2"} {
			h.cluster.put(t, fmt.Sprintf(`{apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: d-%s, namespace: x,
  annotations: {deployment.kubernetes.io/revision: %[1]q}, ownerReferences: [{controller: true, uid: %q}]}}`, revision, h.uid(kind+" x/d")))
		}
		start(h)
	})
	return h, creates(t, strings.Replace(aDeployment, "Deployment", kind, 1))
}

func TestFailFastOnlyCountsPodsOfTheNewRevision(t *testing.T) {
	const timeout = 5 * time.Minute
	for name, c := range map[string]struct {
		kind, owner, labels, container string
		want                           time.Duration
	}{
		"new ReplicaSet":       {"Deployment", "ReplicaSet x/d-2", "", crashLoop, 3 * time.Second},
		"old ReplicaSet":       {"Deployment", "ReplicaSet x/d-1", "", crashLoop, timeout},
		"missing image":        {"Deployment", "ReplicaSet x/d-2", "", noImage, 123 * time.Second},
		"new in a StatefulSet": {"StatefulSet", "StatefulSet x/d", `controller-revision-hash: "2"`, crashLoop, 3 * time.Second},
		"old in a StatefulSet": {"StatefulSet", "StatefulSet x/d", `controller-revision-hash: "1"`, crashLoop, timeout},
		"new in a DaemonSet":   {"DaemonSet", "DaemonSet x/d", `pod-template-generation: "2"`, crashLoop, 3 * time.Second},
		"old in a DaemonSet":   {"DaemonSet", "DaemonSet x/d", `pod-template-generation: "1"`, crashLoop, timeout},
		"of another owner":     {"DaemonSet", "ReplicaSet x/d-2", `pod-template-generation: "2"`, crashLoop, timeout},
	} {
		synctest.Test(t, func(t *testing.T) {
			h, objects := newStuckHarness(t, c.kind, func(h *harness) { h.putPod(c.owner, c.labels, c.container) })
			assert.Equal(t, c.want, h.run(objects...).Elapsed, name)
		})
	}
}

func TestPodThatBlocksAStatefulSetIsNamedAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, objects := newStuckHarness(t, "StatefulSet", func(h *harness) {
			h.putPod("StatefulSet x/d", `controller-revision-hash: "1"`, crashLoop)
			h.cluster.change("StatefulSet x/d", func(u *unstructured.Unstructured) {
				u.Object["status"] = map[string]any{"updateRevision": "2", "observedGeneration": u.GetGeneration()}
			})
		})
		r := h.run(objects...)
		assert.Equal(t, []string{"StatefulSet.apps x/d: the StatefulSet doesn't replace broken Pods that have an earlier template. " +
			"The run waits until they recover, or until you delete them: d-1"}, r.Warnings)
		assert.True(t, slices.ContainsFunc(h.events, func(e Event) bool { return e.Type == EventWarning && e.Elapsed == 3*time.Second }))
	})
}

func TestFailFastIgnoresPodsFromBeforeTheWrite(t *testing.T) {
	for written, want := range map[string]time.Duration{"2025-12-31T23:59:59Z": 3 * time.Second, "2026-01-01T00:00:01Z": 5 * time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			h, _ := newStuckHarness(t, "Deployment", func(h *harness) {
				h.putPod("ReplicaSet x/d-2", "", crashLoop)
				h.cluster.change("Deployment x/d", func(u *unstructured.Unstructured) {
					_ = unstructured.SetNestedSlice(u.Object, []any{map[string]any{"operation": "Apply", "time": written}}, "metadata", "managedFields")
				})
			})
			h.cluster.put(t, aDeployment)
			assert.Equal(t, want, h.run(h.cluster.over(t, plan.OpUpdate, strings.Replace(aDeployment, "spec: {", "spec: {replicas: 2, ", 1))).Elapsed)
		})
	}
}

func TestFailFastLetsAJobOfAnotherManifestFinish(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, objects := newStuckHarness(t, "Deployment", func(h *harness) { h.putPod("ReplicaSet x/d-2", "", crashLoop) })
		const old = "{apiVersion: v1, kind: ConfigMap, metadata: {name: old, namespace: x}}"
		h.cluster.put(t, old)
		job := creates(t, aJob)[0]
		job.Manifest, h.exec.Sessions["other"] = "other", newFakeSession()
		h.completeJobAfter(30 * time.Second)
		h.crashAgainAfter(time.Minute)
		r := h.run(append(objects, job, h.cluster.over(t, plan.OpDelete, old))...)
		assert.Equal(t, 63*time.Second, r.Elapsed, "after the Job, and one more crash")
		assert.Equal(t, VerdictFailed, r.Verdict)
		assert.Equal(t, map[string]Outcome{"d": OutcomeFailed, "j": OutcomeApplied, "old": OutcomeSkipped}, outcomes(r))
		assert.True(t, of(r, "j").Ready)
		assert.True(t, h.cluster.has("ConfigMap x/old"))
	})
}

func TestFailFastFinishesAReplacement(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, objects := newStuckHarness(t, "Deployment", func(h *harness) { h.putPod("ReplicaSet x/d-2", "", crashLoop) })
		h.cluster.put(t, strings.Replace(aJob, "name: j,", "name: j, finalizers: [slow],", 1))
		time.AfterFunc(20500*time.Millisecond, func() { h.cluster.remove("Job x/j") })
		h.completeJobAfter(25 * time.Second)
		h.crashAgainAfter(40 * time.Second)
		r := h.run(append(objects, h.cluster.over(t, plan.OpReplace, aJob))...)
		assert.Equal(t, 43*time.Second, r.Elapsed)
		assert.True(t, h.cluster.has("Job x/j"))
	})
}

func TestStuckHookLetsAJobFinish(t *testing.T) {
	for name, writeDelay := range map[string]time.Duration{"written": 0, "being written": 7 * time.Second} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := newHarness(t)
				h.cluster.delay = writeDelay
				h.exec.Policy.Stuck = wait.FailIfStuck
				h.exec.Gates = map[string]Gate{order.GateBefore("other"): func(_ context.Context, report func(Event)) error {
					time.Sleep(5 * time.Second)
					report(Event{Type: EventFailed, Stuck: true})
					return errors.New("the hook is stuck")
				}}
				h.completeJobAfter(30500 * time.Millisecond)
				r := h.runStaged(t.Context(), []order.Stage{{Manifest: "j"}, {Manifest: "d"}, {Manifest: "other", Before: true}}, creates(t, aJob)[0], creates(t, aDeployment)[0])
				assert.True(t, of(r, "j").Ready)
				assert.Equal(t, 31*time.Second, r.Elapsed, "the Deployment isn't awaited")
			})
		})
	}
}

func TestStuckObjectIsReportedOnceAndMayRecover(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, objects := newStuckHarness(t, "Deployment", func(h *harness) { h.putPod("ReplicaSet x/d-2", "", crashLoop) })
		h.exec.Policy.Stuck = wait.WarnIfStuck
		time.AfterFunc(time.Minute, h.recoverPod)
		r := h.run(objects...)
		assert.Equal(t, VerdictDone, r.Verdict)
		assert.Equal(t, []string{"Deployment.apps x/d: its new Pods keep crashing. Unless they recover, the run only waits for the timeout of 5m0s"}, r.Warnings)
		assert.True(t, slices.ContainsFunc(h.events, func(e Event) bool { return e.Type == EventWarning && e.Stuck && e.Elapsed == 3*time.Second }))
	})
}

func TestFailFastReportsAMissingRightOnce(t *testing.T) {
	for _, denied := range []string{"list Pod", "list ReplicaSet"} {
		synctest.Test(t, func(t *testing.T) {
			h, objects := newStuckHarness(t, "Deployment", func(h *harness) { h.putPod("ReplicaSet x/d-2", "", crashLoop) })
			h.cluster.refuse = func(call string) error {
				if strings.HasPrefix(call, denied) {
					return serverError(403, "Forbidden", "denied")
				}
				return nil
			}
			r := h.run(objects...)
			assert.Equal(t, 5*time.Minute, r.Elapsed)
			assert.Equal(t, []string{"Deployment.apps x/d: --fail-fast can't check its Pods, so the run waits as usual: denied"}, r.Warnings)
		})
	}
}

func TestFailFastEndsTheWaitForAnUnchangedWorkload(t *testing.T) {
	const config = "{apiVersion: v1, kind: ConfigMap, metadata: {name: %s, namespace: x}}"
	for written, want := range map[string]time.Duration{
		fmt.Sprintf(config, "unused"): 3 * time.Second,
		aJob:                          63 * time.Second,
		fmt.Sprintf(config, "used"):   63 * time.Second,
	} {
		synctest.Test(t, func(t *testing.T) {
			h, _ := newStuckHarness(t, "Deployment", func(h *harness) {
				h.putPod("ReplicaSet x/d-2", "", crashLoop)
				h.changePod("spec", "{volumes: [{configMap: {name: used}}]}")
			})
			if written == aJob {
				h.completeJobAfter(30 * time.Second)
			}
			h.crashAgainAfter(time.Minute)
			old := fmt.Sprintf(config, "old")
			h.cluster.put(t, aDeployment)
			h.cluster.put(t, old)
			r := h.run(append(creates(t, written), h.cluster.over(t, plan.OpNone, aDeployment), h.cluster.over(t, plan.OpDelete, old))...)
			assert.Equal(t, want, r.Elapsed, written)
			assert.Contains(t, of(r, "d").Reason, "its Pods keep crashing")
		})
	}
}

func TestKubeletWarningIsShownAndEndsTheRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, objects := newStuckHarness(t, "Deployment", func(h *harness) {
			h.putPod("ReplicaSet x/d-2", "", "{name: c, state: {waiting: {reason: ContainerCreating}}}")
			h.cluster.put(t, fmt.Sprintf(`{apiVersion: v1, kind: Event, metadata: {name: e, namespace: x}, type: Warning, reason: FailedMount,
  message: 'secret "tls" not found', involvedObject: {uid: %s}}`, h.uid("Pod x/d-1")))
		})
		r := h.run(objects...)
		first := slices.IndexFunc(h.events, func(e Event) bool { return strings.Contains(e.Reason, `"tls" not found`) })
		assert.Equal(t, 13*time.Second, h.events[first].Elapsed)
		assert.Equal(t, 73*time.Second, r.Elapsed)
		assert.Contains(t, of(r, "d").Reason, "can't mount a volume")
	})
}

func (h *harness) changePod(field, value string) {
	h.cluster.change("Pod x/d-1", func(u *unstructured.Unstructured) {
		u.Object[field] = load(h.t, "{apiVersion: v1, kind: Pod, metadata: {name: p}, v: "+value+"}").Body["v"]
	})
}

func (h *harness) crashAgainAfter(delay time.Duration) {
	time.AfterFunc(delay, func() { h.changePod("status", "{containerStatuses: ["+strings.Replace(crashLoop, "3", "4", 1)+"]}") })
}

func (h *harness) completeJobAfter(delay time.Duration) {
	time.AfterFunc(delay, func() {
		h.cluster.change("Job x/j", func(u *unstructured.Unstructured) { setCondition(u, "Complete", "True", "", "") })
	})
}

// withoutLimits is for the tests about other parts of a wait. Package wait tests the limits.
func withoutLimits(p Policy) Policy {
	p.Limits = wait.Limits{}
	return p
}
