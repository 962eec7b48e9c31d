package trial

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/author/offline"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/schema"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/output"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/recording"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render/values"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// Hooks runs hooks with objects in memory.
type Hooks struct {
	// Package is the name of the package in the result.
	Package string
	Runner  *hook.Runner
	// Cluster provides the objects, and applies the operations of the hooks.
	Cluster *offline.Cluster
	// Settings are passed to the hooks. Values are the values before the first run.
	Settings, Values map[string]any
	// Given are values that earlier hooks have set. They are never examples.
	Given map[string]any
	// Schemas mark secret settings and values. Guessed means that the settings are examples,
	// and so not secret.
	Schemas schema.Set
	Guessed bool
	// CheckValues validates values after a patch. Nil accepts all values.
	CheckValues func(values map[string]any) error
	// Masker masks secrets in the result.
	Masker mask.Masker
	// Output receives the lines of hooks while they run. It may be nil.
	Output func(hook string) func(hook.Line)

	madeUp []any // example values that the schemas mark as secret
}

// Run executes the phases in their order. If a run fails and the failure isn't allowed, the
// other runs of its phase still execute, because they are independent. Later phases are
// skipped, as in a cluster. Run returns an error only if the context ends.
func (t *Hooks) Run(ctx context.Context, phases []Phase) (*report.HookRuns, error) {
	all := &report.HookRuns{
		APIVersion: report.APIVersion,
		Kind:       "HookRuns",
		Package:    t.Package,
		Instance:   t.Runner.Instance.String(),
		Runs:       []report.HookRun{},
		NotRun:     []string{},
	}
	if t.Guessed {
		t.madeUp = append(t.Schemas.Secrets(t.Values), t.Schemas.Secrets(t.Settings)...)
	}
	t.Runner.Tracker = t.newTracker()
	t.Values = values.Merge(t.Values, t.Given)
	for _, phase := range phases {
		held := all.Failed()
		for _, call := range phase {
			if held {
				all.NotRun = append(all.NotRun, fmt.Sprintf("%s (%s)", call.Hook.ID, listTriggerNames(call.Triggers)))
				continue
			}
			run := t.runOnce(ctx, call)
			if ctx.Err() != nil {
				return all, fmt.Errorf("run hooks: %w", context.Cause(ctx))
			}
			all.Runs = append(all.Runs, run)
		}
	}
	all.Values = t.maskValues(t.Values, t.secrets())
	return all, nil
}

// newTracker returns nil if the user wants to see secrets. Examples aren't secret.
func (t *Hooks) newTracker() *mask.Tracker {
	if t.Masker.Show {
		return nil
	}
	public := []string{t.Runner.Instance.String(), t.Package}
	if t.Guessed {
		public = append(public, report.ValueText(t.Settings), report.ValueText(t.Values))
	}
	return mask.NewTracker(public...)
}

// Play plays events in their order, and adds the runs that they trigger to all. filter selects
// runs. An event that triggers no run is listed in NotRun.
func (t *Hooks) Play(
	ctx context.Context, all *report.HookRuns, events []offline.Event, filter func(hook.Pending) bool,
) error {
	for _, e := range events {
		name := fmt.Sprintf("%s %s", e.Type, object.RefOf(e.Object))
		if all.Failed() {
			all.NotRun = append(all.NotRun, name)
			continue
		}
		calls, err := t.Cluster.Play(ctx, e)
		if err != nil {
			return err
		}
		calls = slices.DeleteFunc(calls, func(call hook.Pending) bool { return !filter(call) })
		if len(calls) == 0 {
			all.NotRun = append(all.NotRun, name+": no binding selects this object and event, or the result of its filter is unchanged")
		}
		for _, call := range calls {
			run := t.runOnce(ctx, call)
			run.Binding += fmt.Sprintf(": %s %s", call.Triggers[0].Change.Event, object.RefOf(e.Object))
			all.Runs = append(all.Runs, run)
		}
	}
	all.Values = t.maskValues(t.Values, t.secrets())
	return context.Cause(ctx)
}

// runOnce executes one run and applies its result.
func (t *Hooks) runOnce(ctx context.Context, call hook.Pending) report.HookRun {
	before := t.Values
	secrets := t.secrets()
	done := len(t.Cluster.Steps())
	q := hook.Request{
		Hook:     call.Hook,
		Triggers: call.Triggers,
		Values:   t.Values,
		Settings: t.Settings,
		Source:   t.Cluster,
	}
	if !t.Masker.Show {
		q.Secrets = t.findSecretValues
	}
	if t.Output != nil {
		show := t.Output(call.Hook.ID)
		scrub := t.Masker.Scrubber(secrets...)
		q.Output = func(l hook.Line) { l.Text = scrub(l.Text); show(l) }
	}
	result, err := t.start(ctx, q)
	if err != nil {
		err = errors.Join(err, result.Operate(ctx, t.Cluster))
	} else {
		var taken hook.Taken
		taken, err = result.Take(ctx, hook.Effects{Values: t.Values, CheckValues: t.CheckValues, Objects: t.Cluster})
		t.Values = taken.Values
	}
	secrets = slices.Concat(secrets, t.secrets(), result.Secrets)
	t.Masker = t.Runner.Tracker.AddTo(t.Masker)
	run := report.HookRun{
		Hook:    call.Hook.ID,
		Binding: listTriggerNames(call.Triggers),
		Allowed: err != nil && call.Hook.AllowsFailure(call.Triggers),
		Objects: t.changes(t.Cluster.Steps()[done:], secrets),
		Metrics: t.metrics(result.Metrics, secrets),
		Notes:   t.notes(result.Notes, secrets),
		Stdout:  t.Masker.Scrub(result.Stdout, secrets...),
		Stderr:  t.Masker.Scrub(result.Stderr, secrets...),
	}
	if err != nil {
		run.Error = t.Masker.Scrub(errorText(err), secrets...)
	}
	if !object.Equal(before, t.Values) {
		run.ValuesBefore, run.ValuesAfter = mask.Change(before, t.Values, func(values map[string]any) map[string]any {
			return t.maskValues(values, secrets)
		})
	}
	return run
}

// start runs a hook. A debugger shows everything that the hook reads, so stand-ins then replace secrets.
func (t *Hooks) start(ctx context.Context, q hook.Request) (hook.Result, error) {
	if t.Runner.Debugger == nil || t.Masker.Show {
		return t.Runner.Run(ctx, q)
	}
	q.Secrets = t.findSecretValues
	q, err := recording.WithStandIns(ctx, t.Runner, q, t.Schemas, t.secrets())
	if err != nil {
		return hook.Result{Hook: q.Hook}, err
	}
	return t.Runner.Run(ctx, q)
}

// errorText returns the message of an error without the name of the hook and its output. The report
// has them in other fields.
func errorText(err error) string {
	var failed *hook.Error
	if errors.As(err, &failed) {
		return failed.Err.Error()
	}
	return err.Error()
}

// changes lists the effects of operations, masked.
func (t *Hooks) changes(steps []offline.Step, secrets []map[string]any) []report.ObjectChange {
	changes := []report.ObjectChange{}
	for _, s := range steps {
		o := s.Operation
		c := report.ObjectChange{
			Operation:  string(o.Verb),
			APIVersion: o.APIVersion,
			Kind:       o.Kind,
			Namespace:  t.Masker.Scrub(o.Namespace, secrets...),
			Name:       t.Masker.Scrub(o.Name, secrets...),
		}
		if s.Before == nil || s.After == nil || !object.Equal(s.Before, s.After) {
			before, after := t.Masker.Pair(s.Before, s.After)
			c.Before, c.After = mask.Change(before, after, func(body map[string]any) map[string]any {
				return mask.ScrubValue(t.Masker.With(secrets...), body)
			})
		}
		changes = append(changes, c)
	}
	return changes
}

// metrics lists the metrics of a hook, masked, because hooks can write any text into labels.
func (t *Hooks) metrics(all []output.Metric, secrets []map[string]any) []report.Metric {
	out := make([]report.Metric, len(all))
	for i, m := range all {
		out[i] = report.Metric{
			Name:   t.Masker.Scrub(m.Name, secrets...),
			Group:  t.Masker.Scrub(m.Group, secrets...),
			Action: string(m.Action),
			Value:  m.Value,
		}
		for name, value := range m.Labels {
			if out[i].Labels == nil {
				out[i].Labels = map[string]string{}
			}
			out[i].Labels[name] = t.Masker.Scrub(value, secrets...)
		}
	}
	return out
}

// notes lists notes, masked, because they contain names that hooks choose.
func (t *Hooks) notes(all []string, secrets []map[string]any) []string {
	out := make([]string, len(all))
	for i, note := range all {
		out[i] = t.Masker.Scrub(note, secrets...)
	}
	return out
}

// secrets lists the content that reports must not contain: data of Secrets, and settings and
// values that the schemas mark as secret.
func (t *Hooks) secrets() []map[string]any {
	return append(t.Cluster.Secrets(t.Masker), mask.AsSecret(t.findSecretValues(t.Values), t.findSecretValues(t.Settings)))
}

// findSecretValues returns the secrets among values, except for examples.
func (t *Hooks) findSecretValues(values map[string]any) []any {
	return slices.DeleteFunc(t.Schemas.Secrets(values), func(value any) bool {
		return slices.ContainsFunc(t.madeUp, func(made any) bool { return object.Equal(made, value) })
	})
}

// maskValues returns a copy of values with secrets masked.
func (t *Hooks) maskValues(values map[string]any, secrets []map[string]any) map[string]any {
	if !t.Masker.Show {
		values = t.Schemas.Mask(values)
	}
	return mask.ScrubValue(t.Masker.With(secrets...), values)
}
