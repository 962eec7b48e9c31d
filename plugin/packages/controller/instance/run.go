package instance

import (
	"context"
	"errors"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/schema"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/output"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/recording"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// HookResult is the result of running a hook.
type HookResult struct {
	Result hook.Result
	// Changed reports whether the hook changed the values.
	Changed bool
	// AllowedErr is an error that the hook's configuration ignores. Only those effects of the
	// run apply that the hook requested even for a failure.
	AllowedErr error
	// Record is the run without its secrets.
	Record report.RecordedRun
	// ValueActs has the changed values.
	ValueActs []report.Act
}

// TimeLimit returns how long a hook may run, or 0.
func (i *Instance) TimeLimit() time.Duration { return i.runner.TimeLimit() }

// Run runs a hook and applies its effects. lines receives its output, and may be nil.
func (r *Reservation) Run(ctx context.Context, c Cluster, lines func(hook.Line)) (HookResult, error) {
	i := r.instance
	call := r.call
	q := hook.Request{
		Hook:     call.Hook,
		Triggers: call.Triggers,
		Values:   i.Values(),
		Settings: i.Settings(),
		Source:   c,
		Secrets:  i.shared.Schemas.Secrets,
		Output:   lines,
	}
	result, err := i.runner.Run(ctx, q)
	ran := HookResult{Result: result}
	if err == nil {
		ran.Changed, err = i.applyResult(ctx, r, result, c)
	} else if operateErr := result.Operate(ctx, c); operateErr != nil {
		err = errors.Join(err, operateErr)
	}
	i.noteSecrets(i.Values(), i.accepted(), result.Secrets, result.ListReadNames())
	finished := recording.Run{Request: q, Result: result, Err: err, Schemas: i.shared.Schemas}
	ran.Record = finished.Record()
	if ran.Changed {
		ran.ValueActs = finished.DescribeValues(i.showsSecrets)
	}
	if err != nil && ctx.Err() == nil && call.Hook.AllowsFailure(call.Triggers) {
		ran.AllowedErr = err
		return ran, nil
	}
	return ran, err
}

// applyResult applies the result of a hook to the current values.
func (i *Instance) applyResult(ctx context.Context, run *Reservation, result hook.Result, c Cluster) (changed bool, err error) {
	unlock, err := i.lock(ctx)
	if err != nil {
		return false, err
	}
	defer unlock()
	before := i.Values()
	effective := result
	effective.Patch = result.Patch.Under(run.newerPatch, before)
	effective.Operations = output.OperationsUnder(result.Operations, run.newerOperations)
	taken, err := effective.Take(ctx, hook.Effects{
		Values:  before,
		Objects: c,
		CheckValues: func(values map[string]any) error {
			return i.sources.Check(ctx, values, schema.Check{Old: before})
		},
	})
	if err != nil {
		return false, err
	}
	i.notifyOlderRuns(run, effective)
	if !taken.Changed {
		return false, nil
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	i.values = taken.Values
	i.patches = output.Join(i.patches, effective.Patch.By(result.Hook.ID))
	return true, nil
}

// Stage lists the hooks of a stage in the order in which they run.
func (i *Instance) Stage(stage binding.Type) []hook.Pending {
	var all []hook.Pending
	for _, h := range i.set.Bound(stage) {
		all = append(all, hook.Pending{Hook: h, Triggers: []hook.Trigger{hook.Stage(stage)}})
	}
	return all
}

// Synchronization is a run that passes the existing objects to a hook.
type Synchronization struct {
	hook.Pending
	// Queue is the queue of the run. Wait reports whether the package has to wait for it.
	Queue string
	Wait  bool
}

// Synchronizations lists the synchronization runs of all hooks. A hook has one run for the
// bindings that the package waits for, and one for the others.
func (i *Instance) Synchronizations() []Synchronization {
	var all []Synchronization
	for _, h := range i.set.Hooks {
		for _, wait := range []bool{true, false} {
			call := hook.Pending{Hook: h}
			queue := ""
			for _, k := range h.Config.Kubernetes {
				if k.OnSynchronization && k.WaitForSynchronization == wait {
					call.Triggers = append(call.Triggers, hook.Synchronized(k.Name))
					queue = k.Queue
				}
			}
			if len(call.Triggers) > 0 {
				all = append(all, Synchronization{Pending: call, Queue: queue, Wait: wait})
			}
		}
	}
	return all
}

// Queue returns the queue of a run. Readiness hooks, and the schedules of a hook that names no queue,
// have their own queues. So they don't delay other hooks.
func Queue(call hook.Pending) string {
	if call.Hook.TellsReadiness() {
		return "ready"
	}
	name := findConfiguredQueue(call)
	if name == binding.MainQueue && call.IsScheduled() {
		return call.Hook.ID + "/schedule"
	}
	return name
}

func findConfiguredQueue(call hook.Pending) string {
	for _, t := range call.Triggers {
		switch t.Binding {
		case binding.OnSchedule:
			s := call.Hook.Config.FindSchedule(t.Name)
			if s != nil {
				return s.Queue
			}
		case binding.OnKubernetes:
			k := call.Hook.Config.FindKubernetes(t.Name)
			if k != nil {
				return k.Queue
			}
		}
	}
	return binding.MainQueue
}

// NeedsStartup reports whether the onStartup hooks still have to run.
func (i *Instance) NeedsStartup() bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	return !i.started
}

// MarkStarted records that the onStartup hooks have run. They run once after each load.
func (i *Instance) MarkStarted() {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.started = true
}
