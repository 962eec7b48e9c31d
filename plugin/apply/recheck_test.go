package apply

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

func TestReadyWorkloadIsCheckedAgain(t *testing.T) {
	const old = "{apiVersion: v1, kind: ConfigMap, metadata: {name: old, namespace: x}}"
	const running, crashedOnce = "{name: c, state: {running: {}}}", "{name: c, state: {terminated: {exitCode: 1}}}"
	for name, c := range map[string]struct {
		before, after                            string
		keepsPods, staysReady, isDenied, deletes bool
		want                                     Outcome
	}{
		"before the end":              {before: running, after: crashLoop, want: OutcomeFailed},
		"before a deletion":           {before: running, after: crashLoop, deletes: true, want: OutcomeFailed},
		"one crash":                   {before: running, after: crashedOnce, deletes: true, want: OutcomeApplied},
		"crashes before it was ready": {before: crashLoop, after: crashLoop, want: OutcomeApplied},
		"its rule still holds":        {before: running, after: crashLoop, staysReady: true, want: OutcomeApplied},
		"its Pods weren't replaced":   {before: running, after: crashLoop, keepsPods: true, want: OutcomeApplied},
		"no right to list Pods":       {before: running, after: crashLoop, isDenied: true, want: OutcomeApplied},
	} {
		synctest.Test(t, func(t *testing.T) {
			h, _ := newStuckHarness(t, "Deployment", func(h *harness) { h.putPod("ReplicaSet x/d-2", "", c.before) })
			h.exec.Policy.Stuck = WarnIfStuck
			h.cluster.refuse = func(call string) error {
				if c.isDenied && strings.HasPrefix(call, "list Pod") {
					return serverError(403, "Forbidden", "denied")
				}
				return nil
			}
			time.AfterFunc(5*time.Second, func() { h.cluster.change("Deployment x/d", rollOut) })
			time.AfterFunc(20*time.Second, func() {
				if h.changePod("status", "{containerStatuses: ["+c.after+"]}"); !c.staysReady {
					h.cluster.change("Deployment x/d", func(u *unstructured.Unstructured) {
						unstructured.RemoveNestedField(u.Object, "status", "availableReplicas")
					})
				}
			})
			h.completeJobAfter(time.Minute)
			h.cluster.put(t, aDeployment)
			h.cluster.put(t, old)
			objects := append(creates(t, aJob), h.cluster.over(t, plan.OpUpdate, strings.Replace(aDeployment, "spec: {", "spec: {replicas: 1, ", 1)))
			if objects[1].Differences = []plan.Difference{{RestartsPods: !c.keepsPods}}; c.deletes {
				objects = append(objects, h.cluster.over(t, plan.OpDelete, old))
			}
			r, succeeds := h.run(objects...), c.want == OutcomeApplied
			assert.Equal(t, c.want, of(r, "d").Outcome, name)
			assert.Equal(t, succeeds, r.Succeeded["m"], name)
			assert.Equal(t, c.deletes && succeeds, !h.cluster.has("ConfigMap x/old"), name)
			assert.Equal(t, c.isDenied, strings.Contains(fmt.Sprint(r.Warnings), "not checked"), name)
			assert.Equal(t, time.Minute, r.Elapsed, name)
		})
	}
}
