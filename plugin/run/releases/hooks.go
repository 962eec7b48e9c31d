package releases

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Hooked is a release of a chart with the events at which its hooks run: one
// before its objects are written or deleted, and one after.
type Hooked struct {
	build.Release
	manifest      string
	before, after helm.Event
}

// ForInstallation returns a release with the hooks of an installation.
func ForInstallation(manifest string, r build.Release) Hooked {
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
			out = append(out, fmt.Sprintf(format, e, h.Object.Ref()))
		}
	}
	return out
}

// ToHook are the releases whose hooks run around the objects of a plan: new
// releases, releases with a written object, and those whose last run didn't finish.
func (s Set) ToHook(current *plan.Plan) []Hooked {
	written := map[string][]object.Ref{}
	for _, o := range current.Objects {
		if o.Op.Writes() {
			written[o.Manifest] = append(written[o.Manifest], o.Ref)
		}
	}
	var out []Hooked
	for _, r := range s.Results {
		if !s.Selected[r.Manifest] || slices.Contains(s.RecordOnly, r.Manifest) {
			continue
		}
		rec := s.Records[r.Manifest]
		for _, release := range r.Releases {
			hooked := Hooked{release, r.Manifest, helm.PreUpgrade, helm.PostUpgrade}
			isNew := !isInstalled(rec, release) && !s.Listed[s.key(release)]
			if isNew {
				hooked.before, hooked.after = helm.PreInstall, helm.PostInstall
			}
			due := (isNew || hasNewHook(rec, hooked) || isUnfinished(rec)) && !current.Partial(r.Manifest)
			if hooked.hasHooks() && (due || containsAny(release, written[r.Manifest])) {
				out = append(out, hooked)
			}
		}
	}
	return out
}

// AnnounceHooks adds to the plan the hooks that would run. It also explains why a record is written
// when its objects aren't.
func (s Set) AnnounceHooks(current *plan.Plan) {
	for _, r := range s.ToHook(current) {
		for _, text := range r.describeHooks("apply runs the %s hook %s") {
			current.Notes = append(current.Notes, fmt.Sprintf("manifest %s: %s of release %s", r.manifest, text, r.Name))
		}
		writes := slices.ContainsFunc(current.Objects, func(o *plan.Object) bool { return o.Manifest == r.manifest && o.Op.Writes() })
		for i := range current.Manifests {
			m := &current.Manifests[i]
			if m.Name == r.manifest && m.Repair == "" && !writes {
				m.Repair = fmt.Sprintf("the hooks of release %s have not finished", r.Name)
			}
		}
	}
}

// isInstalled reports whether a release was installed before: the manifest has been
// applied completely, and the record lists an object of the release, if it has any.
func isInstalled(rec *state.Record, release build.Release) bool {
	if rec == nil || rec.LastSyncedAt.IsZero() {
		return false
	}
	if _, rendered := rec.Rendering(release.Name, release.Namespace); rendered {
		return true
	}
	return len(release.Objects) == 0 || slices.ContainsFunc(rec.Entries, func(e state.Entry) bool {
		return e.ContentHash != "" && contains(release, e.Key.Ref())
	})
}

// hookRef identifies the object of a hook. namespace is that of objects without one.
func hookRef(h helm.Hook, namespace string) object.Ref {
	ref := h.Object.Ref()
	ref.Namespace = cmp.Or(ref.Namespace, h.Object.Home, namespace)
	return ref
}

// HookRefs identifies all hooks of a manifest.
func (s Set) HookRefs(r build.Result) []object.Ref {
	current, _ := s.Client.Namespace()
	var out []object.Ref
	for _, release := range r.Releases {
		for _, h := range release.Hooks {
			out = append(out, hookRef(h, cmp.Or(r.DefaultNamespace, current)))
		}
	}
	return out
}

// hasNewHook reports whether the record still lists a hook of a release as one of its other
// objects. The chart has changed then, even if nothing else has.
func hasNewHook(rec *state.Record, release Hooked) bool {
	return rec != nil && slices.ContainsFunc(slices.Concat(release.hooksAt(release.before), release.hooksAt(release.after)), func(h helm.Hook) bool {
		hook := build.Release{Objects: []object.Ref{hookRef(h, "")}}
		return slices.ContainsFunc(rec.Entries, func(e state.Entry) bool { return contains(hook, e.Key.Ref()) })
	})
}

// isUnfinished reports whether the last run of a manifest was killed, failed or left changes out.
func isUnfinished(rec *state.Record) bool {
	return rec != nil && slices.Contains([]string{state.ResultRunning, state.ResultFailed, state.ResultPartial, state.ResultInterrupted}, rec.LastRun.Result)
}

func containsAny(release build.Release, refs []object.Ref) bool {
	return slices.ContainsFunc(refs, func(ref object.Ref) bool { return contains(release, ref) })
}

// contains reports whether an object belongs to a release.
func contains(release build.Release, ref object.Ref) bool {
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

// HookObjects returns the hooks of the selected charts. Before each hook is an object that
// describes when the hook runs.
func (s Set) HookObjects() []map[string]any {
	var out []map[string]any
	for _, r := range s.Results {
		if !s.Selected[r.Manifest] {
			continue
		}
		for _, release := range r.Releases {
			for _, h := range release.Hooks {
				when := fmt.Sprint(r.Manifest, " ", release.Name, " ", h.Events, " ", h.Weight, " ", h.DeletePolicies)
				// Without a kind it would be hashed like a part of a Secret.
				out = append(out, map[string]any{"apiVersion": "v1", "kind": "Hook", "when": when}, h.Object.Body)
			}
		}
	}
	return out
}
