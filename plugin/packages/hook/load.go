package hook

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/confine"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/process"
)

// Loader finds the hooks of a bundle and reads their configuration.
type Loader struct {
	// Instance is passed to the hooks, which may use its namespace in their configuration.
	Instance Instance
	// Namespaces limits the namespaces that hooks can watch. Empty means binding.Instance.
	Namespaces binding.Rule
	// Kinds reports which kinds are cluster-scoped. If it is nil, all kinds are unknown. It isn't
	// used if hooks can watch any namespace.
	Kinds confine.Kinds
	// Env is the base environment of the hooks; see BaseEnv.
	Env []string
	// LogLevel is passed to the hooks. Empty means "info".
	LogLevel string
	Limits   Limits
}

// LoadError lists every hook of a bundle that can't be loaded.
type LoadError struct {
	Failures []LoadFailure // at least one, sorted by file
}

// LoadFailure is one program that can't be loaded.
type LoadFailure struct { //nolint:errname // an element of LoadError, which is the error type
	// File is the path within the bundle.
	File string
	// Err is a *yamlio.Error with all mistakes of a configuration, an *InterpreterError, or an
	// *Error with the end of standard error if the program failed.
	Err error
}

// Error returns one line for each mistake.
func (e *LoadError) Error() string {
	lines := make([]string, len(e.Failures))
	for i, f := range e.Failures {
		lines[i] = f.Error()
	}
	return strings.Join(lines, "\n")
}

func (e *LoadError) Unwrap() []error {
	all := make([]error, len(e.Failures))
	for i, f := range e.Failures {
		all[i] = f
	}
	return all
}

// Error begins each mistake with the file.
func (f LoadFailure) Error() string {
	if failure, ok := f.Err.(*Error); ok { //nolint:errorlint // a wrapped *Error doesn't begin the message
		return failure.Error() // the message already names the file
	}
	var config *yamlio.Error
	if !errors.As(f.Err, &config) {
		return f.File + ": " + f.Err.Error()
	}
	lines := make([]string, len(config.Findings))
	for i, finding := range config.Findings {
		lines[i] = f.File + ": " + finding.String()
	}
	return strings.Join(lines, "\n")
}

func (f LoadFailure) Unwrap() error { return f.Err }

// Load finds the hooks below the hooks directory of a bundle and reads their configuration. If
// it returns a *LoadError, the Set has the hooks that could be loaded. Any other error concerns
// the directory or the context.
func (l Loader) Load(ctx context.Context, bundle string) (*Set, error) {
	found, err := find(bundle)
	if err != nil {
		return nil, err
	}
	set := &Set{Skipped: found.skipped, Warnings: found.warnings}
	if l.Namespaces != binding.Any {
		set.Space = &confine.Space{Namespace: l.Instance.Namespace, Kinds: l.Kinds}
	}
	failures := found.failed
	for _, c := range found.found {
		err := l.detectProtocol(ctx, c, set)
		if ctx.Err() != nil {
			return nil, fmt.Errorf("load hooks: %w", context.Cause(ctx))
		}
		if errors.Is(err, process.ErrUnsupported) {
			return nil, err
		}
		if err != nil {
			failures = append(failures, LoadFailure{File: c.file, Err: err})
		}
	}
	slices.SortStableFunc(set.Hooks, compare)
	slices.SortStableFunc(set.Skipped, func(a, b Skipped) int { return cmp.Compare(a.File, b.File) })
	slices.SortStableFunc(failures, func(a, b LoadFailure) int { return cmp.Compare(a.File, b.File) })
	if len(failures) > 0 {
		return set, &LoadError{Failures: failures}
	}
	return set, nil
}

// detectProtocol adds the hooks of a program to the set. Unless a script shows Deckhouse's protocol, it tries three questions:
// "hook list" of module-sdk, "--config" of a shell hook, and "hook config" alone.
func (l Loader) detectProtocol(ctx context.Context, c candidate, set *Set) error {
	if err := checkInterpreter(c.path, l.Env); err != nil {
		return err
	}
	var text scriptText
	if c.script {
		var err error
		if text, err = readScript(c.file, c.path); err != nil {
			return err
		}
	}
	if text.isBatch {
		return l.askBatch(ctx, c, unlisted, set)
	}
	var listErr error
	if c.mayBatch() {
		count, err := l.list(ctx, c)
		if err == nil {
			return l.askBatch(ctx, c, count, set)
		}
		listErr = err
	}
	shellErr := l.askShell(ctx, c, listErr, set)
	if shellErr == nil || (!c.mayBatch() && !text.mayBeBatch) {
		return shellErr
	}
	batchErr := l.askBatch(ctx, c, unlisted, set)
	if batchErr == nil {
		return nil
	}
	_, hasProgramFailed := errors.AsType[*Error](batchErr)
	if c.script && !hasProgramFailed {
		return batchErr // the script has answered, so only the mistakes of its answer matter
	}
	return errors.Join(shellErr, batchErr)
}

// unlisted is the number of hooks of a program without "hook list".
const unlisted = -1

func (l Loader) askShell(ctx context.Context, c candidate, listErr error, set *Set) error {
	out, err := l.query(ctx, c, "--config")
	if listErr != nil && (err != nil || len(bytes.TrimSpace(out)) == 0) {
		return fmt.Errorf("is neither a batch binary nor a shell hook:\n%w", errors.Join(listErr, err))
	}
	if err != nil {
		return err
	}
	config, warnings, err := binding.Parse(out, l.options())
	if err != nil {
		return err
	}
	set.Hooks = append(set.Hooks, &Hook{ID: c.file, Kind: Shell, File: c.file, Path: c.path, Config: config})
	set.warn(c.file, warnings)
	return nil
}

var listed = regexp.MustCompile(`(?m)^Found (\d+) items`)

// list runs "hook list" and returns the number of hooks.
func (l Loader) list(ctx context.Context, c candidate) (int, error) {
	out, err := l.query(ctx, c, "hook", "list")
	if err != nil {
		return 0, err
	}
	match := listed.FindSubmatch(out)
	if match == nil {
		return 0, &Error{Hook: c.file, Doing: "hook list", Err: errors.New(`wanted "Found N items" on standard output`)}
	}
	count, err := strconv.Atoi(string(match[1]))
	if err != nil {
		return 0, &Error{Hook: c.file, Doing: "hook list", Err: err}
	}
	return count, nil
}

// FindUnlisted returns the batch programs of a set that report no hook for "hook list". Deckhouse skips them.
func (l Loader) FindUnlisted(ctx context.Context, set *Set) []string {
	paths := map[string]string{}
	for _, h := range slices.Concat(set.Hooks, set.Ready) {
		if h.Kind == Batch {
			paths[h.File] = h.Path
		}
	}
	for _, check := range set.Checks {
		paths[check.File] = check.Path
	}
	var files []string
	for file, path := range paths {
		if !l.isListed(ctx, candidate{file: file, path: path}) {
			files = append(files, file)
		}
	}
	slices.Sort(files)
	return files
}

func (l Loader) isListed(ctx context.Context, c candidate) bool {
	if start, err := readHead(c.path); err != nil || strings.HasPrefix(start, "#!") {
		text, err := readScript(c.file, c.path)
		if err != nil || !text.hasList {
			return false
		}
	}
	count, err := l.list(ctx, c)
	return err == nil && count > 0
}

func (l Loader) askBatch(ctx context.Context, c candidate, count int, set *Set) error {
	out, err := l.query(ctx, c, "hook", "config")
	if err != nil {
		if count == 0 {
			return fmt.Errorf("the program has no hooks: %w", err)
		}
		return err
	}
	batch, warnings, err := binding.ParseBatch(out, l.options())
	if err != nil {
		return err
	}
	switch {
	case len(batch.Hooks) != count && count != unlisted:
		return fmt.Errorf("hook list reports %d hooks, but hook config prints %d", count, len(batch.Hooks))
	case len(batch.Hooks) == 0 && !batch.SettingsCheck && batch.Readiness == nil:
		return errors.New("the program has no hooks")
	}
	for i, b := range batch.Hooks {
		set.Hooks = append(set.Hooks, &Hook{
			ID:     batchID(c.file, b.Name, i),
			Kind:   Batch,
			File:   c.file,
			Path:   c.path,
			Name:   b.Name,
			Index:  i,
			Config: b.Config,
			args:   []string{"hook", "run", strconv.Itoa(i)},
		})
	}
	if batch.SettingsCheck {
		set.Checks = append(set.Checks, Check{File: c.file, Path: c.path})
	}
	r := batch.Readiness
	if r != nil {
		set.Ready = append(set.Ready, &Hook{
			ID:     c.file + readySuffix,
			Kind:   Batch,
			File:   c.file,
			Path:   c.path,
			Name:   r.Name,
			Config: withDefaultSchedule(r.Config),
			args:   []string{"hook", "ready"},
			ready:  true,
		})
	}
	set.warn(c.file, warnings)
	return nil
}

// readinessCrontab is the schedule of readiness checks that have none of their own. The
// interval is that of module-sdk.
const readinessCrontab = "*/15 * * * * *"

// withDefaultSchedule adds a schedule to a readiness hook without one.
func withDefaultSchedule(c binding.Config) binding.Config {
	if len(c.Schedules) > 0 {
		return c
	}
	times, err := binding.ParseCrontab(readinessCrontab)
	if err == nil { // the crontab is a valid constant
		c.Schedules = []binding.Schedule{{Name: "readiness", Crontab: readinessCrontab, Times: times, Queue: binding.MainQueue}}
	}
	return c
}

func (l Loader) options() binding.Options {
	return binding.Options{Rule: l.Namespaces, Namespace: l.Instance.Namespace, Kinds: l.Kinds}
}

func (s *Set) warn(file string, warnings []yamlio.Finding) {
	for _, o := range warnings {
		s.Warnings = append(s.Warnings, yamlio.Finding{File: file, Text: o.String()})
	}
}

// query runs a program with arguments and returns its standard output.
func (l Loader) query(ctx context.Context, c candidate, args ...string) ([]byte, error) {
	doing := strings.Join(args, " ")
	limits := l.Limits.orDefault()
	result, err := process.Run(ctx, process.Command{
		Path:      c.path,
		Args:      args,
		Dir:       filepath.Dir(c.path),
		Env:       mergeEnvironments(l.Env, identityEnv(l.Instance, l.LogLevel)),
		TimeLimit: limits.Load,
		Grace:     limits.Grace,
		MaxOutput: limits.Config,
		Memory:    limits.Memory,
		Owner:     l.Instance.Namespace,
	})
	if err != nil {
		return nil, &Error{Hook: c.file, Doing: doing, Err: err, Stderr: lastLines(result)}
	}
	if !result.Stdout.Complete() {
		return nil, &Error{Hook: c.file, Doing: doing, Err: fmt.Errorf("printed more than %d bytes", limits.Config)}
	}
	return result.Stdout.Bytes(), nil
}

const (
	stderrLines = 10
	stderrBytes = 2000
)

// lastLines returns the end of standard error for an error message, or the end of standard
// output if standard error is empty.
func lastLines(result process.Result) string {
	text := result.Stderr.Last(stderrLines, stderrBytes)
	if text != "" {
		return text
	}
	return result.Stdout.Last(stderrLines, stderrBytes)
}
