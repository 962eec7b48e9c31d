package apply

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// recheckShared rechecks the objects that left a record because another record lists them. If two
// runs drop a shared object at the same time, each run leaves it to the other. The check follows
// the save, so the run that saves last finds the object in no record and deletes it. A run that may
// not delete the object restores the record's entry.
func (d *deleter) recheckShared(ctx context.Context, end ending, unsaved []string) []ObjectResult {
	var out []ObjectResult
	ctx, cancel := newSaveContext(ctx)
	defer cancel()
	saved := d.clock.Now()
	for _, m := range d.plan.Manifests {
		if d.exec.Sessions[m.Name] == nil || slices.Contains(unsaved, m.Name) {
			continue
		}
		var restored []state.Entry
		for _, s := range slices.Concat(m.Shared, d.shared[m.Name]) {
			result, left := d.deleteIfUnlisted(ctx, end, s, saved)
			if left {
				restored = append(restored, s.Entry)
			}
			if result.Outcome != "" {
				out = append(out, result)
			}
		}
		if len(restored) > 0 {
			if err := d.recorder.restoreEntries(ctx, end, m.Name, restored); err != nil {
				d.events.warnAbout(m.Name, fmt.Sprintf("manifest %s: could not restore the entries of objects that no other record lists: %v",
					m.Name, err))
			}
		}
	}
	return out
}

// deleteIfUnlisted deletes a shared object unless another record lists it. left says that the object
// still exists, is in no record and has no other owner.
func (d *deleter) deleteIfUnlisted(ctx context.Context, end ending, s plan.Shared, saved time.Time) (result ObjectResult, left bool) {
	o := s.Object
	a := attempt{
		scope:    d.scope,
		planned:  o,
		step:     stepDelete,
		tries:    maxInternalErrors,
		guards:   d.lastGuards(),
		work:     ctx,
		requests: ctx,
	}
	manifest, err := d.others.findManifest(ctx, o.Ref, saved)
	switch {
	case err != nil:
		d.events.warnAbout(o.Manifest, fmt.Sprintf("%s stays in the record, since the other records can't be read: %v",
			o.Ref, err))
		return ObjectResult{}, true
	case manifest != "":
		return ObjectResult{}, false
	}
	kept := cmp.Or(s.Kept, a.guards.check(a.entries.newCandidate(o)))
	if kept != nil || end.interrupted {
		return ObjectResult{}, kept == nil || !kept.Forget
	}
	rep := a.deleteObject()
	result = ObjectResult{Manifest: o.Manifest, Ref: o.Ref, Op: plan.OpDelete, Outcome: OutcomeDeleted, Written: true}
	switch rep.done {
	case doneMissing, doneDeleting:
		d.events.send(Event{
			Type:      EventDeleted,
			Manifest:  o.Manifest,
			Op:        plan.OpDelete,
			Reason:    "the other manifest dropped the object at the same time",
			Group:     o.Ref.Group,
			Kind:      o.Ref.Kind,
			Namespace: o.Ref.Namespace,
			Name:      o.Ref.Name,
		})
		return result, false
	case doneKept:
		return ObjectResult{}, !rep.kept.Forget
	default:
		result.Outcome = OutcomeFailed
		result.Written = false
		result.Reason = rep.reason
		result.Err = rep.err
		if rep.err != nil {
			result.Reason = d.texts.describeError(o, rep.err)
		}
		return result, true
	}
}

// addShared notes an object that a guard has left to another record.
func (d *deleter) addShared(o *plan.Object, kept *prune.Kept) {
	if kept.Filter != (prune.OtherRecord{}).Name() {
		return
	}
	if e, ok := d.entries.findEntry(o.Manifest, o.Ref); ok {
		d.shared[o.Manifest] = append(d.shared[o.Manifest], plan.Shared{Object: o, Entry: e})
	}
}
