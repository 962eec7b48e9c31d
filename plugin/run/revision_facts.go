package run

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"sync"

	"k8s.io/klog/v2"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// maxDriftFields limits the overwritten fields that one revision lists.
const maxDriftFields = 100

// completeRevision replaces the planned facts of a revision by the result of the run.
func (c *comparison) completeRevision(
	rev *history.Revision, manifest string, session *state.Session, result apply.Result,
) {
	written := findWrittenObjects(result)
	isWritten := func(o *plan.Object) bool { return written[o.Ref] }
	rev.Counts, rev.Drift = c.summarizeWrites(manifest, isWritten)
	for _, o := range result.Objects {
		if o.Manifest == manifest && (o.Outcome == apply.OutcomeFailed || o.Outcome == apply.OutcomeRefused) {
			rev.Counts.Failed++
		}
	}
	recorded := map[object.Ref]bool{}
	for _, e := range session.Entries() {
		recorded[e.Key.Ref()] = true
	}
	rev.Leftover = slices.DeleteFunc(rev.Leftover, func(ref object.Ref) bool { return !recorded[ref] })
	rev.Result = judgeRevision(session.Result(), result.Succeeded[manifest], result.Interrupted)
	rev.Settings.Replaced = c.listReplaced(manifest, isWritten)
	rev.Settings.Unfinished = history.Unfinished{}
	if rev.HasRunFailed() {
		rev.Settings.Unfinished = c.describeUnfinished(manifest, isWritten)
	}
}

// judgeRevision returns the result of a run for one manifest. recorded is the result that the run has
// set in the record, if it differs from the default.
func judgeRevision(recorded string, hasSucceeded, isInterrupted bool) history.Result {
	switch {
	case recorded == state.ResultUndone:
		return history.RolledBack
	case recorded == state.ResultInterrupted || isInterrupted:
		return history.Interrupted
	case recorded == state.ResultFailed || !hasSucceeded:
		return history.Failed
	case recorded == state.ResultPartial:
		return history.Partial
	}
	return history.Done
}

// summarizeWrites counts the written objects of a manifest, and lists the drift that they overwrite.
func (c *comparison) summarizeWrites(
	manifest string, isWritten func(*plan.Object) bool,
) (counts history.Counts, drift []history.Drift) {
	for _, o := range c.Plan.Objects {
		switch {
		case o.Manifest != manifest || !isWritten(o):
			continue
		case o.Op == plan.OpDelete:
			counts.Deleted++
			continue
		case o.Op == plan.OpCreate:
			counts.Created++
		default:
			counts.Updated++
		}
		if len(drift) < maxDriftFields {
			drift = append(drift, c.findOverwritten(o)...)
		}
	}
	return counts, drift[:min(len(drift), maxDriftFields)]
}

// findOverwritten returns the changes of other users that the write of an object undoes.
func (c *comparison) findOverwritten(o *plan.Object) (drift []history.Drift) {
	if o.Missing {
		return []history.Drift{{Object: o.Ref.String()}}
	}
	scrubber := sync.OnceValue(func() func(string) string { return o.Masker(c.rules).Scrubber(o.Desired.Body, o.Live) })
	add := func(at fieldpath.Path, authors ...compare.Author) {
		if len(drift) >= maxDriftFields {
			return
		}
		i := slices.IndexFunc(at, func(e fieldpath.PathElement) bool { return e.Value != nil })
		if i >= 0 {
			at = at[:i] // the item of a set is a value
		}
		path := scrubber()(strings.TrimPrefix(at.String(), "."))
		d := history.Drift{Object: o.Ref.String(), Path: path}
		for _, a := range authors {
			d.Managers = append(d.Managers, a.Manager)
		}
		d.Managers = slices.Compact(slices.Sorted(slices.Values(d.Managers)))
		if !slices.ContainsFunc(drift, func(other history.Drift) bool { return other.Path == path }) {
			drift = append(drift, d)
		}
	}
	for _, f := range o.Added {
		if o.Removes(f) {
			add(f.At, f.Author)
		}
	}
	for _, d := range o.Differences {
		if d.IsForeign() {
			add(d.At, d.Authors...)
		}
	}
	return drift
}

// findObjects returns the objects of a manifest, including those that the user didn't select.
func (c *comparison) findObjects(manifest string) []*plan.Object {
	return slices.DeleteFunc(slices.Concat(c.Plan.Objects, c.Plan.Omitted), func(o *plan.Object) bool {
		return o.Manifest != manifest
	})
}

func (c *comparison) findDesired(manifest string) (desired []object.Object) {
	for _, o := range c.findObjects(manifest) {
		if !o.IsRemovedFromFiles() {
			desired = append(desired, o.Desired)
		}
	}
	return desired
}

// findLeftover returns the recorded objects that the files of a manifest no longer have.
func (c *comparison) findLeftover(manifest string) (refs []object.Ref) {
	for _, o := range c.findObjects(manifest) {
		if o.IsRemovedFromFiles() {
			refs = append(refs, o.Ref)
		}
	}
	for _, l := range c.Plan.Leftover {
		if l.Manifest == manifest {
			refs = append(refs, l.Ref())
		}
	}
	slices.SortFunc(refs, object.CompareRefs)
	return slices.Compact(refs)
}

// planEntries returns the entries that a record will have if the run succeeds. Only with withBodies do
// the new entries have a body.
func (c *comparison) planEntries(manifest string, rec *state.Record, withBodies bool) []state.Entry {
	entries := map[state.Key]state.Entry{}
	for _, e := range rec.Entries {
		entries[e.Key] = e
	}
	for _, m := range c.Plan.Manifests {
		for _, key := range m.Gone {
			delete(entries, key)
		}
	}
	for _, o := range c.Plan.Objects {
		old, _ := rec.Find(o.Ref)
		isRecordedAgain := o.Op == plan.OpNone && (o.UID != "" || o.Finished) && !o.Strategy.LeftAlone()
		if o.Manifest != manifest {
			continue
		}
		isWritten := o.Op.Writes() || isRecordedAgain
		hasSameContent := o.Op != plan.OpDelete && old.ContentHash == o.ContentHash
		if !isWritten || hasSameContent {
			continue
		}
		delete(entries, old.Key)
		if o.IsRemovedFromFiles() {
			continue
		}
		e := state.Entry{Key: o.Key, ContentHash: o.ContentHash}
		if withBodies {
			e.Body, _ = c.hasher.Keyed(compare.WithoutHistory(o.Desired.Body)) // without a key the body is unknown
			e.Hidden = c.hasher.Hidden(o.Desired.Body)
		}
		entries[e.Key] = e
	}
	return slices.SortedFunc(maps.Values(entries), func(a, b state.Entry) int {
		return object.CompareRefs(a.Key.Ref(), b.Key.Ref())
	})
}

// findNewlyHidden returns the written objects of a manifest with hidden values in places that its record
// doesn't know.
func (c *comparison) findNewlyHidden(manifest string, rec *state.Record) map[object.Ref]bool {
	found := map[object.Ref]bool{}
	for _, o := range c.Plan.Objects {
		if o.Manifest == manifest && o.Op.Writes() && !o.IsRemovedFromFiles() {
			e, _ := rec.Find(o.Ref)
			hidden := c.hasher.Hidden(o.Desired.Body)
			found[o.Ref] = len(hidden) > 0 &&
				!slices.EqualFunc(mask.AnchorPaths(o.Desired.Body, hidden), mask.AnchorPaths(e.LastApplied(), e.Hidden), slices.Equal)
		}
	}
	return found
}

// findMovedIn returns the entries that other manifests have for the objects that are new to a record, and
// a revision for them.
func (c *comparison) findMovedIn(
	ctx context.Context, manifest string, rec *state.Record,
) (r history.Revision, moved []state.Entry) {
	reader := c.store.NewReader()
	for _, o := range c.Plan.Objects {
		e, _ := rec.Find(o.Ref)
		isLiveAndWanted := o.Live != nil && !o.IsRemovedFromFiles() && !o.Op.IsRefusal()
		if o.Manifest != manifest || e.ContentHash != "" || o.Untracked || !isLiveAndWanted {
			continue
		}
		claims, err := c.result.Planner.Claims(ctx, o.Ref)
		i := slices.IndexFunc(claims, func(claim planner.Claim) bool {
			return claim.Manifest != rec.Manifest && claim.ContentHash != ""
		})
		if i >= 0 {
			e := state.Entry{Key: o.Key, ContentHash: claims[i].ContentHash} // without its body, it still isn't deleted
			var other *state.Record
			other, err = reader.Read(ctx, claims[i].Address)
			if err == nil {
				e, _ = other.Find(o.Ref)
				r = history.DescribeLastRun(other)
			}
			e.Key.Manifest = rec.Manifest
			r.Imported = "manifest " + claims[i].Manifest
			moved = append(moved, e)
		}
		if err != nil {
			klog.V(2).InfoS("the content from before a move is unknown", "object", o.Ref, "error", err)
		}
	}
	r.Number = 0
	r.Result = cmp.Or(r.Result, history.Done)
	return r, slices.DeleteFunc(moved, func(e state.Entry) bool { return e.ContentHash == "" })
}

// describeUnfinished returns what a later run must know if this one fails or is interrupted.
func (c *comparison) describeUnfinished(manifest string, isWritten func(*plan.Object) bool) (u history.Unfinished) {
	for _, o := range c.Plan.Objects {
		switch {
		case o.Manifest != manifest || !o.Op.Writes() || o.IsRemovedFromFiles():
		case !isWritten(o):
			u.HasUnwritten = true
		case o.Op == plan.OpCreate:
			u.Created = append(u.Created, o.Ref)
		}
	}
	return u
}

// listReplaced returns the written objects of a manifest that the run deletes and creates again.
func (c *comparison) listReplaced(manifest string, isWritten func(*plan.Object) bool) (refs []object.Ref) {
	for _, o := range c.Plan.Objects {
		if o.Manifest == manifest && o.Op == plan.OpReplace && isWritten(o) {
			refs = append(refs, o.Ref)
		}
	}
	return refs
}
