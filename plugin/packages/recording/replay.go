package recording

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/schema"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/output"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render/values"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report/hooklog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
)

// Replayer runs recorded runs with the hooks of a package.
type Replayer struct {
	Runner  *hook.Runner
	Hooks   *hook.Set
	Schemas schema.Set
	// Values replace recorded values, and the settings with the same names.
	Values map[string]any
	Output func(hook.Line)
}

// Replay runs a hook with recorded input. A failure of the hook is part of the result.
func (r Replayer) Replay(ctx context.Context, run report.RecordedRun) (*report.Replay, error) {
	q, err := r.request(run)
	if err != nil {
		return nil, err
	}
	result, err := r.Runner.Run(ctx, q)
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	if err == nil {
		_, err = result.Take(ctx, hook.Effects{
			Values:      q.Values,
			Objects:     discardSink{},
			CheckValues: r.check(ctx, q.Values),
		})
	}
	replay := &report.Replay{
		Recorded:   run,
		Replayed:   Run{q, result, err, r.Schemas}.Record().Result,
		Given:      slices.Sorted(maps.Keys(report.Leaves(r.Values))),
		IsDebugged: r.Runner.Debugger != nil,
	}
	if replay.Replayed.Error != "" {
		replay.Cause = new(hooklog.FindCause(run.Hook, replay.Replayed))
	}
	replay.StandIns = slice.Filter(run.Input.StandIns, func(path string) bool {
		where, path, _ := strings.Cut(path, ".")
		return where == "snapshots" || !slices.ContainsFunc(replay.Given, func(given string) bool {
			return strings.HasPrefix(given+".", path+".") || strings.HasPrefix(path, given+"[")
		})
	})
	return replay, nil
}

func (r Replayer) request(run report.RecordedRun) (hook.Request, error) {
	all := slices.Concat(r.Hooks.Hooks, r.Hooks.Ready)
	at := slices.IndexFunc(all, func(h *hook.Hook) bool { return h.ID == run.Hook })
	switch {
	case at < 0:
		return hook.Request{}, fmt.Errorf("the package has no hook %s: use --bundle to select the package's sources", run.Hook)
	case run.Input == nil:
		return hook.Request{}, fmt.Errorf(`the input of run %d wasn't recorded: the hook didn't start, or its input was larger than 1 MiB. Use "packages snapshots" and "packages hooks run"`,
			run.Number)
	}
	// Decoding again gives numbers the types that they have in a controller.
	in, err := object.DecodeJSON([]byte(report.ValueText(run.Input)))
	if err != nil {
		return hook.Request{}, fmt.Errorf("input of run %d: %w", run.Number, err)
	}
	settings, _ := in["settings"].(map[string]any)
	recorded, _ := in["values"].(map[string]any)
	given := maps.Clone(r.Values)
	maps.DeleteFunc(given, func(key string, _ any) bool { return settings[key] == nil })
	return hook.Request{
		Hook:     all[at],
		Contexts: run.Input.Contexts,
		Output:   r.Output,
		Settings: values.Merge(settings, given),
		Values:   values.Merge(recorded, r.Values),
		// Masking the stand-in makes the output comparable with the recorded output.
		Secrets: func(of map[string]any) []any { return append(r.Schemas.Secrets(of), standIn) },
	}, nil
}

// check returns the validation of patched values, or nil if stand-ins already violate the schema.
func (r Replayer) check(ctx context.Context, before map[string]any) func(map[string]any) error {
	sources := &values.Sources{Schemas: r.Schemas}
	if sources.Check(ctx, before, schema.Check{}) != nil {
		return nil
	}
	return func(after map[string]any) error { return sources.Check(ctx, after, schema.Check{Old: before}) }
}

// discardSink accepts operations without carrying them out.
type discardSink struct{}

func (discardSink) Do(context.Context, output.Operation) error { return nil }
