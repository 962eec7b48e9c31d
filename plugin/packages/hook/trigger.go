package hook

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/snapshot"
)

// Trigger names the binding that calls a hook, and the reason.
type Trigger struct {
	// Binding is a stage, binding.OnSchedule or binding.OnKubernetes.
	Binding binding.Type
	// Name is the name of the schedule or kubernetes binding.
	Name string
	// Change is the change of an object. For a kubernetes binding, nil means the
	// synchronization, which passes all existing objects to the hook.
	Change *snapshot.Change
}

// Stage returns the trigger of a stage.
func Stage(stage binding.Type) Trigger { return Trigger{Binding: stage} }

// Scheduled returns the trigger of a schedule binding.
func Scheduled(name string) Trigger { return Trigger{Binding: binding.OnSchedule, Name: name} }

// Synchronized returns the trigger for the synchronization of a kubernetes binding.
func Synchronized(name string) Trigger { return Trigger{Binding: binding.OnKubernetes, Name: name} }

// Changed returns the trigger of a kubernetes binding for a changed object.
func Changed(name string, change snapshot.Change) Trigger {
	return Trigger{Binding: binding.OnKubernetes, Name: name, Change: &change}
}

// Named returns the trigger of the binding with this name: a stage, a schedule, or the
// synchronization of a kubernetes binding.
func (h *Hook) Named(name string) (Trigger, error) {
	var found []Trigger
	for _, t := range h.Triggers() {
		if t.String() == name {
			found = append(found, t)
		}
	}
	if len(found) == 1 {
		return found[0], nil
	}
	if len(found) > 1 {
		return Trigger{}, fmt.Errorf("hook %s has %d bindings named %q", h.ID, len(found), name)
	}
	return Trigger{}, fmt.Errorf("hook %s has no binding %q; it has %s", h.ID, name, strings.Join(h.Bindings(), ", "))
}

// Bindings returns the names that Named accepts.
func (h *Hook) Bindings() []string {
	var names []string
	for _, t := range h.Triggers() {
		names = append(names, t.String())
	}
	return names
}

// Triggers lists one trigger for each binding: first the stages in their order, then the
// bindings of the configuration.
func (h *Hook) Triggers() []Trigger {
	var all []Trigger
	for _, stage := range binding.Stages() {
		if _, ok := h.Config.Orders[stage]; ok {
			all = append(all, Stage(stage))
		}
	}
	for _, s := range h.Config.Schedules {
		if !slices.Contains(all, Scheduled(s.Name)) {
			all = append(all, Scheduled(s.Name))
		}
	}
	for _, k := range h.Config.Kubernetes {
		all = append(all, Synchronized(k.Name))
	}
	return all
}

// String returns the name of the binding in the binding context.
func (t Trigger) String() string {
	if t.Name != "" {
		return t.Name
	}
	return string(t.Binding)
}

// HasSameBinding reports whether two triggers of a hook belong to the same binding.
func (t Trigger) HasSameBinding(other Trigger) bool {
	return t.Binding == other.Binding && t.Name == other.Name
}

// group returns the group of the binding of a trigger, or "" if it has none.
func (h *Hook) group(t Trigger) string {
	switch t.Binding {
	case binding.OnSchedule:
		s := h.Config.FindSchedule(t.Name)
		if s != nil {
			return s.Group
		}
	case binding.OnKubernetes:
		k := h.Config.FindKubernetes(t.Name)
		if k != nil {
			return k.Group
		}
	}
	return ""
}

// Compact drops a trigger if the next one has the same group. Hooks get only snapshots for a
// group, and the snapshots are the same for both triggers.
func (h *Hook) Compact(triggers []Trigger) []Trigger {
	var kept []Trigger
	for _, t := range triggers {
		last := len(kept) - 1
		if last >= 0 && h.group(t) != "" && h.group(t) == h.group(kept[last]) {
			kept[last] = t
			continue
		}
		kept = append(kept, t)
	}
	return kept
}

// AllowsFailure reports whether a failed run can be ignored. That is the case if every binding
// that triggered the run allows failures.
func (h *Hook) AllowsFailure(triggers []Trigger) bool {
	return len(triggers) > 0 && !slices.ContainsFunc(triggers, func(t Trigger) bool { return !h.allowsFailure(t) })
}

func (h *Hook) allowsFailure(t Trigger) bool {
	switch t.Binding {
	case binding.OnSchedule:
		s := h.Config.FindSchedule(t.Name)
		return s != nil && s.AllowFailure
	case binding.OnKubernetes:
		k := h.Config.FindKubernetes(t.Name)
		return k != nil && k.AllowFailure
	}
	return false
}

// maxNamed limits the bindings that an error names.
const maxNamed = 5

// Doing names the bindings of a run for error messages.
func Doing(triggers []Trigger) string {
	var names []string
	for _, t := range triggers {
		if !slices.Contains(names, t.String()) {
			names = append(names, t.String())
		}
	}
	if len(names) > maxNamed {
		names = append(names[:maxNamed], "...")
	}
	return strings.Join(names, ", ")
}
