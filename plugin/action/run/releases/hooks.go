package releases

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/deletion"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/saved"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Hooked is a release of a chart with the events at which its hooks run: one
// before its objects are written or deleted, and one after.
type Hooked struct {
	builder.Release
	manifest      string
	before, after helm.Event
}

// ForInstallation returns a release with the hooks of an installation.
func ForInstallation(manifest string, r builder.Release) Hooked {
	return Hooked{r, manifest, helm.PreInstall, helm.PostInstall}
}

// Namespaces returns the namespaces in which the hooks run. current is that of objects without one.
func (r Hooked) Namespaces(current string) (namespaces []string) {
	for _, h := range slices.Concat(r.hooksAt(r.before), r.hooksAt(r.after)) {
		namespaces = append(namespaces, hookRef(h, current).Namespace)
	}
	return namespaces
}

// hooksAt are the hooks of an event in their order.
func (r Hooked) hooksAt(e helm.Event) []helm.Hook {
	return helm.HooksAt(r.Hooks, e)
}

// hasHooks reports whether any hook runs at the two events.
func (r Hooked) hasHooks() bool {
	return len(r.hooksAt(r.before))+len(r.hooksAt(r.after)) > 0
}

// describeHooks are the hooks of both events in words, such as "pre-install hook Job x/y".
func (r Hooked) describeHooks(format string) []string {
	var out []string
	for _, e := range []helm.Event{r.before, r.after} {
		for _, h := range r.hooksAt(e) {
			out = append(out, fmt.Sprintf(format, e, nameHook(h)))
		}
	}
	return out
}

// nameHook identifies a hook in messages.
func nameHook(h helm.Hook) object.Ref {
	ref := h.Object.Ref()
	if plan.HasGeneratedName(h.Object) {
		ref.Name = plan.GeneratedValue
	}
	return ref
}

// listApplied returns the releases of the manifests that the run applies, each with the events of an
// installation or an upgrade.
func (s Set) listApplied() []Hooked {
	var out []Hooked
	for _, r := range s.Results {
		if !s.Selected[r.Manifest] {
			continue
		}
		for _, release := range r.Releases {
			if isInstalled(s.Records[r.Manifest], release) || s.Listed[newKey(release)] > 0 {
				out = append(out, Hooked{release, r.Manifest, helm.PreUpgrade, helm.PostUpgrade})
			} else {
				out = append(out, ForInstallation(r.Manifest, release))
			}
		}
	}
	return out
}

// toDeploy returns the releases that a plan installs or upgrades: new releases, releases with a changed
// object or hook, and those whose last run didn't finish.
func (s Set) toDeploy(current *plan.Plan) []Hooked {
	return slices.DeleteFunc(s.listApplied(), func(r Hooked) bool {
		rec := s.Records[r.manifest]
		due := r.before == helm.PreInstall ||
			s.Upgrades.All ||
			isUnfinished(rec) ||
			hasNewHook(rec, r) ||
			len(s.describeChangedHooks(r)) > 0
		return (!due || current.Partial(r.manifest)) && !s.writesObjects(current, r)
	})
}

// writesObjects reports whether a plan writes an object of a release. A deleted object is in no
// release any more, so it counts for those whose chart or values have changed.
func (s Set) writesObjects(current *plan.Plan, r Hooked) bool {
	last, recorded := findRendering(s.Records[r.manifest], r.Release)
	return slices.ContainsFunc(current.Objects, func(o *plan.Object) bool {
		return o.Manifest == r.manifest &&
			o.Op.Writes() &&
			(HasObject(r.Release, o.Ref) || (o.IsRemovedFromFiles() && recorded && last.Inputs != r.Inputs))
	})
}

// ToHook returns the releases whose hooks run around the objects of a plan.
func (s Set) ToHook(current *plan.Plan) []Hooked {
	return slices.DeleteFunc(s.toDeploy(current), func(r Hooked) bool { return !r.hasHooks() })
}

// maxNamedHooks limits the hooks in the reason to write a record. The notes of the plan name all.
const maxNamedHooks = 3

// AnnounceHooks adds the changed hooks and the hooks that would run to the plan. They make the run
// write a record even if no object changes.
func (s Set) AnnounceHooks(current *plan.Plan, compare HookComparer) (decided planner.Decision) {
	for _, r := range s.toDeploy(current) {
		changes := s.describeChangedHooks(r)
		for _, text := range changes {
			decided = append(decided, planner.Remark(plan.Detail(plan.TypeHook, "manifest %s: %s", r.manifest, text).In(r.manifest)))
		}
		shown := s.showHooks(r, compare)
		var reason string
		switch {
		case len(changes) > 0 && len(shown.Diffs) == len(changes):
			reason = "a hook of release " + r.Name + " is new or has changed, so apply upgrades the release"
		case len(changes) > 0:
			reason = wording.List(changes, maxNamedHooks) + ", so apply upgrades the release"
		case r.hasHooks() && s.Upgrades.All:
			reason = "--always-write upgrades release " + r.Name
		case r.hasHooks():
			reason = fmt.Sprintf("the hooks of release %s have not finished", r.Name)
		}
		decided = append(decided, planner.AddHookWork(shown))
		decided = append(decided, suggestRepair(current, r.manifest, reason)...)
		decided = append(decided, markSharedObjects(current, r)...)
	}
	for _, r := range s.listApplied() {
		if s.lacksHookHashes(r) && !current.Partial(r.manifest) {
			decided = append(decided, suggestRepair(current, r.manifest, "the record has no hashes of the hooks of release "+r.Name+" yet")...)
		}
	}
	return decided
}

// suggestRepair gives the reason to write the record of a manifest, unless the plan already writes it.
func suggestRepair(current *plan.Plan, manifest, reason string) planner.Decision {
	if reason == "" || current.FindWrittenManifests().Has(manifest) {
		return nil
	}
	return planner.Decision{planner.SuggestRepair(manifest, reason)}
}

// isInstalled reports whether a release was installed before: the manifest has been
// applied completely, and the record lists an object of the release, if it has any.
func isInstalled(rec *state.Record, release builder.Release) bool {
	if !hasReleases(rec) {
		return false
	}
	if _, rendered := rec.Rendering(release.Name, release.Namespace); rendered {
		return true
	}
	if len(release.Objects) == 0 { // a chart of only hooks is new if the record knows only other releases
		return len(rec.Renderings) == 0
	}
	return slices.ContainsFunc(rec.Entries, func(e state.Entry) bool {
		return e.ContentHash != "" && HasObject(release, e.Key.Ref())
	})
}

// hasReleases reports whether a manifest was applied completely, and not destroyed since. A destroy that was
// killed may have left its last objects without ending the releases.
func hasReleases(rec *state.Record) bool {
	if rec == nil || rec.LastSyncedAt.IsZero() {
		return false
	}
	if rec.LastRun.Operation != state.OperationDestroy || rec.LastRun.Result == state.ResultPartial {
		return true
	}
	return slices.ContainsFunc(rec.Entries, func(e state.Entry) bool { return !prune.IsProtected(e.Key.Ref()) })
}

// hookRef identifies the object of a hook. namespace is that of objects without one.
func hookRef(h helm.Hook, namespace string) object.Ref {
	ref := h.Object.Ref()
	ref.Namespace = cmp.Or(ref.Namespace, h.Object.DefaultNamespace, namespace)
	return ref
}

// HookRefs identifies all hooks of a manifest.
func (s Set) HookRefs(r builder.Result) []object.Ref {
	var out []object.Ref
	for _, release := range r.Releases {
		for _, h := range release.Hooks {
			out = append(out, hookRef(h, cmp.Or(r.DefaultNamespace, release.RunNamespace)))
		}
	}
	return out
}

// hasNewHook reports whether the record still lists a hook of a release as one of its other
// objects. The chart has changed then, even if nothing else has.
func hasNewHook(rec *state.Record, release Hooked) bool {
	return rec != nil && slices.ContainsFunc(slices.Concat(release.hooksAt(release.before), release.hooksAt(release.after)), func(h helm.Hook) bool {
		hook := builder.Release{Objects: []object.Ref{hookRef(h, "")}}
		return !HasObject(release.Release, hook.Objects[0]) &&
			slices.ContainsFunc(rec.Entries, func(e state.Entry) bool { return HasObject(hook, e.Key.Ref()) })
	})
}

// isUnfinished reports whether the last run of a manifest was killed, failed or left changes out.
func isUnfinished(rec *state.Record) bool {
	return rec != nil &&
		slices.Contains([]string{state.ResultRunning, state.ResultFailed, state.ResultPartial, state.ResultInterrupted}, rec.LastRun.Result)
}

// HasObject reports whether an object belongs to a release.
func HasObject(release builder.Release, ref object.Ref) bool {
	return slices.ContainsFunc(release.Objects, func(own object.Ref) bool {
		return own.Group == ref.Group && own.Kind == ref.Kind && own.Name == ref.Name &&
			(own.Namespace == "" || ref.Namespace == "" || own.Namespace == ref.Namespace)
	})
}

// EventHooks are the hooks of one release at one event.
type EventHooks struct {
	Release string
	Hooks   []helm.Hook
	Event   helm.Event
}

// Describe names the hooks that run at the event.
func (h EventHooks) Describe() string {
	due := slice.Filter(h.Hooks, func(one helm.Hook) bool { return one.On(h.Event) && !one.GrantsAccess() })
	if len(due) == 0 {
		return "only permissions"
	}
	return wording.List(slice.Map(due, func(one helm.Hook) string { return nameHook(one).Brief() }), maxNamedHooks)
}

// HooksAround are the hooks before and after the objects of one manifest.
func HooksAround(manifest string, releases []Hooked) (before, after []EventHooks) {
	for _, r := range releases {
		if r.manifest != manifest {
			continue
		}
		if len(r.hooksAt(r.before)) > 0 {
			before = append(before, EventHooks{r.Name, r.Hooks, r.before})
		}
		if len(r.hooksAt(r.after)) > 0 {
			after = append(after, EventHooks{r.Name, r.Hooks, r.after})
		}
	}
	return before, after
}

// HooksToSave returns the hooks of the selected charts for a saved plan, and the data that they delete.
func (s Set) HooksToSave(current *plan.Plan) []saved.Hook {
	var out []saved.Hook
	for _, o := range current.HookDeletions {
		if deletion.LosesData(o) {
			out = append(out, saved.Hook{
				When:   "deletes " + string(o.UID),
				Object: object.Object{Body: map[string]any{}},
			})
		}
	}
	for _, r := range s.listApplied() {
		for _, h := range r.Hooks {
			out = append(out, saved.Hook{
				When:   fmt.Sprint(r.manifest, " ", r.Name, " ", h.Events, " ", h.Weight, " ", h.DeletePolicies),
				Object: h.Object,
			})
		}
	}
	return out
}
