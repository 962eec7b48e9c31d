package handover

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

// Planner adds handovers to plans.
type Planner struct {
	Pods *pods.Reader
	// Staying has the workloads that have left the files, and that are no objects of the plan.
	Staying []Departing
	// NoWait is set if the run doesn't wait until objects are ready.
	NoWait bool
}

// Departing is a live workload that has left the files.
type Departing struct {
	Ref  object.Ref
	Live map[string]any
	// WhyStays is empty if only the lack of --prune keeps it.
	WhyStays string
	// deletion is nil unless the plan deletes it, or refuses to.
	deletion *plan.Object
}

// search is one plan with what was read for it.
type search struct {
	Planner
	plan *plan.Plan
	// desired also has the omitted objects.
	desired   map[object.Ref]*plan.Object
	lists     map[listKey]map[object.Ref]map[string]any
	readyPods map[string]*kinds.LabelIndex[map[string]any]
	// starting has the workloads that traffic can wait for, by namespace.
	starting func() map[string]*kinds.LabelIndex[*plan.Object]
	// deletedBackends has the Services of the deleted Ingresses and routes, by host.
	deletedBackends func() map[listKey]map[string][]object.Ref
}

type listKey struct {
	kind      schema.GroupKind
	namespace string
}

// Plan sets the handovers of a plan's objects, and refuses the workloads that would run beside a rival.
func (p Planner) Plan(ctx context.Context, current *plan.Plan) error {
	if !current.Writes() {
		return nil
	}
	s := &search{
		Planner:   p,
		plan:      current,
		desired:   map[object.Ref]*plan.Object{},
		lists:     map[listKey]map[object.Ref]map[string]any{},
		readyPods: map[string]*kinds.LabelIndex[map[string]any]{},
	}
	s.starting = sync.OnceValue(func() map[string]*kinds.LabelIndex[*plan.Object] { return indexStarting(current) })
	s.deletedBackends = sync.OnceValue(func() map[listKey]map[string][]object.Ref {
		return indexDeletedBackends(current)
	})
	for _, o := range slices.Concat(current.Omitted, current.Objects) {
		if !o.IsRemovedFromFiles() {
			s.desired[o.Ref] = o
		}
	}
	if err := s.planRivals(ctx); err != nil {
		return err
	}
	s.planTraffic(ctx)
	return nil
}

// tolerate turns a missing right into a warning, and returns any other error.
func (s *search) tolerate(question string, err error) error {
	if cluster.IsFailedRead(err) {
		return fmt.Errorf("check whether %s: %w", question, err)
	}
	if err != nil {
		s.plan.Findings.Add(plan.Caution(plan.TypeOrder, "not checked: whether %s: %v", question, err))
	}
	return nil
}

// findLive returns a live object, or nil if it doesn't exist.
func (s *search) findLive(ctx context.Context, ref object.Ref) (map[string]any, error) {
	key := listKey{ref.GroupKind(), ref.Namespace}
	if s.lists[key] == nil {
		all, err := s.Pods.ListKind(ctx, key.kind, key.namespace)
		if err != nil {
			return nil, err
		}
		s.lists[key] = map[object.Ref]map[string]any{}
		for _, u := range all {
			s.lists[key][object.Ref{
				Group:     ref.Group,
				Kind:      ref.Kind,
				Namespace: ref.Namespace,
				Name:      u.GetName(),
			}] = u.Object
		}
	}
	return s.lists[key][ref], nil
}

// findResult returns an object as it will be after the run, or nil. An object of the files needs no request.
func (s *search) findResult(ctx context.Context, ref object.Ref) (map[string]any, error) {
	o := s.desired[ref]
	if o != nil {
		return readResult(o), nil
	}
	return s.findLive(ctx, ref)
}

// readResult returns a desired object as it will be after the run.
func readResult(o *plan.Object) map[string]any {
	if o.Op.Writes() {
		return o.PredictResult()
	}
	return o.Desired.Body
}

func rollsOut(ref object.Ref) bool { return kinds.FindWorkload(ref.GroupKind()).RollsOut }

// countReplicas returns the number of Pods that a workload wants. It is 1 for a DaemonSet.
func countReplicas(body map[string]any) int64 {
	if body == nil {
		return 0
	}
	replicas, _ := cmp.Or(object.Field(body, "spec", "replicas"), any(int64(1))).(int64)
	return replicas
}
