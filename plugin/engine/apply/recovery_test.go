package apply

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

const settings = "{apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: x}}"

// deploymentWith returns the Deployment d with a value in its Pod template.
func deploymentWith(account string) string {
	return `{apiVersion: apps/v1, kind: Deployment, metadata: {name: d, namespace: x}, spec: {selector: {matchLabels: {app: d}},
  template: {spec: {serviceAccountName: ` + account + `, containers: [{name: c, image: ` + account + `, envFrom: [{configMapRef: {name: settings}}]}]}}}}`
}

func TestOverwrittenWorkloadFailsTheRun(t *testing.T) {
	changed := plan.Difference{At: fields.Path([]string{"spec", "template", "spec", "serviceAccountName"}), Verdict: plan.VerdictChange, RestartsPods: true}
	drifted := func(manager string) plan.Difference {
		d := changed
		d.Verdict = plan.VerdictDrift
		d.Authors = []compare.Author{{Manager: manager, Operation: "Update"}}
		return d
	}
	for name, c := range map[string]struct {
		difference          plan.Difference
		later               string
		isResumed, isUndone bool
	}{
		"the earlier value":            {difference: changed, later: "old", isUndone: true},
		"a third value":                {difference: changed, later: "other", isUndone: true},
		"a person repeats a rollback":  {difference: drifted("kubectl-rollout"), later: "old", isUndone: true},
		"a controller repeats a value": {difference: drifted("operator"), later: "old"},
		"a resumed wait":               {isResumed: true, later: "old", isUndone: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			h := newHarness(t)
			h.cluster.put(t, deploymentWith("old"))
			h.cluster.put(t, settings)
			o := h.cluster.over(t, plan.OpUpdate, deploymentWith("new"))
			o.Differences = []plan.Difference{c.difference}
			if c.isResumed {
				h.cluster.put(t, deploymentWith("new"))
				o = h.cluster.over(t, plan.OpNone, deploymentWith("new"))
				o.Past.Awaited = true
			}
			time.AfterFunc(time.Minute, func() {
				h.cluster.change("Deployment x/d", func(u *unstructured.Unstructured) {
					u.Object["spec"] = load(t, deploymentWith(c.later)).Body["spec"]
					u.SetGeneration(u.GetGeneration() + 1)
					rollOut(u)
				})
			})
			r := h.run(o, h.cluster.over(t, plan.OpDelete, settings))
			assert.Equal(t, c.isUndone, of(r, "d").IsUndone, name)
			assert.Equal(t, c.isUndone, r.Verdict == VerdictFailed, name)
			assert.Equal(t, c.isUndone, h.cluster.has("ConfigMap x/settings"), name)
		})
	}
}

func TestRepairWaitsForTheNextRestart(t *testing.T) {
	exceedDeadline := func(u *unstructured.Unstructured) {
		u.Object["status"] = map[string]any{"observedGeneration": u.GetGeneration(), "conditions": []any{
			map[string]any{"type": "Progressing", "status": "False", "reason": "ProgressDeadlineExceeded"},
		}}
	}
	for name, c := range map[string]struct {
		write    plan.Op
		restart  func(h *harness)
		want     Outcome
		from, to time.Duration
	}{
		"the Pod recovers": {plan.OpUpdate, (*harness).recoverPod, OutcomeUnchanged, 65 * time.Second, 65 * time.Second},
		"it crashes again": {plan.OpUpdate, func(h *harness) {
			h.changePod("status", "{containerStatuses: ["+strings.Replace(crashLoop, "3", "4", 1)+"]}")
		}, OutcomeFailed, time.Minute, 73 * time.Second},
		"it never restarts":   {plan.OpUpdate, func(*harness) {}, OutcomeFailed, 6 * time.Minute, 363 * time.Second},
		"nothing is repaired": {plan.OpNone, func(*harness) {}, OutcomeFailed, 0, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			h := newHarness(t)
			h.cluster.put(t, settings)
			h.cluster.put(t, deploymentWith("old"))
			h.cluster.change("Deployment x/d", func(u *unstructured.Unstructured) {
				u.SetAnnotations(map[string]string{"deployment.kubernetes.io/revision": "1"})
				exceedDeadline(u)
			})
			h.cluster.put(t, `{apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: d-1, namespace: x,
  annotations: {deployment.kubernetes.io/revision: "1"}, ownerReferences: [{controller: true, uid: "`+h.uid("Deployment x/d")+`"}]}}`)
			h.putPod("ReplicaSet x/d-1", "", crashLoop)
			defer time.AfterFunc(time.Minute, func() { c.restart(h) }).Stop()
			workload := h.cluster.over(t, plan.OpNone, deploymentWith("old"))
			workload.Past.Awaited = true
			r := h.run(h.cluster.over(t, c.write, settings), workload)
			assert.Equal(t, c.want, of(r, "d").Outcome, name)
			assert.True(t, c.from <= r.Elapsed && r.Elapsed <= c.to, "%s: %s", name, r.Elapsed)
			assert.Zero(t, h.cluster.count("delete"), name)
		})
	}
}

func TestInquiryTellsWhetherTheRunOnlyWaits(t *testing.T) {
	for objects, want := range map[string]string{
		aDeployment:                    "",
		aDeployment + "\n---\n" + aJob: "it waits until Job.batch x/j has finished",
		settings:                       "it runs a hook or a test",
	} {
		synctest.Test(t, func(t *testing.T) {
			h := newHarness(t)
			ctx, stop := context.WithCancel(t.Context())
			inquiries, answer := make(chan func(string)), "no answer"
			h.exec.Inquiries = inquiries
			time.AfterFunc(time.Minute, func() {
				inquiries <- func(work string) {
					answer = work
					stop()
				}
			})
			h.exec.Gates = map[string]Gate{order.GateBehind("m"): func(ctx context.Context, _ func(Event)) error {
				<-ctx.Done()
				return ctx.Err()
			}}
			planned := creates(t, objects)
			graph, err := order.ForPlan(planned, nil)
			require.NoError(t, err)
			graph, err = graph.WithStages([]order.Stage{{Manifest: "m", Behind: true}})
			require.NoError(t, err)
			r, err := h.exec.Run(ctx, &plan.Plan{Objects: planned}, graph)
			require.NoError(t, err)
			assert.True(t, r.Interrupted)
			assert.Equal(t, want, answer)
		})
	}
}

func TestInterruptedWaitHidesSecretValues(t *testing.T) {
	const secret = "Kq7v-secret-Zp2m"
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t)
		ctx, stop := context.WithTimeout(t.Context(), time.Minute)
		defer stop()
		time.AfterFunc(time.Second, func() {
			h.cluster.change("Deployment x/d", func(u *unstructured.Unstructured) {
				u.Object["status"] = map[string]any{"observedGeneration": u.GetGeneration(), "conditions": []any{
					map[string]any{"type": "ReplicaFailure", "status": "True", "reason": "FailedCreate", "message": "a policy refuses " + secret},
				}}
			})
		})
		p := &plan.Plan{Objects: creates(t, aDeployment), Masker: mask.New(nil).WithSecrets(mask.NewSecrets(secret))}
		graph, err := order.ForPlan(p.Objects, nil)
		require.NoError(t, err)
		r, err := h.exec.Run(ctx, p, graph)
		require.NoError(t, err)
		assert.Contains(t, of(r, "d").Reason, "a policy refuses")
		assert.NotContains(t, of(r, "d").Reason, secret)
	})
}
