package runtime

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/instance"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/journal"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/lifecycle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/queue"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/output"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// clusterForHooks gives the hooks of an application access to the cluster.
type clusterForHooks struct {
	hook.Source
	hook.Sink
}

// removalSink applies the changes of hooks during a removal. If the namespace is being deleted, the
// API server refuses new objects, and the deletion waits for the application. So removalSink
// ignores such errors: the new objects would be deleted anyway.
type removalSink struct {
	hook.Sink
	log *slog.Logger
}

// Do applies one operation.
func (l removalSink) Do(ctx context.Context, o output.Operation) error {
	err := l.Sink.Do(ctx, o)
	if o.Creates() && apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause) {
		l.log.Warn("object not created because its namespace is being deleted", "object", o.Ref().String())
		return nil
	}
	return err
}

// runStage runs the hooks of a stage in order and stops at the first failure.
func (r *Runtime) runStage(ctx context.Context, a *app, stage binding.Type) error {
	v := r.view(a)
	for _, call := range v.loaded.Stage(stage) {
		if v.monitor == nil {
			return fmt.Errorf("hook %s (%s): the watches have not started yet", call.Hook.ID, stage)
		}
		if _, err := r.runHook(ctx, a, v.loaded, v.monitor, call); err != nil {
			return err
		}
	}
	return nil
}

// runHook runs one hook and logs its output.
func (r *Runtime) runHook(
	ctx context.Context, a *app, loaded *instance.Instance, monitor Monitor, call hook.Pending,
) (changed bool, err error) {
	defer r.Drift.Pause(a.name)()
	log := r.Log.With("application", a.name, "hook", call.Hook.ID)
	sees := clusterForHooks{monitor, r.Hooks}
	if a.operations.IsRemoving() {
		sees.Sink = removalSink{r.Hooks, log}
	}
	began := r.Clock.Now()
	ran, err := r.runObserved(ctx, a, loaded, call, sees)
	monitor.Ran(call.Hook.ID)
	r.noteRun(a, call, began, ran.Result.Took, errors.Join(err, ran.AllowedErr))
	for _, out := range []struct{ stream, text string }{{"stdout", ran.Result.Stdout}, {"stderr", ran.Result.Stderr}} {
		for line := range strings.Lines(out.text) {
			line = strings.TrimRight(line, "\r\n")
			if line != "" {
				log.InfoContext(journal.Skip(ctx), debug.HookOutput, "stream", out.stream, "line", line)
			}
		}
	}
	for _, note := range ran.Result.Notes {
		log.Info("hook operations", "note", loaded.Scrub(note))
	}
	if len(ran.Result.Metrics) > 0 && r.isFirstMetrics(a, call.Hook.ID) {
		log.Warn("metrics of application hooks are validated but not exported, as on Deckhouse", "metrics", len(ran.Result.Metrics))
	}
	if ran.AllowedErr != nil {
		log.Warn("hook failed, but its configuration allows failures", "error", loaded.Scrub(ran.AllowedErr.Error()))
	}
	return ran.Changed, err
}

// noteRun records the result of a hook's last run.
func (r *Runtime) noteRun(a *app, call hook.Pending, began time.Time, took time.Duration, runErr error) {
	text := ""
	if runErr != nil {
		text = r.scrub(a, runErr.Error())
	}
	r.set(func() {
		if a.runs == nil {
			a.runs = map[string]report.LastRun{}
		}
		run := a.runs[call.Hook.ID]
		run.Began = began.UTC().Format(time.RFC3339)
		run.Took = took.Round(time.Millisecond).String()
		run.Why = hook.Doing(call.Triggers)
		run.Error = text
		run.Runs++
		if runErr != nil {
			run.Failures++
		}
		if slices.ContainsFunc(call.Triggers, func(t hook.Trigger) bool { return t.Binding == binding.OnSchedule }) {
			run.Failing++
			if runErr == nil {
				run.Failing = 0
			}
		}
		a.runs[call.Hook.ID] = run
	})
}

// isFirstMetrics reports whether this is the first time that a hook has written metrics.
func (r *Runtime) isFirstMetrics(a *app, hook string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if a.unserved[hook] {
		return false
	}
	if a.unserved == nil {
		a.unserved = map[string]bool{}
	}
	a.unserved[hook] = true
	return true
}

// synchronize passes the existing objects to the hooks, in their own queues. It waits for
// the hooks that the package has to wait for.
func (r *Runtime) synchronize(ctx context.Context, a *app, loaded *instance.Instance) error {
	ended := make(chan error)
	waiting := 0
	quit := make(chan struct{})
	defer close(quit)
	for _, s := range loaded.Synchronizations() {
		name := a.name + "/" + s.Queue
		done := func(error) {}
		if s.Wait {
			name += "/sync"
			waiting++
			done = func(err error) {
				select {
				case ended <- err:
				case <-quit:
				}
			}
		}
		if !r.queues.Add(name, r.newSynchronizationTask(ctx, a, loaded, s, done)) {
			return &lifecycle.CanceledError{Cause: lifecycle.Stopped}
		}
	}
	for range waiting {
		select {
		case err := <-ended:
			if err != nil {
				return err
			}
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return nil
}

// newSynchronizationTask returns the task for one synchronization run.
func (r *Runtime) newSynchronizationTask(
	run context.Context, a *app, loaded *instance.Instance, s instance.Synchronization, done func(error),
) queue.Task {
	return queue.Task{
		Name:    s.Hook.ID + ":Sync",
		Context: run,
		Done:    done,
		Do: func(ctx context.Context, _ any) error {
			changed, err := r.hookTask(ctx, a, loaded, s.Pending, status.ReasonSyncHookFailed)
			if changed && !s.Wait { // the run that started it may have ended
				r.reportNewValues(a, s.Hook.ID)
			}
			if err != nil && s.Wait { // Enable keeps waiting, so its own task doesn't fail
				r.report(run, a, lifecycle.TaskFailed)
			}
			return err
		},
	}
}

// triggerFunc returns the function that queues hooks triggered by events and schedules.
func (r *Runtime) triggerFunc(a *app, loaded *instance.Instance) func(hook.Pending) {
	return func(call hook.Pending) {
		if call.Hook.TellsReadiness() {
			r.addReadiness(a, loaded, call)
			return
		}
		r.queues.Add(a.name+"/"+instance.Queue(call), queue.Task{
			Name:    call.Hook.ID + ":Run",
			Payload: call,
			Merge:   merge,
			Delay: func(payload any) time.Duration {
				p, ok := payload.(hook.Pending)
				if !ok {
					return 0
				}
				return loaded.Pace().Delay(p.Hook, p.Triggers)
			},
			Do: func(ctx context.Context, payload any) error {
				p, ok := payload.(hook.Pending)
				if !ok {
					return errors.New("the task is not a hook run")
				}
				changed, err := r.hookTask(ctx, a, loaded, p, status.ReasonEventHookFailed)
				if changed {
					r.reportNewValues(a, p.Hook.ID)
				}
				return err
			},
		})
	}
}

// merge combines the waiting runs of a hook into one: see hook.Merge.
func merge(payload any, waiting []any) (any, []int) {
	head, ok := payload.(hook.Pending)
	if !ok {
		return payload, nil
	}
	all := []hook.Pending{head}
	var taken []int
	for i, w := range waiting {
		p, ok := w.(hook.Pending)
		if !ok {
			break
		}
		all = append(all, p)
		if p.Hook == head.Hook {
			taken = append(taken, i)
		}
	}
	next, _ := hook.Merge(all)
	return next, taken
}

// hookTask runs a hook outside the application's main queue.
func (r *Runtime) hookTask(
	ctx context.Context, a *app, loaded *instance.Instance, call hook.Pending, reason string,
) (changed bool, err error) {
	unlock, err := r.lockHook(ctx, loaded, call.Hook)
	if err != nil {
		return false, err
	}
	defer unlock()
	monitor := r.view(a).monitor
	if monitor == nil {
		return false, nil // the hooks have been stopped
	}
	changed, err = r.runHook(ctx, a, loaded, monitor, call)
	switch {
	case err == nil:
		r.clearHookFailure(a, reason)
		return changed, nil
	case ctx.Err() != nil:
		return false, context.Cause(ctx)
	}
	err = r.withoutSecrets(a, err)
	r.Store.Set(a.name, status.False(status.HooksProcessed, reason, err.Error()))
	return false, err
}

// lockHook waits for a run of the same hook in another sub-queue, and shows that wait in dumps. Runs before
// and after an apply don't need the lock, because new values repeat them.
func (r *Runtime) lockHook(ctx context.Context, loaded *instance.Instance, h *hook.Hook) (unlock func(), err error) {
	waiting := report.Activity{What: "the wait for another run of hook " + h.ID, Hook: h.ID, Since: r.Clock.Now()}
	defer queue.SetActivity(ctx, waiting)()
	return loaded.LockHook(ctx, h)
}

// clearHookFailure clears the condition that a failed event hook has set.
func (r *Runtime) clearHookFailure(a *app, reason string) {
	known, _ := r.Store.Get(a.name)
	c := known.Get(status.HooksProcessed)
	if reason == status.ReasonEventHookFailed && c.Reason == reason {
		r.Store.Set(a.name, status.True(status.HooksProcessed))
	}
}
