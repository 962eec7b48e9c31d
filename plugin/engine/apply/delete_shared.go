package apply

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
)

// recheckShared rechecks the objects that left a record because another record lists them. If two
// runs drop a shared object at the same time, each run leaves it to the other. The check follows
// the save, so the run that saves last finds the object in no record and deletes it. A run that may
// not delete the object restores the record's entry.
func (r *run) recheckShared(ctx context.Context, unsaved []string) []ObjectResult {
	var out []ObjectResult
	ctx, cancel := newSaveContext(ctx)
	defer cancel()
	saved := r.clock.Now()
	for _, m := range r.plan.Manifests {
		session := r.exec.Sessions[m.Name]
		if session == nil || slices.Contains(unsaved, m.Name) {
			continue
		}
		restored := false
		for _, s := range slices.Concat(m.Shared, r.shared[m.Name]) {
			result, left := r.deleteIfUnlisted(ctx, s, saved)
			if left {
				session.Applied(s.Entry)
				restored = true
			}
			if result.Outcome != "" {
				out = append(out, result)
			}
		}
		if restored {
			metadata, complete := r.metadata(m.Name)
			if err := session.Save(ctx, complete, metadata); err != nil {
				r.warnAbout(m.Name, fmt.Sprintf("manifest %s: could not restore the entries of objects that no other record lists: %v",
					m.Name, err))
			}
		}
	}
	return out
}

// deleteIfUnlisted deletes a shared object unless another record lists it. left says that the object
// still exists, is in no record and has no other owner.
func (r *run) deleteIfUnlisted(ctx context.Context, s plan.Shared, saved time.Time) (result ObjectResult, left bool) {
	o := s.Object
	a := attempt{
		run:      r,
		planned:  o,
		step:     stepDelete,
		tries:    maxInternalErrors,
		guards:   r.lastGuards(),
		work:     ctx,
		requests: ctx,
	}
	manifest, err := r.others.findManifest(ctx, o.Ref, saved)
	switch {
	case err != nil:
		r.warnAbout(o.Manifest, fmt.Sprintf("%s stays in the record, since the other records can't be read: %v",
			o.Ref, err))
		return ObjectResult{}, true
	case manifest != "":
		return ObjectResult{}, false
	}
	kept := cmp.Or(s.Kept, a.guards.check(a.newCandidate(o)))
	if kept != nil || r.interrupted {
		return ObjectResult{}, kept == nil || !kept.Forget
	}
	rep := a.deleteObject()
	result = ObjectResult{Manifest: o.Manifest, Ref: o.Ref, Op: plan.OpDelete, Outcome: OutcomeDeleted, Written: true}
	switch rep.done {
	case doneMissing, doneDeleting:
		r.send(Event{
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
			result.Reason = r.describeError(o, rep.err)
		}
		return result, true
	}
}

// addShared notes an object that a guard has left to another record.
func (r *run) addShared(o *plan.Object, kept *prune.Kept) {
	if kept.Filter != (prune.OtherRecord{}).Name() {
		return
	}
	if e, ok := r.findEntry(o.Manifest, o.Ref); ok {
		r.shared[o.Manifest] = append(r.shared[o.Manifest], plan.Shared{Object: o, Entry: e})
	}
}
