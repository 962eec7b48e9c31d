package handover_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/handover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// scenario changes the live objects before into the desired objects after.
type scenario struct {
	before, after string
	// others only exist in the cluster.
	others string
	// adjust changes the plan, or the choices of the user.
	adjust func(*plan.Plan, *handover.Planner)
	// forbidden and failing are kinds that can't be listed.
	forbidden, failing string
	want               []string
}

type stubCluster struct {
	pods.Client
	scenario
	live  []object.Object
	lists int
}

func (s *stubCluster) Mapping(_ context.Context, gk schema.GroupKind, version string) (cluster.Mapping, error) {
	return cluster.Mapping{GVK: gk.WithVersion(version)}, nil
}

func (s *stubCluster) List(_ context.Context, m cluster.Mapping, o cluster.ListOptions) (out []*unstructured.Unstructured, _ error) {
	s.lists++
	switch m.GVK.Kind {
	case s.forbidden:
		return nil, apierrors.NewForbidden(schema.GroupResource{Resource: "things"}, "", errors.New("no right"))
	case s.failing:
		return nil, errors.New("timeout")
	}
	for _, live := range s.live {
		if ref := live.Ref(); ref.GroupKind() == m.GVK.GroupKind() && ref.Namespace == o.Namespace {
			out = append(out, &unstructured.Unstructured{Object: live.Body})
		}
	}
	return out, nil
}

// run returns a line for each handover, refusal and warning, and the number of requests.
func (s scenario) run(t *testing.T) (lines []string, lists int) {
	t.Helper()
	p := planner.Against(fixture.Objects(t, s.after), fixture.Objects(t, s.before), nil, nil)
	stub := &stubCluster{scenario: s, live: fixture.Objects(t, s.before+s.others)}
	settings := handover.Planner{Pods: pods.NewReader(stub)}
	if s.adjust != nil {
		s.adjust(p, &settings)
	}
	if err := settings.Plan(t.Context(), p); err != nil {
		return []string{"error: " + err.Error()}, stub.lists
	}
	for _, o := range p.Objects {
		lines = append(lines, describe(o)...)
	}
	return append(lines, p.Remarks.Mistakes().Messages()...), stub.lists
}

func describe(o *plan.Object) (lines []string) {
	name, h := o.Ref.Kind+" "+o.Ref.Name, o.Handover
	for _, w := range h.Waits {
		lines = append(lines, fmt.Sprintf("%s after %s %s is %s", name, w.For.Kind, w.For.Name, w.Until))
	}
	for _, other := range h.OtherWriters {
		lines = append(lines, name+" starts beside "+other.Ref.Name)
	}
	switch {
	case h.ReadErr != nil:
		lines = append(lines, "unread: "+h.ReadErr.Error())
	case o.Ownership.HasRival:
		_, wayOn, _ := strings.Cut(o.Reason, "\n")
		lines = append(lines, name+" is refused. "+wayOn)
	case h.StopsFirst():
		lines = append(lines, name+" stops first: "+h.Shared)
	case h.WhyUnawaited != "":
		lines = append(lines, name+" doesn't wait: "+h.WhyUnawaited)
	case h.MovesTraffic && len(h.Waits) == 0:
		lines = append(lines, name+" moves traffic")
	}
	return lines
}

func checkScenarios(t *testing.T, all map[string]scenario) {
	t.Helper()
	for name, s := range all {
		t.Run(name, func(t *testing.T) {
			got, _ := s.run(t)
			assert.ElementsMatch(t, s.want, got)
		})
	}
}

func lines(all ...string) []string { return all }

// edit changes the planned object with a kind and a name, such as "Deployment web".
func edit(t *testing.T, name string, change func(*plan.Object)) func(*plan.Plan, *handover.Planner) {
	t.Helper()
	return func(p *plan.Plan, _ *handover.Planner) {
		i := slices.IndexFunc(p.Objects, func(o *plan.Object) bool { return o.Ref.Kind+" "+o.Ref.Name == name })
		require.GreaterOrEqual(t, i, 0)
		change(p.Objects[i])
	}
}

func newObject(version, kind, name, fields string) string {
	return fmt.Sprintf("---\n{apiVersion: %s, kind: %s, metadata: {name: %s, namespace: x}, %s}\n", version, kind, name, fields)
}

// newWorkload returns a workload whose Pods have the label app. container and pod are additional fields.
func newWorkload(kind, name, app, container, pod string) string {
	return newObject("apps/v1", kind, name, fmt.Sprintf(
		"spec: {replicas: 1, selector: {matchLabels: {app: %s}}, template: {metadata: {labels: {app: %[1]s}}, spec: {containers: [{name: c, image: i-1, %s}], %s}}}", app, container, pod))
}

// newPod returns a ready Pod of a Deployment.
func newPod(deployment, app, spec string) string {
	return fmt.Sprintf("---\n{apiVersion: v1, kind: Pod, metadata: {name: %s-h-1, namespace: x, labels: {app: %s, pod-template-hash: h}, "+
		"ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: %[1]s-h, uid: u, controller: true}]}, spec: {%[3]s}, "+
		"status: {phase: Running, conditions: [{type: Ready, status: 'True'}]}}\n", deployment, app, spec)
}
