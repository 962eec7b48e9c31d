package trial

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Phase is a list of independent runs. If one fails, the others still run.
type Phase []hook.Pending

// Reconciliation returns the runs after a package is loaded: the synchronization of each hook,
// onStartup, beforeHelm and afterHelm.
func Reconciliation(set *hook.Set) []Phase {
	phases := []Phase{synchronization(set.Hooks)}
	for _, stage := range []binding.Type{binding.OnStartup, binding.BeforeHelm, binding.AfterHelm} {
		phases = append(phases, stageOf(set, stage))
	}
	return phases
}

// synchronization returns one run for each hook, with all its synchronizations.
func synchronization(hooks []*hook.Hook) Phase {
	var phase Phase
	for _, h := range hooks {
		call := hook.Pending{Hook: h}
		for _, k := range h.Config.Kubernetes {
			if k.OnSynchronization {
				call.Triggers = append(call.Triggers, hook.Synchronized(k.Name))
			}
		}
		if len(call.Triggers) > 0 {
			call.Triggers = h.Compact(call.Triggers)
			phase = append(phase, call)
		}
	}
	return phase
}

func stageOf(set *hook.Set, stage binding.Type) Phase {
	var phase Phase
	for _, h := range set.Bound(stage) {
		phase = append(phase, hook.Pending{Hook: h, Triggers: []hook.Trigger{hook.Stage(stage)}})
	}
	return phase
}

// Select selects runs by hook and by binding. ids lists hooks by ID or file. Empty means all
// hooks. name is a stage, a schedule or a kubernetes binding. For a kubernetes binding, Select
// returns its synchronization. Without a name, it returns the Reconciliation. If a hook or binding
// doesn't exist, the error lists the existing ones.
func Select(set *hook.Set, ids []string, name string) ([]Phase, error) {
	some := set
	if len(ids) > 0 {
		some = &hook.Set{}
		for _, id := range ids {
			matching := slice.Filter(set.Hooks, func(h *hook.Hook) bool { return h.ID == id || h.File == id })
			if len(matching) == 0 {
				return nil, fmt.Errorf("hook %q not found; the hooks are %s", id, wording.ListOrNone(IDs(set)))
			}
			some.Hooks = append(some.Hooks, matching...)
		}
	}
	if name == "" {
		return Reconciliation(some), nil
	}
	for _, stage := range binding.Stages() {
		if name == string(stage) && len(some.Bound(stage)) > 0 {
			return []Phase{stageOf(some, stage)}, nil
		}
	}
	return byName(some, name, len(ids) > 0 && len(ids) == len(some.Hooks))
}

// Selected returns a filter for the runs of events. Its arguments are those of Select.
func Selected(ids []string, name string) func(hook.Pending) bool {
	return func(call hook.Pending) bool {
		selected := len(ids) == 0 || slices.Contains(ids, call.Hook.ID) || slices.Contains(ids, call.Hook.File)
		return selected && (name == "" || call.Triggers[0].Name == name)
	}
}

// byName returns the runs of a schedule or kubernetes binding. If strict is set, every hook
// must have the binding.
func byName(set *hook.Set, name string, strict bool) ([]Phase, error) {
	var phase Phase
	var missingErr error
	for _, h := range set.Hooks {
		trigger, err := h.Named(name)
		if err != nil {
			missingErr = err
			continue
		}
		phase = append(phase, hook.Pending{Hook: h, Triggers: []hook.Trigger{trigger}})
	}
	switch {
	case missingErr != nil && strict:
		return nil, missingErr
	case len(phase) == 0 && len(set.Hooks) == 1:
		return nil, missingErr
	case len(phase) == 0:
		return nil, fmt.Errorf("no hook has a binding %q; the bindings are %s", name, wording.ListOrNone(bindings(set)))
	}
	return []Phase{phase}, nil
}

// bindings returns the sorted names of the bindings of all hooks.
func bindings(set *hook.Set) []string {
	var names []string
	for _, h := range set.Hooks {
		names = append(names, h.Bindings()...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// IDs lists the IDs of the hooks in a set.
func IDs(set *hook.Set) []string {
	ids := make([]string, len(set.Hooks))
	for i, h := range set.Hooks {
		ids[i] = h.ID
	}
	return ids
}

// listTriggerNames returns the names of the bindings that trigger a run.
func listTriggerNames(triggers []hook.Trigger) string {
	names := make([]string, len(triggers))
	for i, t := range triggers {
		names[i] = t.String()
	}
	return strings.Join(names, ", ")
}
