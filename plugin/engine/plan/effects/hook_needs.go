package effects

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// findStalledHooks reports the Job and Pod hooks that need an object which doesn't exist when they run.
func findStalledHooks(ctx context.Context, cv *clusterView) (out []finding) {
	for i, h := range cv.hookRuns {
		if h.IsRunnable() && h.Event != "" {
			out = append(out, hookStart{clusterView: cv, hook: h, position: i}.checkNeeds(ctx)...)
		}
	}
	return out
}

// hookStart is the cluster at the moment when a hook starts.
type hookStart struct {
	*clusterView
	hook plan.HookRun
	// position is that of the hook in hookRuns.
	position int
}

func (s hookStart) checkNeeds(ctx context.Context) (out []finding) {
	h := s.hook
	user := &view.Change{Object: &plan.Object{Ref: h.Ref, Desired: h.Object}, After: h.Object.Body}
	var late, absent []string
	isCertain := false
	for _, n := range listNeeds(h.Ref, h.Object.Body) {
		holder, err := s.findHolder(ctx, n)
		if n.isMetBy(holder) || s.isExpected(user, n, holder) {
			continue
		}
		if holder == nil {
			n.key = ""
		}
		switch {
		case err != nil:
			out = append(out, partlyChecked(h.Name(), "missing references", err).causedBy(user))
		case s.isMetLater(n):
			late = append(late, n.String())
		default:
			absent = append(absent, n.String())
			isRemovedByRun := s.Deletes(n.ref) || s.hooks[n.ref] != nil
			isCertain = isCertain || isRemovedByRun || !s.followsCreator(ctx, n.ref)
		}
	}
	if len(late) > 0 {
		f := warn(h.Name(), "can't start as a %s hook: it needs %s, which the run only writes after it", h.Event, listOnce(late))
		out = append(out, f.noteIf(s.isHarmless()).causedBy(user))
	}
	if len(absent) > 0 {
		f := warn(h.Name(), "can't start as a %s hook: it needs %s, which is missing then", h.Event, listOnce(absent))
		out = append(out, f.noteIf(s.isHarmless() || !isCertain).causedBy(user))
	}
	return out
}

func listOnce(names []string) string {
	slices.Sort(names)
	return wording.List(slices.Compact(names), maxNames)
}

func (s hookStart) isHarmless() bool { return s.hook.IsDetached || kinds.IsIdle(s.hook.Object.Body) }

// followsCreator reports whether the run first starts a program or an operator, which may write an object that no file
// names. Controllers also fill a new namespace.
func (s hookStart) followsCreator(ctx context.Context, wanted object.Ref) bool {
	mayCreate := func(ref object.Ref) bool { return kinds.IsWorkload(ref) || !kinds.IsBuiltIn(ref.Group) }
	isEarlierHook := func(h plan.HookRun) bool {
		return mayCreate(h.Ref) && (!h.IsRunnable() || s.mayWrite(ctx, readAccount(h.Ref, kinds.PodSpec(h.Ref, h.Object.Body)), wanted))
	}
	isEarlierChange := func(c *view.Change) bool { return mayCreate(c.Ref) && s.isWrittenBefore(c.Object) }
	return s.Creates(newRef(kinds.Namespace, "", s.hook.Ref.Namespace)) ||
		slices.ContainsFunc(s.hookRuns[:s.position], isEarlierHook) ||
		slices.ContainsFunc(s.ListChanges(), isEarlierChange)
}

// findHolder returns the needed object as the hook finds it, or nil.
func (s hookStart) findHolder(ctx context.Context, n need) (map[string]any, error) {
	if kinds.IsInjected(n.ref) {
		return nil, nil
	}
	earlier := s.findEarlierHook(n.ref)
	c := s.FindChange(n.ref)
	o := s.FindPlanned(n.ref)
	switch {
	case earlier != nil && n.isMetBy(earlier):
		return earlier, nil
	case c != nil && c.After != nil && s.isWrittenBefore(c.Object):
		return c.After, nil
	case c != nil && c.After == nil && !s.hook.IsEarly() && s.plan.IsOfHelm: // our apply deletes after its hooks
		return nil, nil
	case o != nil && c == nil && !n.isMetBy(s.FindKnown(n.ref)): // a controller may have added the key
		return s.FindLive(ctx, n.ref)
	case earlier != nil:
		return earlier, nil
	}
	return s.FindBefore(ctx, n.ref)
}

// findEarlierHook returns the object of another hook that exists at this moment, or nil. The hooks of other releases
// may run at any time, so they count.
func (s hookStart) findEarlierHook(ref object.Ref) (body map[string]any) {
	for i, other := range s.hookRuns {
		if other.Ref != ref {
			continue
		}
		isForeign := other.Manifest != s.hook.Manifest || other.Release != s.hook.Release
		isPresent := other.Event == s.hook.Event || !other.IsLost
		if isForeign || (i < s.position && isPresent) {
			body = object.FoldStringData(other.Object.Body)
		}
	}
	return body
}

// isWrittenBefore reports whether the run may write an object before the hook starts.
func (s hookStart) isWrittenBefore(o *plan.Object) bool {
	return !s.hook.IsEarly() || o.Manifest != s.hook.Manifest
}

// isExpected has the exceptions of workloads. Only the creators that exist before the hook count.
func (s hookStart) isExpected(user *view.Change, n need, holder map[string]any) bool {
	o := s.FindPlanned(n.ref)
	isAwaited := o != nil && !o.Op.Writes() && o.Op != plan.OpNone // the plan shows why it is missing
	q := question{wanted: n.ref, isMissing: holder == nil}
	return kinds.IsInjected(n.ref) ||
		isAwaited ||
		s.creators.isLeftToController(n, holder) ||
		(holder == nil && s.creators.maySync(user, n.ref)) ||
		s.creators.hasCreator(q, s.hasRunBefore)
}

// hasRunBefore reports whether an object of the run may have had its effect when the hook starts.
func (s hookStart) hasRunBefore(ref object.Ref) bool {
	o := s.FindPlanned(ref)
	if o != nil && (o.Live != nil || s.isWrittenBefore(o)) {
		return true
	}
	isEarlier := func(other plan.HookRun) bool { return other.Ref == ref }
	return slices.ContainsFunc(s.hookRuns[:s.position], isEarlier) || s.findEarlierHook(ref) != nil
}

// isMetLater reports whether an object of the plan or a later hook meets a need.
func (s hookStart) isMetLater(n need) bool {
	c := s.FindChange(n.ref)
	meets := func(h plan.HookRun) bool { return h.Ref == n.ref && n.isMetBy(object.FoldStringData(h.Object.Body)) }
	return (c != nil && n.isMetBy(c.After)) || slices.ContainsFunc(s.hookRuns[s.position:], meets)
}
