package apply

import (
	"cmp"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

const (
	widgetType  = "apiVersion: example.org/v1, kind: Widget"
	rolloutType = "apiVersion: argoproj.io/v1alpha1, kind: Rollout"
	gatewayType = "apiVersion: gateway.networking.k8s.io/v1, kind: Gateway"
	noAddress   = "conditions: [{type: Programmed, status: 'False', reason: AddressNotAssigned}]"
)

// operated describes a custom resource named a, and what its operator does.
type operated struct {
	objectType string
	// before is the status of an existing object. Without it and op, the run creates the object.
	op     plan.Op
	before string
	// answers has the operator's statuses by the second.
	answers map[int]string
}

func (c operated) plan(t *testing.T, h *harness) *plan.Object {
	t.Helper()
	head := "{" + cmp.Or(c.objectType, widgetType) + ", metadata: {name: a, namespace: x, annotations: {kapp.k14s.io/change-group: first}}, "
	o := creates(t, head+"spec: {size: 2}}")[0]
	if c.op != plan.OpNone || c.before != "" {
		h.cluster.put(t, head+"spec: {size: 1}, status: {"+c.before+"}}")
		o = h.cluster.over(t, c.op, head+"spec: {size: 2}}")
	}
	o.Mapping.Subresources = sets.New("status")
	for second, text := range c.answers {
		status := fixture.Body(t, head+"status: {"+text+"}}")["status"]
		timer := time.AfterFunc(time.Duration(second)*time.Second, func() {
			h.cluster.change(o.Ref.Kind+" x/a", func(u *unstructured.Unstructured) { u.Object["status"] = status })
		})
		t.Cleanup(func() { timer.Stop() })
	}
	return o
}

func TestWaitForAnOperator(t *testing.T) {
	type at = map[int]string
	const running, pending, failed = "phase: Running", "phase: Pending", "phase: Failed"
	const update, unready = plan.OpUpdate, "conditions: [{type: Ready, status: 'False'}]"
	shorten := func(p *Policy, _ *plan.Object) { p.ObjectTimeout = 20 * time.Second }
	for name, c := range map[string]struct {
		operated
		change func(*Policy, *plan.Object)
		want   string
	}{
		"silence":              {operated{}, nil, "done 5s"},
		"silent Rollout":       {operated{objectType: rolloutType}, nil, "done 35s"},
		"kind without status":  {operated{}, func(_ *Policy, o *plan.Object) { o.Mapping.Subresources = nil }, "ready 0s"},
		"never answers":        {operated{objectType: "apiVersion: monitoring.coreos.com/v1, kind: ServiceMonitor"}, nil, "ready 0s"},
		"no subresource":       {operated{objectType: "apiVersion: velero.io/v1, kind: Schedule", answers: at{1: failed}}, func(_ *Policy, o *plan.Object) { o.Mapping.Subresources = nil }, "failed 1m1s"},
		"no address":           {operated{objectType: gatewayType, answers: at{1: noAddress}}, nil, "done 2m0s"},
		"no address, timeout":  {operated{objectType: gatewayType, answers: at{1: noAddress}}, shorten, "done 20s"},
		"stays paused":         {operated{op: update, before: "observedGeneration: 1, phase: Paused"}, nil, "done 5s"},
		"resumed":              {operated{op: update, before: "observedGeneration: 1, phase: Paused", answers: at{2: failed}}, nil, "failed 1m2s"},
		"no wait":              {operated{}, func(p *Policy, _ *plan.Object) { p.NoWait = true }, "done 0s"},
		"hook":                 {operated{}, func(p *Policy, _ *plan.Object) { p.AwaitsOperators = false }, "ready 0s"},
		"success":              {operated{answers: at{1: pending, 90: running}}, nil, "ready 1m33s"},
		"endless progress":     {operated{answers: at{1: pending}}, nil, "done 2m0s"},
		"progress, timeout":    {operated{answers: at{1: pending}}, shorten, "done 20s"},
		"progress, end of run": {operated{answers: at{1: pending}}, func(p *Policy, _ *plan.Object) { p.Timeout = time.Minute }, "done 1m0s"},
		"lasting failure":      {operated{answers: at{1: failed}}, nil, "failed 1m1s"},
		"passing failure":      {operated{answers: at{1: failed, 50: running}}, nil, "ready 53s"},
		"failure, timeout":     {operated{answers: at{1: failed}}, shorten, "done 20s"},
		"changing signs":       {operated{answers: at{1: pending, 60: failed, 100: pending}}, nil, "done 2m0s"},
		"kstatus, timeout":     {operated{answers: at{1: unready}}, shorten, "failed 20s"},
		"no status before":     {operated{op: update}, nil, "ready 0s"},
		"unanswered update":    {operated{op: update, before: running}, nil, "done 5s"},
		"breaking update":      {operated{op: update, before: running, answers: at{2: failed}}, nil, "failed 1m2s"},
		"failed before":        {operated{op: update, before: failed}, nil, "done 0s"},
		"pending before":       {operated{op: update, before: pending}, nil, "done 0s"},
		"repeated job":         {operated{op: plan.OpNone, before: failed}, func(_ *Policy, o *plan.Object) { o.Awaited = true }, "failed 1m0s"},
		"abort":                {operated{objectType: rolloutType, answers: at{1: "phase: Progressing", 200: "phase: Degraded"}}, nil, "failed 3m20s"},
		"pause":                {operated{objectType: rolloutType, answers: at{2: "phase: Paused"}}, nil, "done 3s"},
		"scaling before":       {operated{rolloutType, update, "phase: Progressing", at{9: "phase: Degraded"}}, nil, "failed 9s"},
		"aborted before":       {operated{rolloutType, update, "phase: Degraded", nil}, nil, "done 0s"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := newHarness(t)
				o := c.plan(t, h)
				if c.change != nil {
					c.change(&h.exec.Policy, o)
				}
				r := h.run(o)
				word := string(r.Verdict)
				if of(r, "a").Ready {
					word = "ready"
				}
				assert.Equal(t, c.want, fmt.Sprint(word, " ", r.Elapsed))
			})
		})
	}
}

func TestSilentOperatorsAreAwaitedSideBySide(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var all []*plan.Object
		for i := range 50 {
			all = append(all, creates(t, fmt.Sprintf("{%s, metadata: {name: w%d, namespace: x}}", widgetType, i))...)
			all[i].Mapping.Subresources = sets.New("status")
		}
		r := newHarness(t).run(all...)
		assert.Equal(t, 5*time.Second, r.Elapsed)
		assert.Len(t, r.Warnings, 1)
	})
}

func TestLaterObjectMayCureAFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t)
		widget := operated{answers: map[int]string{1: "phase: Failed", 255: "phase: Running"}}.plan(t, h)
		job := creates(t, "{apiVersion: batch/v1, kind: Job, metadata: {name: j, namespace: x, annotations: {kapp.k14s.io/change-rule: upsert after upserting first}}}")[0]
		time.AfterFunc(200*time.Second, func() { h.cluster.change("Job x/j", complete) })
		r := h.run(widget, job)
		assert.True(t, of(r, "a").Ready)
		assert.Equal(t, 200*time.Second-maxOperatorLead, of(r, "j").Elapsed)
	})
}

func TestWorkloadStaysUntilItsSuccessorIsReady(t *testing.T) {
	const namesake = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: a, namespace: x}}"
	paused := operated{rolloutType, plan.OpNone, "phase: Paused", nil}
	for name, c := range map[string]struct {
		operated
		old   string
		stays bool
	}{
		"ready":            {operated{objectType: rolloutType, answers: map[int]string{1: "phase: Healthy"}}, aDeployment, false},
		"silent":           {operated{objectType: rolloutType}, aDeployment, true},
		"paused":           {operated{objectType: rolloutType, answers: map[int]string{1: "phase: Paused"}}, aDeployment, true},
		"still paused":     {paused, namesake, true},
		"another workload": {paused, aDeployment, false},
		"a Job":            {operated{objectType: rolloutType}, aJob, false},
		"no workload":      {operated{op: plan.OpNone, before: "phase: Failed"}, namesake, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := newHarness(t)
				next := c.plan(t, h)
				if next.Live != nil {
					(&unstructured.Unstructured{Object: next.Live}).SetGeneration(5)
				}
				old := h.cluster.put(t, c.old)
				h.run(next, h.cluster.over(t, plan.OpDelete, c.old))
				assert.Equal(t, c.stays, h.cluster.has(old.GetKind()+" x/"+old.GetName()))
			})
		})
	}
}

func TestHostsKeepTheirServerWhileAGatewayHasNoAddress(t *testing.T) {
	const ingress = `{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: old, namespace: x},
  spec: {rules: [{host: %q, http: {paths: [{backend: {service: {name: s}}}]}}]}}`
	const route = `{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: %s, namespace: x},
  spec: {parentRefs: [{name: %s}], hostnames: [shop.example], rules: [{backendRefs: [{name: s}]}]}}`
	for old, stays := range map[string]bool{
		fmt.Sprintf(ingress, "shop.example"): true,
		fmt.Sprintf(ingress, "*.example"):    true,
		fmt.Sprintf(ingress, "blog.example"): false,
		fmt.Sprintf(route, "old", "other"):   true,
		fmt.Sprintf(route, "old", "a"):       false,
		"{" + gatewayType + ", metadata: {name: old, namespace: x}, spec: {listeners: [{name: http}]}}": true,
	} {
		firstRun := operated{objectType: gatewayType, answers: map[int]string{1: noAddress}}
		secondRun := operated{objectType: gatewayType, before: noAddress}
		for _, c := range []operated{firstRun, secondRun} {
			synctest.Test(t, func(t *testing.T) {
				h := newHarness(t)
				gateway := c.plan(t, h)
				gateway.Desired.Body["spec"] = map[string]any{"listeners": []any{map[string]any{"name": "http"}}}
				kind := h.cluster.put(t, old).GetKind()
				h.run(gateway, creates(t, fmt.Sprintf(route, "new", "a"))[0], h.cluster.over(t, plan.OpDelete, old))
				assert.Equal(t, stays, h.cluster.has(kind+" x/old"), old)
			})
		}
	}
}

func TestTrafficStaysWhileItsTargetIsUnchecked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t)
		rollout := operated{objectType: rolloutType}.plan(t, h)
		service := creates(t, "{apiVersion: v1, kind: Service, metadata: {name: s, namespace: x}}")[0]
		service.Handover = plan.Handover{MovesTraffic: true, Waits: []plan.Wait{{For: rollout.Ref, Until: plan.UntilReady}}}
		assert.Equal(t, OutcomeSkipped, of(h.run(rollout, service), "s").Outcome)
	})
}
