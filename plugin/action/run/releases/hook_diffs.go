package releases

import (
	"path/filepath"
	"slices"

	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// HookComparer returns the diff of a hook, or nil if it has none. last is nil unless the record has the hook.
type HookComparer func(manifest, release string, h helm.Hook, last *state.HookBody) *plan.Object

// showHooks names the hooks that a release runs, and compares all changed hooks.
func (s Set) showHooks(r Hooked, compare HookComparer) (work planner.HookWork) {
	changed, _ := s.findChangedHooks(r)
	last, _ := findRendering(s.Records[r.manifest], r.Release)
	stored := last.UnpackHooks()
	var shown []helm.Hook
	for _, h := range changed {
		diff := compare(r.manifest, r.Name, h, findStoredHook(stored, h, r.Hooks))
		if diff == nil {
			continue
		}
		work.Diffs = append(work.Diffs, r.withEvents(*diff, h))
		shown = append(shown, h)
	}
	for _, event := range []helm.Event{r.before, r.after} {
		var access []object.Ref
		for _, h := range r.hooksAt(event) {
			note := plan.Note(plan.TypeHook, "manifest %s: apply runs the %s hook %s of release %s",
				r.manifest, event, nameHook(h), r.Name)
			note.HasHookDiff = slices.ContainsFunc(shown, func(other helm.Hook) bool {
				return object.Equal(other.Object.Body, h.Object.Body)
			})
			if h.GrantsAccess() && !note.HasHookDiff {
				note.Severity = plan.SeverityDetail
				access = append(access, nameHook(h))
			}
			work.Findings.Add(note.In(r.manifest))
		}
		if len(access) > 0 {
			work.Findings.Add(plan.Note(plan.TypeHook, "manifest %s: apply runs the %s hooks for permissions of release %s: %s",
				r.manifest, event, r.Name, wording.List(access, maxNamedHooks)).In(r.manifest))
		}
	}
	return work
}

// withEvents gives the diff of a hook the events at which the run runs it. If it doesn't run, the diff gets all its events.
func (r Hooked) withEvents(diff plan.Object, h helm.Hook) *plan.Object {
	events := slice.Filter([]helm.Event{r.before, r.after}, func(e helm.Event) bool { return slices.Contains(h.Events, e) })
	diff.Hook.Runs = new(len(events) > 0)
	if len(events) == 0 {
		events = h.Events
	}
	diff.Hook.Events = slice.Map(events, func(e helm.Event) string { return string(e) })
	return &diff
}

// findStoredHook returns the earlier version of a hook, or nil. all are the current hooks of its release. Many hooks
// have a revision or a random text in their name, so the only departed hook of the same template counts too.
func findStoredHook(stored []state.HookBody, h helm.Hook, all []helm.Hook) *state.HookBody {
	var namesakes, departed []*state.HookBody
	for i, old := range stored {
		ref := object.RefOf(old.Body)
		hasSameEvents := object.Object{Body: old.Body}.Annotation(helm.HookAnnotation) == h.Object.Annotation(helm.HookAnnotation)
		hasSameTemplate := old.Template == nameTemplate(h) && ref.Kind == h.Object.Ref().Kind
		isCurrent := slices.ContainsFunc(all, func(other helm.Hook) bool { return other.Object.Ref() == ref })
		switch {
		case ref == h.Object.Ref() && hasSameEvents:
			return &stored[i]
		case ref == h.Object.Ref():
			namesakes = append(namesakes, &stored[i])
		case hasSameTemplate && hasSameEvents && !isCurrent:
			departed = append(departed, &stored[i])
		}
	}
	if len(namesakes) > 0 {
		return namesakes[0]
	}
	if len(departed) == 1 {
		return departed[0]
	}
	return nil
}

func nameTemplate(h helm.Hook) string { return filepath.Base(h.Object.Origin.File) }

// hookPacker prepares the hooks of one manifest for its record.
type hookPacker struct {
	hasher    mask.Hasher
	usedBytes int
}

// pack leaves out the hooks that can't be masked or don't fit. A diff compares those with their live objects.
// Deletion hooks are the last to get room.
func (p *hookPacker) pack(hooks []helm.Hook) [][]byte {
	all := [][]byte{}
	isForApply := func(h helm.Hook) bool { return h.IsForInstallation() || h.IsForUpgrade() }
	forDeletion := slice.Filter(slice.Reject(hooks, isForApply), canRun)
	for _, h := range append(slice.Filter(hooks, isForApply), forDeletion...) {
		packed, err := state.PackHook(h.Object.Body, nameTemplate(h), p.hasher)
		if err != nil {
			klog.V(2).InfoS("the record doesn't store a hook", "hook", nameHook(h), "error", err)
			continue
		}
		if p.usedBytes+len(packed) <= state.MaxHookBytes {
			p.usedBytes += len(packed)
			all = append(all, packed)
		}
	}
	return all
}
