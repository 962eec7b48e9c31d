package runtime

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/instance"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/lifecycle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/queue"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// task is a step for an application. It is retried until it succeeds.
type task struct {
	name string
	do   func(ctx context.Context) error
	// writes means that the task may write the release.
	writes bool
	// begin is called before each attempt of a task that writes. It may be nil.
	begin func()
	// done is called after success. It may be nil.
	done func()
	// of is the condition that becomes False while the task fails, with this reason. If it
	// is "", failures aren't reported.
	of     status.Type
	reason string
	// clears means that success removes the condition ManifestsApplied.
	clears bool
}

// run makes one attempt.
func (t task) run(ctx context.Context, a *app) error {
	if !t.writes {
		return t.do(ctx)
	}
	return a.lockRelease(ctx, func() error {
		if t.begin != nil {
			t.begin()
		}
		return t.do(ctx)
	})
}

// add appends a task to the queue of an application.
func (r *Runtime) add(ctx context.Context, a *app, t task) {
	r.queues.Add(a.name, queue.Task{
		Name:    t.name,
		Context: ctx,
		Do: func(ctx context.Context, _ any) error {
			r.Log.Debug("task", "application", a.name, "task", t.name)
			defer queue.SetActivity(ctx, report.Activity{What: "task " + t.name, Since: r.Clock.Now()})()
			return r.withoutSecrets(a, t.run(ctx, a))
		},
		Failed: func(err error, next time.Time) {
			r.reportFailure(a, t, err, next)
			r.report(ctx, a, failureEvent(err))
		},
		IsHookError: isHookError,
		Done: func(err error) {
			switch {
			case err != nil:
				r.Log.Info("task dropped", "application", a.name, "task", t.name, "because", err.Error())
				return
			case t.clears:
				r.Store.Forget(a.name, status.ManifestsApplied)
			}
			if t.done != nil {
				t.done()
			}
		},
	})
}

// enqueueOnce queues a task that runs only once. Its error is logged and otherwise ignored.
func (r *Runtime) enqueueOnce(ctx context.Context, a *app, t task) {
	do := t.do
	t.do = func(ctx context.Context) error {
		if err := r.withoutSecrets(a, do(ctx)); err != nil {
			r.Log.Warn("removing the application without its package", "application", a.name, "task", t.name, "error", err.Error())
		}
		return nil
	}
	r.add(ctx, a, t)
}

// reportFailure reports a failure in a condition. During a removal, the message also has the step
// and the time of the next attempt, because the Application shows them nowhere else.
func (r *Runtime) reportFailure(a *app, t task, err error, next time.Time) {
	of := t.of
	reason := t.reason
	var failed *reasonError
	if errors.As(err, &failed) {
		of = failed.of
		reason = failed.reason
	}
	if of == "" {
		return
	}
	c := status.False(of, reason, err.Error())
	if a.operations.IsRemoving() {
		c.Message = fmt.Sprintf("%s: %s; next retry at %s", t.name, c.Message, next.UTC().Format(time.RFC3339))
	} else if reason == status.ReasonSettingsInvalid {
		c.Brief = instance.DescribeInvalidSettings(err)
	}
	if of == status.HooksProcessed {
		r.updateHooks(a, func() { a.hooks.SetTaskFailure(&c) })
		return
	}
	r.Store.Set(a.name, c)
}

// reasonError is an error with its own condition and reason.
type reasonError struct {
	of     status.Type
	reason string
	err    error
	// wroteRevision means that an apply has failed after it started to change objects.
	wroteRevision bool
}

func failureEvent(err error) lifecycle.Event {
	var failed *reasonError
	if errors.As(err, &failed) && failed.wroteRevision {
		return lifecycle.ApplyFailed
	}
	return lifecycle.TaskFailed
}

func (e *reasonError) Error() string { return e.err.Error() }

func (e *reasonError) Unwrap() error { return e.err }

// withReason adds a condition and a reason to an error. nil stays nil.
func withReason(of status.Type, reason string, err error) error {
	if err == nil {
		return nil
	}
	return &reasonError{of: of, reason: reason, err: err}
}

// withoutCondition marks the error of a hook. The state of that hook reports it, and not the task.
func withoutCondition(err error) error { return withReason("", "", err) }

// isHookError reports whether withoutCondition has marked an error.
func isHookError(err error) bool {
	var failed *reasonError
	return errors.As(err, &failed) && failed.of == ""
}

// withoutSecrets removes secrets of the package and credentials of the repository from an error.
func (r *Runtime) withoutSecrets(a *app, err error) error {
	if err == nil {
		return nil
	}
	text := r.scrubError(a, err)
	if text == err.Error() {
		return err
	}
	var failed *reasonError
	if errors.As(err, &failed) {
		return &reasonError{failed.of, failed.reason, errors.New(text), failed.wroteRevision}
	}
	return errors.New(text) // don't wrap err: its text contains the secret
}

// scrubError removes secrets from the text of an error. An error about the user's settings
// is scrubbed only of the package's secrets. If it were compared with the repository's
// credentials too, users could guess these: a masked word in their own text would be part
// of the password.
func (r *Runtime) scrubError(a *app, err error) string {
	if !instance.IsInvalid(err) {
		return r.scrub(a, err.Error())
	}
	v := r.view(a)
	if v.loaded != nil {
		return v.loaded.Scrub(err.Error())
	}
	return err.Error()
}

// scrub removes secrets of the package and credentials of the repository from a text.
func (r *Runtime) scrub(a *app, text string) string {
	return r.newMasker(r.view(a)).Scrub(text)
}
