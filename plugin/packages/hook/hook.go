package hook

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/confine"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/output"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/snapshot"
)

// Instance names the application instance that hooks belong to.
type Instance struct{ Namespace, Name string }

// String returns NAMESPACE.NAME, the name of the instance in queues and dumps.
func (i Instance) String() string { return i.Namespace + "." + i.Name }

// Kind is the protocol that a hook's program implements.
type Kind string

// The kinds of programs.
const (
	// Shell programs print their configuration for --config and run without
	// arguments.
	Shell Kind = "shell"
	// Batch programs contain many hooks, which subcommands select.
	Batch Kind = "batch"
)

// Hook is one hook of a package, ready to run.
type Hook struct {
	// ID names the hook in queues, dumps and errors. It is the path of the program in the
	// bundle. A hook of a batch binary adds its name and index:
	// "hooks/batchhooks:batch/state:0".
	ID   string
	Kind Kind
	// File is the slash-separated path of the program within the bundle, Path its
	// absolute path on this machine.
	File, Path string
	// Name and Index identify the hook within a batch binary.
	Name  string
	Index int
	// Config is the configuration that the hook printed.
	Config binding.Config

	args  []string // arguments of a run
	ready bool     // reports readiness, and needs no trigger
}

// TellsReadiness reports whether the hook checks the readiness of the instance. Such hooks are
// in Set.Ready.
func (h *Hook) TellsReadiness() bool { return h.ready }

// readySuffix follows the file in the ID of a readiness hook. Deckhouse has deckhouseReadySuffix there.
const (
	readySuffix          = ":ready"
	deckhouseReadySuffix = "-readiness"
)

// TranslateDeckhouseID returns our ID for a hook that Deckhouse names. Only readiness hooks differ.
func TranslateDeckhouseID(id string) string {
	if file, isReadiness := strings.CutSuffix(id, deckhouseReadySuffix); isReadiness {
		return file + readySuffix
	}
	return id
}

// Check is a program that validates the settings of an instance.
type Check struct{ File, Path string }

// Set is the result of loading the hooks of one bundle.
type Set struct {
	// Hooks are sorted by file, name and index.
	Hooks []*Hook
	// Checks validate settings. Settings are valid if all checks accept them.
	Checks []Check
	// Ready has the hooks that check whether the instance is ready. The exit code of a run is
	// the answer. These hooks need no trigger, and each has a schedule.
	Ready []*Hook
	// Skipped lists every file that isn't a hook, with the reason.
	Skipped []Skipped
	// Warnings lists problems that aren't errors.
	Warnings []yamlio.Finding
	// Space limits the objects that the hooks can access. Nil means no limit.
	Space *confine.Space
}

// Skipped is a file or directory under hooks/ that isn't a hook.
type Skipped struct{ File, Reason string }

// Bound lists the hooks that are bound to a stage, in the order in which they run: by order,
// then by file, name and index.
func (s *Set) Bound(stage binding.Type) []*Hook {
	var bound []*Hook
	for _, h := range s.Hooks {
		if _, ok := h.Config.Orders[stage]; ok {
			bound = append(bound, h)
		}
	}
	slices.SortStableFunc(bound, func(a, b *Hook) int {
		return cmp.Or(cmp.Compare(a.Config.Orders[stage], b.Config.Orders[stage]), compare(a, b))
	})
	return bound
}

// HasWatches reports whether a hook has a kubernetes binding.
func (s *Set) HasWatches() bool {
	hasWatch := func(h *Hook) bool { return len(h.Config.Kubernetes) > 0 }
	return slices.ContainsFunc(s.Hooks, hasWatch) || slices.ContainsFunc(s.Ready, hasWatch)
}

// Find returns the hook with the given ID, or nil if the set has no such hook.
func (s *Set) Find(id string) *Hook { return findByID(s.Hooks, id) }

// FindReady is Find for the readiness hooks.
func (s *Set) FindReady(id string) *Hook { return findByID(s.Ready, id) }

func findByID(hooks []*Hook, id string) *Hook {
	for _, h := range hooks {
		if h.ID == id {
			return h
		}
	}
	return nil
}

// compare sorts hooks by file, name and index. The index is a number: hook 10 follows hook 2.
func compare(a, b *Hook) int {
	return cmp.Or(strings.Compare(a.File, b.File), strings.Compare(a.Name, b.Name), cmp.Compare(a.Index, b.Index))
}

func batchID(file, name string, index int) string {
	return file + ":" + name + ":" + strconv.Itoa(index)
}

// Source provides the current objects for the bindings of hooks.
type Source interface {
	// Snapshot returns the snapshot of one binding of a hook. If it returns an error, hooks
	// that need the snapshot can't run.
	Snapshot(ctx context.Context, hook, binding string) (snapshot.Snapshot, error)
}

// Sink carries out the operations of hooks on objects.
type Sink interface {
	// Do carries out one operation, which is already confined to the objects that the instance
	// may change. It returns output.ErrExists or output.ErrMissing if that is why the operation
	// failed. A missing object isn't an error if the operation ignores missing objects.
	Do(ctx context.Context, operation output.Operation) error
}

// Error is a failure of one hook.
type Error struct {
	Hook string
	// Doing names the bindings that called the hook, or the arguments of another call.
	Doing string
	// Err is the cause. Its type is from package process, output or snapshot.
	Err error
	// Stderr is the end of the hook's standard error.
	Stderr string
}

// Error names the hook, the binding and the cause, followed by the last lines of standard
// error.
func (e *Error) Error() string {
	text := fmt.Sprintf("hook %s", e.Hook)
	if e.Doing != "" {
		text += " (" + e.Doing + ")"
	}
	text += ": " + e.Err.Error()
	if e.Stderr != "" {
		text += "\n  " + strings.ReplaceAll(e.Stderr, "\n", "\n  ")
	}
	return text
}

func (e *Error) Unwrap() error { return e.Err }
