package release

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// tracking builds the progress report of an apply.
type tracking struct {
	mu         sync.Mutex // protects the fields below once the apply has started
	clock      clock.PassiveClock
	every      time.Duration
	tell       func(api.Tracking)
	reportedAt time.Time
	fresh      bool // there are changes since the last report
	// panicked is the panic value of the listener. After a panic, the listener gets no more
	// reports.
	panicked any
	ops      []api.Operation
	stages   []map[object.Ref]steps
	count    map[string]int // operations with the same type and object
}

// steps are the indices of an object's operations in a stage, or -1.
type steps struct{ do, wait int }

// Types of operations.
const (
	opRecord         = "create-pending-release"
	opConclude       = "conclude-release"
	opStage          = "stage"
	opTrackReadiness = "track-readiness"
	opTrackAbsence   = "track-absence"
	opWaitExternal   = "wait-external"
)

// newTracking lists the operations of all stages.
func newTracking(s *Service, id identity, number int, stages []*stage, tell func(api.Tracking)) *tracking {
	t := &tracking{clock: s.clock(), every: s.ProgressEvery, tell: tell, count: map[string]int{}}
	if t.every == 0 {
		t.every = DefaultProgressEvery
	}
	behind := t.add(api.Operation{
		Category:  api.CategoryRelease,
		Type:      opRecord,
		Kind:      "Secret",
		Version:   "v1",
		Namespace: id.namespace,
		Name:      secretName(id.name, number),
	})
	for _, st := range stages {
		behind = t.addStage(st, behind)
	}
	t.add(api.Operation{
		Category:  api.CategoryRelease,
		Type:      opConclude,
		Kind:      "Secret",
		Version:   "v1",
		Namespace: id.namespace,
		Name:      secretName(id.name, number),
		DependsOn: []string{behind},
	})
	return t
}

// addStage adds the operations of a stage, which starts after the operation before. It returns
// the operation that stands for the end of the stage.
func (t *tracking) addStage(st *stage, before string) string {
	s := &stageOperations{tracking: t, stage: st, before: before, steps: map[object.Ref]steps{}}
	s.nodes = slices.Repeat([]nodeOperations{{first: -1}}, len(st.order.graph.Nodes))
	s.addGroups()
	for _, i := range st.order.sorted(st.plan.Objects) {
		s.addObject(i)
	}
	s.connect()
	t.stages = append(t.stages, s.steps)
	return t.add(api.Operation{
		Category:  api.CategoryMeta,
		Type:      opStage,
		Name:      string(st.name),
		DependsOn: append([]string{before}, s.last...),
	})
}

// stageOperations builds the operations of one stage.
type stageOperations struct {
	*tracking
	stage  *stage
	before string
	nodes  []nodeOperations // by node of the stage's graph
	steps  map[object.Ref]steps
	last   []string // the last operation of each object
}

// nodeOperations are the operations of one node of the graph.
type nodeOperations struct {
	first int // index of the first operation; -1 if the node has no operations
	// applied and ready are the IDs that dependants of the node wait for.
	applied, ready string
}

// addGroups adds an operation for each group that the rules of the package have added.
func (s *stageOperations) addGroups() {
	for k, name := range s.stage.order.groups {
		op := api.Operation{Category: api.CategoryMeta, Type: opStage, Name: string(s.stage.name) + " " + name}
		if _, ok := s.stage.order.external[name]; ok {
			op.Type = opWaitExternal
		}
		first := len(s.ops)
		id := s.add(op)
		s.nodes[s.stage.order.first+k] = nodeOperations{first: first, applied: id, ready: id}
	}
}

// addObject adds the change of an object, if there is one, and the wait for it.
func (s *stageOperations) addObject(i int) {
	o := s.stage.plan.Objects[i]
	node := &s.nodes[i]
	added := steps{-1, -1}
	first := len(s.ops)
	change := typeOf(o)
	if change != "" {
		added.do = first
		node.first = first
		node.applied = s.add(s.newOperation(o, api.CategoryResource, change))
		node.ready = node.applied
	}
	if !o.Strategy.NoWait && (change != "" || s.stage.requireAllReady) {
		wait := s.newOperation(o, api.CategoryTrack, opTrackReadiness)
		if o.Op == plan.OpDelete {
			wait.Type = opTrackAbsence
		}
		if change != "" {
			wait.DependsOn = []string{node.applied}
		}
		added.wait = len(s.ops)
		node.first = first
		node.ready = s.add(wait)
	}
	if node.ready != "" {
		s.last = append(s.last, node.ready)
	}
	s.steps[o.Ref] = added
}

// connect makes the first operation of each node depend on those of the nodes before it.
func (s *stageOperations) connect() {
	for i, node := range s.nodes {
		if node.first >= 0 {
			s.ops[node.first].DependsOn = s.dependencies(s.stage.order.graph.Nodes[i].After)
		}
	}
}

// dependencies returns the operations that edges point to. It falls back to the operation before the stage.
func (s *stageOperations) dependencies(edges []order.Edge) []string {
	var out []string
	for _, e := range edges {
		id := s.nodes[e.On].applied
		if e.Need > order.NeedApplied {
			id = s.nodes[e.On].ready
		}
		if id != "" && !slices.Contains(out, id) {
			out = append(out, id)
		}
	}
	if len(out) == 0 {
		return []string{s.before}
	}
	return out
}

// typeOf returns the type of an object's change, or "" if the object doesn't change.
func typeOf(o *plan.Object) string {
	switch o.Op {
	case plan.OpCreate:
		return "create"
	case plan.OpUpdate, plan.OpAdopt:
		return "update"
	case plan.OpReplace:
		return "recreate"
	case plan.OpDelete:
		return "delete"
	default:
		return ""
	}
}

func (t *tracking) newOperation(o *plan.Object, c api.OperationCategory, typ string) api.Operation {
	gvk := gvkOf(o)
	return api.Operation{
		Group:     gvk.Group,
		Version:   gvk.Version,
		Kind:      gvk.Kind,
		Namespace: o.Ref.Namespace,
		Name:      o.Ref.Name,
		Category:  c,
		Type:      typ,
	}
}

// add adds an operation and returns its ID.
func (t *tracking) add(op api.Operation) string {
	parts := []string{op.Type}
	for _, part := range []string{op.Group, op.Version, op.Kind, op.Namespace, op.Name} {
		if part != "" {
			parts = append(parts, part)
		}
	}
	key := strings.Join(parts, "/")
	op.Iteration = t.count[key]
	t.count[key]++
	op.ID = fmt.Sprintf("%s/%d", key, op.Iteration)
	op.Status = api.OperationPending
	if op.DependsOn == nil {
		op.DependsOn = []string{}
	}
	t.ops = append(t.ops, op)
	return op.ID
}

// set changes the status of an operation that hasn't ended.
func (t *tracking) set(i int, s api.OperationStatus) {
	if i < 0 || hasEnded(t.ops[i].Status) || t.ops[i].Status == s {
		return
	}
	t.ops[i].Status = s
	t.fresh = true
}

func hasEnded(s api.OperationStatus) bool {
	return s == api.OperationCompleted || s == api.OperationFailed || s == api.OperationCanceled
}

// setStatusByType changes the status of the release operation of a type.
func (t *tracking) setStatusByType(typ string, s api.OperationStatus) {
	for i := range t.ops {
		if t.ops[i].Category == api.CategoryRelease && t.ops[i].Type == typ {
			t.set(i, s)
		}
	}
}

// handleEvent updates the report after an event of a stage.
func (t *tracking) handleEvent(stage int, e apply.Event) {
	t.mu.Lock()
	defer t.mu.Unlock()
	s, ok := t.stages[stage][e.Ref()]
	if !ok || e.Name == "" {
		t.report(false)
		return
	}
	switch e.Type {
	case apply.EventStarted, apply.EventRetrying:
		t.set(s.do, api.OperationProgressing)
	case apply.EventApplied, apply.EventWaiting:
		t.set(s.do, api.OperationCompleted)
		t.set(s.wait, api.OperationProgressing)
	case apply.EventReady, apply.EventDeleted, apply.EventUnchanged:
		if e.Type == apply.EventUnchanged && !e.Ready {
			t.set(s.wait, api.OperationCanceled) // this status is final
		}
		t.set(s.do, api.OperationCompleted)
		t.set(s.wait, api.OperationCompleted)
	case apply.EventFailed, apply.EventRefused:
		if s.do < 0 || t.ops[s.do].Status == api.OperationCompleted {
			t.set(s.wait, api.OperationFailed) // its change is complete or wasn't necessary, so the wait has failed
		}
		t.set(s.do, api.OperationFailed)
		t.set(s.wait, api.OperationCanceled)
	case apply.EventSkipped, apply.EventKept, apply.EventLeft:
		t.set(s.do, api.OperationCanceled)
		t.set(s.wait, api.OperationCanceled)
	}
	t.report(false)
}

// end cancels operations that haven't started, and sends the last report.
func (t *tracking) end(ok bool) api.Tracking {
	t.mu.Lock()
	defer t.mu.Unlock()
	status := api.OperationCompleted
	if !ok {
		status = api.OperationFailed
	}
	t.settleMeta()
	t.setStatusByType(opConclude, status)
	for i := range t.ops {
		t.set(i, api.OperationCanceled)
	}
	t.report(true)
	return t.snapshot()
}

// begin sends the first report, after the pending revision was written.
func (t *tracking) begin() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.setStatusByType(opRecord, api.OperationCompleted)
	t.report(true)
}

// setExternalStatus updates the status of the wait for an external object.
func (t *tracking) setExternalStatus(st *stage, name string, s api.OperationStatus) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for i, op := range t.ops {
		if op.Type == opWaitExternal && op.Name == string(st.name)+" "+name {
			t.set(i, s)
		}
	}
	t.report(false)
}

// settleMeta completes operations that only group others, once those are complete.
func (t *tracking) settleMeta() {
	status := map[string]api.OperationStatus{}
	for _, op := range t.ops {
		status[op.ID] = op.Status
	}
	for again := true; again; {
		again = false
		for i, op := range t.ops {
			if op.Category != api.CategoryMeta || hasEnded(op.Status) {
				continue
			}
			done := !slices.ContainsFunc(op.DependsOn, func(id string) bool {
				return status[id] != api.OperationCompleted
			})
			if done && op.Type != opWaitExternal {
				t.set(i, api.OperationCompleted)
				status[op.ID] = api.OperationCompleted
				again = true
			}
		}
	}
}

// report sends the report if now is set or the interval is over.
func (t *tracking) report(now bool) {
	if t.tell == nil || (!now && (!t.fresh || t.clock.Since(t.reportedAt) < t.every)) {
		return
	}
	t.settleMeta()
	t.fresh = false
	t.reportedAt = t.clock.Now()
	defer func() { // a panic of the listener must not stop the apply
		cause := recover()
		if cause != nil {
			t.tell = nil
			t.panicked = cause
		}
	}()
	t.tell(t.snapshot())
}

// snapshot returns a copy of the report.
func (t *tracking) snapshot() api.Tracking {
	out := api.Tracking{Report: api.TrackingReport{Operations: slices.Clone(t.ops)}}
	for _, op := range t.ops {
		if op.Status == api.OperationCompleted {
			out.Completed++
		} else {
			out.Remaining++
		}
	}
	return out
}
