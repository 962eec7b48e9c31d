package release

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/nelm"
)

// runner runs the stages of an action one after the other.
type runner struct {
	*Service
	id       identity
	keeper   *claimKeeper
	deadline time.Time
	tracking *tracking // nil if there are no progress reports
	warnings []string
	// waits receives the objects that the run waits for while nothing else happens. It may
	// be nil.
	waits func([]Waiting)
	// watchMissing runs during the main stage. It may be nil.
	watchMissing func(ctx context.Context, st *stage, written *sync.Map)
	// restoreExchange is that of apply.Executor. It may be nil.
	restoreExchange apply.Restore
	// swept are objects to delete after all stages.
	swept []*plan.Object
	// isPastMain reports whether the stage after the main one has started.
	isPastMain bool
}

// errFailed is the reason for stopping a run at its first failed object.
var errFailed = errors.New("an object failed")

// runStages runs all stages, then deletes the objects whose delete policy requires it. The
// error names every failed object, or the objects that the run waited for when the time was
// up.
func (r *runner) runStages(ctx context.Context, stages []*stage) error {
	var runErr error
	for i, st := range stages {
		r.isPastMain = st.name == nelm.After
		runErr = r.runStage(ctx, i, st)
		if runErr != nil {
			break
		}
	}
	return errors.Join(runErr, r.deleteSwept(ctx))
}

// runStage runs one stage.
func (r *runner) runStage(ctx context.Context, index int, st *stage) error {
	r.warnings = append(r.warnings, st.order.warnings...)
	r.warnings = append(r.warnings, st.plan.Remarks.Mistakes().Messages()...)
	if err := r.detach(ctx, st); err != nil {
		return err
	}
	running, stop := context.WithCancelCause(ctx)
	var written sync.Map
	var watching sync.WaitGroup
	defer watching.Wait()
	defer stop(nil)
	if r.watchMissing != nil && st.name == nelm.Main { // hooks may delete objects on purpose
		watching.Go(func() { r.watchMissing(running, st, &written) })
	}
	executor := r.executor(st)
	executor.Gates = r.trackedGates(st)
	executor.Events = func(e apply.Event) {
		if e.Type == apply.EventApplied || e.Type == apply.EventReady {
			written.Store(e.Ref(), true)
		}
		if r.tracking != nil {
			r.tracking.handleEvent(index, e)
		}
		if e.Type == apply.EventProgress && r.waits != nil {
			r.waits(toPending(e.Pending))
		}
		if e.Type == apply.EventFailed || e.Type == apply.EventRefused {
			rules, ok := st.rules[e.Ref()]
			if ok && rules.FailMode == nelm.FailAtOnce {
				stop(errFailed)
			}
		}
	}
	result, err := executor.Run(running, st.plan, st.order.graph)
	r.collect(st, result)
	if err != nil {
		return err
	}
	return r.checkResult(ctx, st, result)
}

// detach lets the claims of the stage's deleted StatefulSets stay.
func (r *runner) detach(ctx context.Context, st *stage) error {
	for _, set := range st.detached {
		if err := r.detachClaims(ctx, r.id, set); err != nil {
			return fmt.Errorf("keep the PVCs of %s: %w", set.Ref.Brief(), err)
		}
	}
	return nil
}

// executor returns an executor with the policy for packages.
func (r *runner) executor(st *stage) *apply.Executor {
	left := max(r.deadline.Sub(r.clock().Now()), time.Millisecond)
	heartbeat := r.ProgressEvery
	if heartbeat == 0 {
		heartbeat = DefaultProgressEvery
	}
	return &apply.Executor{
		Client:      r.Cluster,
		Clock:       r.clock(),
		Concurrency: r.Concurrency,
		Planner:     st.planner,
		Restore:     r.restoreExchange,
		Heartbeat:   heartbeat,
		Policy: apply.Policy{
			FieldManager:    fieldManager,
			Timeout:         left,
			ObjectTimeout:   r.limit(),
			Replan:          true,
			RequireAllReady: st.requireAllReady,
			IgnoreUnchanged: true,
			Propagation:     "Foreground",
			Guards:          r.id.listGuards(),
			OwnerLabel:      api.LabelInstance,
		},
	}
}

// trackedGates returns the waits for external objects and reports their progress.
func (r *runner) trackedGates(st *stage) map[string]apply.Gate {
	gates := r.externalWaits(r.id, st.order)
	if r.tracking == nil {
		return gates
	}
	for name, gate := range gates {
		gates[name] = func(ctx context.Context, report func(apply.Event)) error {
			r.tracking.setExternalStatus(st, name, api.OperationProgressing)
			err := gate(ctx, report)
			status := api.OperationCompleted
			if err != nil {
				status = api.OperationFailed
			}
			r.tracking.setExternalStatus(st, name, status)
			return err
		}
	}
	return gates
}

// collect records the objects to delete after all stages, and warnings for ignored
// failures.
func (r *runner) collect(st *stage, result apply.Result) {
	for i, o := range result.Objects {
		planned := st.plan.Objects[i]
		rules, ok := st.rules[o.Ref]
		if !ok {
			continue
		}
		failed := o.Outcome == apply.OutcomeFailed
		done := o.Outcome == apply.OutcomeApplied && o.Ready
		if (done && rules.Deletes(nelm.Succeeded)) || (failed && o.Written && rules.Deletes(nelm.Failed)) {
			r.swept = append(r.swept, planned)
		}
		if failed && rules.FailMode == nelm.Ignore {
			r.warnings = append(r.warnings, fmt.Sprintf("%s failed, but its annotation %s ignores the failure: %s",
				o.Ref, nelm.FailModeAnnotation, o.Reason))
		}
	}
}

// checkResult returns an error if the result has failures.
func (r *runner) checkResult(ctx context.Context, st *stage, result apply.Result) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if result.TimedOut {
		return &TimeoutError{Release: r.id.name, Limit: r.limit(), Waiting: waitedFor(result)}
	}
	var failed []error
	for _, o := range result.Objects {
		rules, desired := st.rules[o.Ref]
		switch {
		case desired && rules.FailMode == nelm.Ignore:
		case o.Outcome == apply.OutcomeFailed, o.Outcome == apply.OutcomeRefused, o.Outcome == apply.OutcomeSkipped && !result.Interrupted:
			failed = append(failed, objectError(o))
		case st.requireAllReady && desired && !rules.NonBlocking && !o.Ready && !result.Interrupted:
			failed = append(failed, objectError(o))
		}
	}
	for _, g := range result.Gates {
		failed = append(failed, g)
	}
	return errors.Join(failed...)
}

// objectError describes the failure of an object with its details.
func objectError(o apply.ObjectResult) error {
	text := o.Reason
	if text == "" {
		text = "it is not ready"
	}
	for _, line := range o.Details {
		text += "\n  " + line
	}
	if o.Err != nil {
		return fmt.Errorf("%s: %s%w", o.Ref.Brief(), text, silentError{o.Err})
	}
	return fmt.Errorf("%s: %s", o.Ref.Brief(), text)
}

// silentError wraps an error for errors.Is and errors.As without its text, which may contain
// secrets. The text next to it contains none.
type silentError struct{ err error }

// Error returns "".
func (silentError) Error() string { return "" }

// Unwrap returns the wrapped error.
func (q silentError) Unwrap() error { return q.err }

// deleteSwept deletes the objects in swept.
func (r *runner) deleteSwept(ctx context.Context) error {
	if len(r.swept) == 0 || ctx.Err() != nil {
		return nil
	}
	var deletions []*plan.Object
	for _, o := range r.swept {
		live, err := r.Cluster.Get(ctx, o.Mapping, o.Ref.Namespace, o.Ref.Name)
		if err != nil {
			continue // deleted, or the next run finds it
		}
		deletions = append(deletions, &plan.Object{
			Manifest:        r.id.name,
			Ref:             o.Ref,
			Key:             o.Key,
			Mapping:         o.Mapping,
			MappingKnown:    true,
			Live:            live.Object,
			UID:             live.GetUID(),
			ResourceVersion: live.GetResourceVersion(),
			Op:              plan.OpDelete,
			Strategy:        o.Strategy,
			Ownership:       plan.Ownership{Marks: r.id.marks()},
		})
	}
	p, err := r.keepSweptClaims(ctx, deletions)
	if err != nil {
		return err
	}
	graph, err := order.ForPlan(p.Objects, nil)
	if err != nil {
		return err
	}
	executor := r.executor(&stage{})
	executor.Policy.Guards = r.id.ownerGuards()
	result, err := executor.Run(ctx, p, graph)
	if err != nil {
		return err
	}
	var failed []error
	for _, o := range result.Objects {
		if o.Outcome != apply.OutcomeDeleted && o.Outcome != apply.OutcomeKept {
			failed = append(failed, fmt.Errorf("%s has finished, but couldn't be deleted: %s", o.Ref, o.Reason))
		}
	}
	return errors.Join(failed...)
}

// keepSweptClaims passes the deletions of delete policies through the keeper, as planStage does for other deletions.
func (r *runner) keepSweptClaims(ctx context.Context, deletions []*plan.Object) (_ *plan.Plan, err error) {
	st := &stage{}
	inputs := r.keeper.newInputs(st)
	inputs.RuleList.Finish = []planner.Rule{findDependents(func(*plan.Object) bool { return true }), r.keeper.keepClaims(st)}
	st.plan, err = r.newPlanner(st).Finish(ctx, plan.Plan{Objects: deletions}, inputs)
	if err != nil {
		return nil, err
	}
	return st.plan, r.detach(ctx, st)
}

// TimeoutError means that an apply has exceeded its time limit.
type TimeoutError struct {
	Release string
	Limit   time.Duration
	// Waiting are the objects that the run waited for, those in progress first.
	Waiting []Waiting
}

// Waiting is an object that a run waits for, with its state.
type Waiting struct {
	Ref    object.Ref // zero for an external object
	Name   string
	Reason string
}

// maxNamedObjects limits how many objects the message of a timeout names.
const maxNamedObjects = 5

// Error names the first objects on one line, and their states on the next lines.
func (e *TimeoutError) Error() string {
	text := fmt.Sprintf("install release '%s': apply timed out after %s", e.Release, e.Limit)
	var short, long []string
	for i, w := range e.Waiting {
		if i == maxNamedObjects {
			short = append(short, "…")
			break
		}
		short = append(short, w.Name)
		if w.Reason != "" {
			long = append(long, "\n  "+w.Name+": "+strings.ReplaceAll(w.Reason, "\n", " "))
		}
	}
	if len(short) > 0 {
		text += ", waiting for " + strings.Join(short, ", ")
	}
	return text + strings.Join(long, "")
}

// waitedFor returns the objects that weren't done when the run ended.
func waitedFor(result apply.Result) []Waiting {
	var progressing, pending []Waiting
	for _, g := range result.Gates {
		progressing = append(progressing, Waiting{Name: g.Name, Reason: g.Err.Error()})
	}
	for _, o := range result.Objects {
		w := Waiting{Ref: o.Ref, Name: o.Ref.Brief(), Reason: o.Reason}
		switch {
		case o.Outcome == apply.OutcomeFailed, o.Outcome == apply.OutcomeApplied && !o.Ready:
			progressing = append(progressing, w)
		case o.Outcome == apply.OutcomeSkipped, o.Outcome == apply.OutcomeLeft:
			w.Reason = ""
			pending = append(pending, w)
		}
	}
	return append(progressing, pending...)
}
