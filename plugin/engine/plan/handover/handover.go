package handover

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// Planner adds handovers to plans.
type Planner struct {
	Pods *pods.Reader
	// Staying has the objects that have left the files, and that are no objects of the plan.
	Staying []Departing
	// Missing has the recorded objects that have left the files, and that no longer exist.
	Missing sets.Set[object.Ref]
	// Unselected has the objects of the manifests that aren't part of the run.
	Unselected sets.Set[object.Ref]
	// OtherRoutes are live Ingresses and routes outside the run.
	OtherRoutes []*unstructured.Unstructured
	// The server refuses the next holders of Exchanges. Those of PossibleExchanges may report the collision after their
	// write.
	Exchanges, PossibleExchanges []Exchange
	// NoWait is set if the run doesn't wait until objects are ready.
	NoWait bool
	Options
}

// Options say what a run can do for a handover.
type Options struct {
	// ExplainUnprunable returns why the run can't prune a workload that has left the files of its project. It
	// returns "" for a workload outside the project, and may be nil.
	ExplainUnprunable func(context.Context, object.Ref) (string, error)
	// DeletesGovernorsFirst deletes a quota or an admission rule before the objects that it governs are written.
	DeletesGovernorsFirst bool
	// RecreatesGovernors creates such an object again if the run fails.
	RecreatesGovernors bool
	// SuspectsDeletions also counts departing Jobs and NetworkPolicies as governors, since they may have caused an outage.
	SuspectsDeletions bool
}

// Departing is a live object that has left the files.
type Departing struct {
	Ref  object.Ref
	Live map[string]any
	// WhyStays is empty if only the lack of --prune keeps it.
	WhyStays string
	// isMissing is set for a deleted workload whose Pods still exist. Live is nil then.
	isMissing bool
	// deletion is nil unless the plan deletes it, or refuses to.
	deletion *plan.Object
}

// search is one plan with what was read for it.
type search struct {
	Planner
	plan *plan.Plan
	view *view.View
	// desired also has the omitted objects.
	desired             map[object.Ref]*plan.Object
	omitted             sets.Set[*plan.Object]
	departing           map[object.Ref]*Departing
	hasDepartingService bool
	// obstacle is the first object whose refusal keeps all departing ones, or nil.
	obstacle *plan.Object
	// starting has the workloads that traffic can wait for, by namespace.
	starting func() map[string]*kinds.LabelIndex[*plan.Object]
	routes   func() (before, after *view.Routes)
}

// Plan sets the handovers of a plan's objects, and refuses the objects whose rival or current holder stays.
func (p Planner) Plan(ctx context.Context, current *plan.Plan) error {
	for _, d := range p.Staying {
		current.Lingering = append(current.Lingering, &plan.Object{Ref: d.Ref, Live: d.Live})
	}
	if !current.Writes() {
		return nil
	}
	s := p.newSearch(current)
	if err := s.planRivals(ctx); err != nil {
		return err
	}
	if err := s.planExchanges(ctx); err != nil {
		return err
	}
	if err := s.planGovernors(ctx); err != nil {
		return err
	}
	s.planTraffic(ctx)
	return nil
}

func (p Planner) newSearch(current *plan.Plan) *search {
	s := &search{
		Planner:   p,
		plan:      current,
		view:      view.New(p.Pods, current),
		desired:   map[object.Ref]*plan.Object{},
		omitted:   sets.New(current.Omitted...),
		departing: map[object.Ref]*Departing{},
	}
	s.starting = sync.OnceValue(func() map[string]*kinds.LabelIndex[*plan.Object] { return indexStarting(current) })
	s.routes = sync.OnceValues(s.indexRoutes)
	for _, o := range slices.Concat(current.Omitted, current.Objects) {
		if !o.IsRemovedFromFiles() {
			s.desired[o.Ref] = o
		}
	}
	for _, d := range p.Staying {
		s.addDeparting(d)
	}
	for _, o := range current.Objects {
		if o.IsRemovedFromFiles() {
			s.addDeparting(Departing{Ref: o.Ref, Live: o.Live, deletion: o})
		}
		if s.obstacle == nil && keepsDeletions(o) {
			s.obstacle = o
		}
	}
	return s
}

func (s *search) addDeparting(d Departing) {
	s.departing[d.Ref] = &d
	s.hasDepartingService = s.hasDepartingService || d.Ref.GroupKind() == kinds.Service
}

// tolerate turns a missing right into a note, and returns any other error.
func (s *search) tolerate(question string, err error) error {
	if cluster.IsFailedRead(err) {
		return fmt.Errorf("check whether %s: %w", question, err)
	}
	if err != nil {
		s.plan.Remarks.Add(plan.Caution(plan.TypeOrder, "not checked: whether %s: %v", question, err))
	}
	return nil
}

// findResult returns an object as it will be after the run, or nil. An object of the files needs no request.
func (s *search) findResult(ctx context.Context, ref object.Ref) (map[string]any, error) {
	o := s.desired[ref]
	if o != nil {
		return readResult(o), nil
	}
	return s.view.FindLive(ctx, ref)
}

// readResult returns a desired object as it will be after the run.
func readResult(o *plan.Object) map[string]any {
	if o.Op.Writes() {
		return o.PredictResult()
	}
	return o.Desired.Body
}
