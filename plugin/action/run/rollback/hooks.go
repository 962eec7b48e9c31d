package rollback

import (
	"cmp"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// HookChange is a ConfigMap or a Secret that a hook has written since the destination.
type HookChange struct {
	// Earlier has no body if the content at the destination is unknown. Later is what the hook has written.
	Earlier, Later state.Entry
}

// findHookChanges compares the lasting objects of hooks in a revision with those in the current one.
func findHookChanges(past *history.History, number int) (changes []HookChange) {
	earlier := past.FindLastingHooks(number)
	later := past.FindLastingHooks(Timeline(past.Revisions).Current().Number)
	for _, ref := range slices.SortedFunc(maps.Keys(later), object.CompareRefs) {
		old := earlier.Intended(ref)
		differs := func(h history.Hook) bool { return !hasSameContent(old, h) }
		i := slices.IndexFunc(later[ref], differs)
		if i >= 0 && !slices.EqualFunc(earlier[ref], later[ref], hasSameContent) {
			changes = append(changes, HookChange{Earlier: old.Entry(past.Manifest), Later: later[ref][i].Entry(past.Manifest)})
		}
	}
	return changes
}

func hasSameContent(a, b history.Hook) bool {
	return a.ContentHash == b.ContentHash && a.ContentHash != history.UnknownContent
}

// DescribeHooks returns the changed objects of a manifest's hooks, for the revision of the rollback. It lists the content
// that each one has, and then the content that the plan restores. So it outlasts the revisions that the rollback undoes.
func (r *Restoration) DescribeHooks(p *plan.Plan, manifest string) (hooks []history.Hook) {
	planned := indexObjects(p)
	read := sets.New[object.Ref]()
	for _, h := range r.destination.listReadHooks() {
		read.Insert(h.Later.Key.Ref())
	}
	for _, h := range r.destination.Hooks {
		later := history.NewHook(h.Later)
		ref := later.Ref
		if h.Later.Key.Manifest != manifest {
			continue
		}
		later.IsUncertain = true
		if !read.Has(ref) { // otherwise the contents of all earlier revisions would pile up
			hooks = append(hooks, later.WithoutContent())
			continue
		}
		later.ContentHash = cmp.Or(later.ContentHash, history.UnknownContent)
		hooks = append(hooks, later)
		if o := planned[ref]; o != nil && (o.Op == plan.OpNone || o.Op.Writes()) {
			restored := history.NewHook(h.Earlier)
			restored.IsUncertain = slices.Contains(r.listKeptSecrets(), ref)
			hooks = append(hooks, restored)
		}
	}
	return hooks
}

// AddUnstoredHooks finds changes that no revision describes, since history.Hook is optional. It compares the hooks of the
// record with the hashes of the revision, so call it after HashKey is set.
func (d *Destination) AddUnstoredHooks(past *history.History) {
	described := past.FindLastingHooks(Timeline(past.Revisions).Current().Number)
	for _, now := range d.Record.Renderings {
		then, _ := (&state.Record{Renderings: d.Settings.Renderings}).Rendering(now.Release, now.Namespace)
		if then.Hooks == nil || now.Hooks == nil || sets.New(then.Hooks.Hashes...).HasAll(now.Hooks.Hashes...) {
			continue
		}
		for _, stored := range now.UnpackHooks() {
			hook := history.Hook{Ref: object.RefOf(stored.Body)}
			hook.Ref.Namespace = cmp.Or(hook.Ref.Namespace, now.Namespace, d.Record.DefaultNamespace)
			text, _ := object.EncodeJSON(stored.Body) // it was read from JSON
			_, isDescribed := described[hook.Ref]
			if !isDescribed && !slices.Contains(then.Hooks.Hashes, state.HashHook(d.HashKey, text)) {
				d.Hooks = append(d.Hooks, HookChange{Later: hook.Entry(past.Manifest)})
			}
		}
	}
}

// listReadHooks returns the changes of the objects that the Pods of the destination read.
func (d Destination) listReadHooks() []HookChange {
	if len(d.Hooks) == 0 {
		return nil
	}
	read := sets.New[object.Ref]()
	unchanged := slice.Reject(d.Record.Entries, func(e state.Entry) bool { return d.covers(e.Key.Ref()) })
	for _, e := range slices.Concat(d.Entries, unchanged) {
		if ref := e.Key.Ref(); kinds.IsWorkload(ref) && !isJob(ref) {
			read.Insert(links.ListTargets(ref, e.LastApplied(), links.Link.IsContent)...)
		}
	}
	for _, e := range slices.Concat(d.Entries, d.Record.Entries) { // a recorded object needs no hook
		read.Delete(e.Key.Ref())
	}
	return slice.Filter(d.Hooks, func(h HookChange) bool { return read.Has(h.Later.Key.Ref()) })
}

// restoreHook restores the values of a hook's object. It keeps the labels and annotations, which mark it as a hook.
func (r *Restoration) restoreHook(h HookChange, live Live) {
	ref := h.Later.Key.Ref()
	switch {
	case live.isMissing(): // the effects name it
		return
	case live.Err != nil:
		r.leaveUndone(ref, "a hook has changed it, and it can't be read")
		return
	case !h.Earlier.HasBody():
		r.leaveUndone(ref, "a hook has written it since, and its earlier content isn't stored")
		return
	}
	withLiveMarks := func(e state.Entry) state.Entry {
		meta := map[string]any{"name": ref.Name, "namespace": ref.Namespace}
		for _, key := range []string{"labels", "annotations"} {
			if marks := fields.MapAt(live.Body, "metadata", key); len(marks) > 0 {
				meta[key] = marks
			}
		}
		if e.Body != nil {
			e.Body = fields.Copy(e.Body)
			e.Body["metadata"] = meta
		}
		return e
	}
	later := withLiveMarks(h.Later)
	r.Hooks[ref] = later
	r.restoreValues(withLiveMarks(h.Earlier), later.Body, live)
}

// DescribeLiveHook returns the change that a hook is going to make to a live object.
func DescribeLiveHook(manifest string, hook history.Hook, live map[string]any, files mask.Hasher) HookChange {
	later := hook.Entry(manifest)
	body := object.StripServerFields(live)
	hasher := hideAlso(files, mask.HidePaths(hook.Ref, hook.Outlines.Exclude(hook.Hidden)))
	earlier, _ := describeEarlier(&plan.Object{Key: later.Key, Ref: hook.Ref, Desired: object.Object{Body: body}}, hasher)
	earlier.Key = later.Key
	return HookChange{Earlier: earlier, Later: later}
}
