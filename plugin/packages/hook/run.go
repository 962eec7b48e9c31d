package hook

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/output"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/process"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report/hooklog"
)

// Runner runs the hooks of one instance. Several goroutines may use it.
type Runner struct {
	Instance Instance
	// Namespaces limits the namespaces of the objects that hooks can change. Empty means
	// binding.Instance.
	Namespaces binding.Rule
	// Env is the base environment of the hooks; see BaseEnv.
	Env []string
	// LogLevel is passed to the hooks. Empty means "info".
	LogLevel string
	// TempDir is the parent of the directories of runs. Empty means the system's temporary
	// directory.
	TempDir string
	Limits  Limits
	// Pace delays runs. Nil runs hooks without delay, as for a run that the user starts.
	Pace *Pace
	// Now is the clock. Nil means time.Now.
	Now func() time.Time
	// Masker hides secrets in the output of hooks. Each run adds its own secrets.
	Masker mask.Masker
	// Tracker adds the secrets of the application that no schema marks. It may be nil.
	Tracker *mask.Tracker
	// FailsOnPanic makes Result.Panic an error. A controller leaves it unset, and goes on like Deckhouse.
	FailsOnPanic bool
	// Debugger may be nil. With a debugger, the user sees the output, and results don't repeat it.
	Debugger *Debugger
}

// Request is one run of a hook.
type Request struct {
	Hook *Hook
	// Triggers are the reasons for the run, in order. At least one is required, except for
	// readiness hooks.
	Triggers []Trigger
	// Values and Settings are those of the instance. The hook can read them.
	Values, Settings map[string]any
	// Source provides the snapshots.
	Source Source
	// Contexts, if set, are recorded binding contexts. They replace Triggers and Source.
	Contexts []any
	// StandIns are the paths at which the input has a stand-in for a secret. A Debugger announces them.
	StandIns []string
	// Secrets returns the secrets among settings or values. It may be nil.
	Secrets func(values map[string]any) []any
	// Output receives the lines of the hook while it runs. It may be nil.
	Output func(Line)
}

// Result is the output of a run. None of it has taken effect yet.
type Result struct {
	Hook *Hook
	// Patch changes the values.
	Patch output.ValuesPatch
	// Operations are confined to the objects that the instance may change. After a failed run,
	// only status patches with ignoreHookError are left.
	Operations []output.Operation
	Metrics    []output.Metric
	// Notes explain how operations were confined.
	Notes []string
	// Stdout and Stderr are the output of the hook, without values of Secrets.
	Stdout, Stderr string
	Took           time.Duration
	// Panic is set if module-sdk has recovered from a panic. It is an error only with FailsOnPanic.
	Panic *hooklog.PanicError
	// Secrets are all secrets that the hook received or wrote, as bodies for Masker.
	Secrets []map[string]any
	// Masker is that of the Runner.
	Masker mask.Masker
	// Dir was the directory with the files of the run.
	Dir string

	input *contexts
}

// Run runs a hook once, as soon as its pace allows it. It reads and parses all output of the
// hook before it returns. Errors are *Error and wrap errors of the packages process, output and
// snapshot. With an error, the result has no Patch and no Metrics.
func (r *Runner) Run(ctx context.Context, q Request) (result Result, err error) {
	h := q.Hook
	result.Hook = h
	result.Masker = r.newMasker(q, Result{})
	if err := r.Pace.wait(ctx, h, q.Triggers); err != nil {
		return result, r.failure(h, q.Triggers, err)
	}
	input, err := q.contexts(ctx)
	if err != nil {
		return result, r.failure(h, q.Triggers, err)
	}
	f, err := newFiles(r.TempDir, r.Limits.orDefault().File)
	if err != nil {
		return result, r.failure(h, q.Triggers, err)
	}
	defer f.removeOnReturn(&err)
	if err := r.prepare(f, input, q); err != nil {
		return result, r.failure(h, q.Triggers, err)
	}
	lines := &stream{now: r.now}
	ran, runErr := r.process(ctx, q, f, input, lines)
	got, readErr := r.collect(f)

	secrets := q.secrets(r.Masker, input, got)
	result.Masker = r.newMasker(q, got)
	scrub := result.Masker.Scrubber(secrets...)
	scrubLog := func(text string) string { return result.Masker.HideRandomTexts(scrub(text)) }
	q.emit(lines, scrubLog, false)
	result.Took = ran.Took
	result.Secrets = secrets
	result.Dir = f.dir
	result.input = input
	if r.Debugger == nil {
		result.Stdout = scrubLog(string(ran.Stdout.Bytes()))
		result.Stderr = scrubLog(string(ran.Stderr.Bytes()))
	}
	result.Panic = findPanic(ran, result.Masker, secrets)
	var exit *process.ExitError
	switch {
	case errors.As(runErr, &exit):
		result.Operations, result.Notes = r.confine(slices.DeleteFunc(got.Operations, func(o output.Operation) bool {
			return !o.DespiteFailure()
		}))
		return result, r.programFailure(q, exit, ran, secrets)
	case runErr != nil:
		return result, r.programFailure(q, runErr, ran, secrets)
	case result.Panic != nil && r.FailsOnPanic:
		return result, r.failure(h, q.Triggers, result.Panic)
	case readErr != nil:
		return result, r.failure(h, q.Triggers, readErr)
	}
	result.Patch = got.Patch
	result.Metrics = got.Metrics
	result.Operations, result.Notes = r.confine(got.Operations)
	return result, nil
}

// prepare writes the input files of the hook, and creates its output files.
func (r *Runner) prepare(f *files, input *contexts, q Request) error {
	return errors.Join(
		f.create(contextsFile, func(out *os.File) error { return input.write(out) }),
		f.createJSON(valuesFile, q.Values),
		f.createJSON(settingsFile, q.Settings),
		f.createEmpty(),
	)
}

func (r *Runner) process(
	ctx context.Context, q Request, f *files, input *contexts, lines *stream,
) (process.Result, error) {
	h := q.Hook
	limits := r.Limits.orDefault()
	variables := append([]string{contextsFile, valuesFile, settingsFile}, outputs()...)
	stdout := &lineWriter{to: lines, name: "stdout"}
	stderr := &lineWriter{to: lines, name: "stderr"}
	defer func() { stdout.end(r.now()); stderr.end(r.now()) }()
	command := process.Command{
		Path:       h.Path,
		Args:       h.args,
		Dir:        filepath.Dir(h.Path),
		Env:        mergeEnvironments(r.Env, identityEnv(r.Instance, r.LogLevel), f.env(variables...)),
		TimeLimit:  limits.Run,
		Grace:      limits.Grace,
		MaxOutput:  limits.Output,
		Memory:     limits.Memory,
		Owner:      r.Instance.Namespace,
		Stdout:     stdout,
		Stderr:     stderr,
		WatchEvery: lineDelay / 2,
		Watch: func() error {
			if q.Output != nil && lines.due() {
				// Lines are held back while a file is incomplete, because the file may hold a secret.
				if got, err := r.collect(f); err == nil {
					q.emit(lines, r.newMasker(q, got).Scrubber(q.secrets(r.Masker, input, got)...), true)
				}
			}
			return f.tooLarge()
		},
	}
	return process.Run(ctx, r.Debugger.attach(q, command))
}

func (q Request) emit(lines *stream, scrub func(string) string, early bool) {
	if q.Output == nil {
		return
	}
	for _, line := range lines.take(scrub, early) {
		q.Output(line)
	}
}

// TimeLimit returns how long a run may take, or 0.
func (r *Runner) TimeLimit() time.Duration { return r.Limits.orDefault().Run }

// collect reads and parses all files that the hook wrote. If it returns an error, the result
// still has the operations that could be parsed.
func (r *Runner) collect(f *files) (Result, error) {
	var got Result
	var failures []error
	parse := func(variable string, understand func(data []byte) error) {
		data, err := f.read(variable)
		if err == nil {
			err = understand(data)
		}
		failures = append(failures, err)
	}
	parse(output.OperationsFile, func(data []byte) (err error) {
		got.Operations, err = output.ParseOperations(data)
		return err
	})
	parse(output.ValuesPatchFile, func(data []byte) (err error) {
		got.Patch, err = output.ParseValuesPatch(data)
		return err
	})
	parse(output.SettingsPatchFile, output.CheckSettingsPatch)
	parse(output.MetricsFile, func(data []byte) (err error) {
		got.Metrics, err = output.ParseMetrics(data)
		return err
	})
	return got, errors.Join(failures...)
}

// confine limits operations to the objects that the instance may change.
func (r *Runner) confine(operations []output.Operation) (confined []output.Operation, notes []string) {
	if r.Namespaces == binding.Any {
		return operations, nil
	}
	for _, o := range operations {
		inside, note := o.Scope(r.Instance.Namespace, r.Instance.Name)
		if note != "" {
			notes = append(notes, fmt.Sprintf("operation %d (%s): %s", o.Number, o.Verb, note))
		}
		confined = append(confined, inside)
	}
	return confined, notes
}

func (r *Runner) failure(h *Hook, triggers []Trigger, err error) *Error {
	return &Error{Hook: h.ID, Doing: Doing(triggers), Err: err}
}

// programFailure returns the error of a program that failed. The programs of the SDK write the
// reason as JSON.
func (r *Runner) programFailure(q Request, err error, ran process.Result, secrets []map[string]any) *Error {
	failure := r.failure(q.Hook, q.Triggers, err)
	if r.Debugger != nil {
		return failure
	}
	text := lastLines(ran)
	if q.Hook.Kind == Batch {
		text = cmp.Or(sdkMessage(ran.Stderr.Last(1, len(ran.Stderr.Head)+len(ran.Stderr.Tail))), text)
	}
	failure.Stderr = r.Tracker.AddTo(r.Masker).Scrub(text, secrets...)
	return failure
}

func (r *Runner) now() time.Time {
	if r.Now == nil {
		return time.Now()
	}
	return r.Now()
}
