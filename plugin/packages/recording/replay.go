package recording

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/schema"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/output"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render/values"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report/hooklog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Replayer runs recorded runs with the hooks of a package.
type Replayer struct {
	Runner  *hook.Runner
	Hooks   *hook.Set
	Schemas schema.Set
	// Values replace recorded values, and the settings with the same names.
	Values map[string]any
	// Secrets, if set, has the real values for stand-ins.
	Secrets *Present
	Output  func(hook.Line)
}

// Replay runs a hook with recorded input. A failure of the hook is part of the result.
func (r Replayer) Replay(ctx context.Context, run report.RecordedRun) (*report.Replay, error) {
	input, secrets, err := r.prepareInput(run)
	if err != nil {
		return nil, err
	}
	q, err := r.request(run.Hook, input, secrets)
	if err != nil {
		return nil, err
	}
	given := slices.Sorted(maps.Keys(report.Leaves(r.Values)))
	q.StandIns = listRemainingStandIns(input.StandIns, given)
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
		Recorded:            run,
		Replayed:            Run{q, result, err, r.Schemas}.Record().Result,
		StandIns:            q.StandIns,
		Given:               given,
		IsDebugged:          r.Runner.Debugger != nil,
		HasDebuggerExitCode: r.Runner.Debugger.HidesExitCode(),
		HasSecrets:          r.Secrets != nil,
	}
	if replay.Replayed.Error != "" {
		replay.Cause = new(hooklog.FindCause(run.Hook, replay.Replayed))
	}
	if run.Result.Failure() != "" {
		replay.RecordedCause = new(hooklog.FindCause(run.Hook, run.Result))
	}
	return replay, nil
}

// listRemainingStandIns returns the paths of the stand-ins that no given value replaces.
func listRemainingStandIns(standIns, givenPaths []string) []string {
	return slice.Filter(standIns, func(path string) bool {
		where, path, _ := strings.Cut(path, ".")
		return where == "snapshots" || !slices.ContainsFunc(givenPaths, func(given string) bool {
			return strings.HasPrefix(given+".", path+".") || strings.HasPrefix(path, given+"[")
		})
	})
}

// prepareInput returns the input of a replay, and the values in it that the recorded result hides.
func (r Replayer) prepareInput(run report.RecordedRun) (*report.RunInput, []any, error) {
	if run.Input == nil {
		return nil, nil, fmt.Errorf(`the input of run %d wasn't recorded: the hook didn't start, or its input was larger than 1 MiB. Use "packages snapshots" and "packages hooks run"`,
			run.Number)
	}
	if r.Secrets == nil {
		return run.Input, nil, nil
	}
	input, secrets := restoreSecrets(run, *r.Secrets)
	if run.IsPresent {
		return input, nil, nil
	}
	return input, secrets, nil
}

// FindHook returns the hook of a run.
func (r Replayer) FindHook(id string) (*hook.Hook, error) {
	if h := cmp.Or(r.Hooks.Find(id), r.Hooks.FindReady(id)); h != nil {
		return h, nil
	}
	return nil, fmt.Errorf("the package has no hook %s: use --bundle to select the package's sources", id)
}

func (r Replayer) request(id string, input *report.RunInput, secrets []any) (hook.Request, error) {
	h, err := r.FindHook(id)
	if err != nil {
		return hook.Request{}, err
	}
	// Decoding again gives numbers the types that they have in a controller.
	in, err := decodeAgain(input)
	if err != nil {
		return hook.Request{}, fmt.Errorf("input of hook %s: %w", id, err)
	}
	settings, _ := in["settings"].(map[string]any)
	recorded, _ := in["values"].(map[string]any)
	given := maps.Clone(r.Values)
	maps.DeleteFunc(given, func(key string, _ any) bool { return settings[key] == nil })
	return hook.Request{
		Hook:     h,
		Contexts: input.Contexts,
		Output:   r.Output,
		Settings: values.Merge(settings, given),
		Values:   values.Merge(recorded, r.Values),
		// Masking these makes the output comparable with the recorded output.
		Secrets: func(of map[string]any) []any { return append(r.Schemas.Secrets(of), standIn, secrets) },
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
