package run

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/manual"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// maxParallelHistories limits the histories that are read or written at the same time.
const maxParallelHistories = 8

// forEachHistory calls do for each index of names, several at a time. It returns the errors by index.
func forEachHistory(names []string, do func(i int) error) []error {
	failed := make([]error, len(names))
	var group errgroup.Group
	group.SetLimit(maxParallelHistories)
	for i := range names {
		group.Go(func() error {
			failed[i] = do(i)
			return nil
		})
	}
	_ = group.Wait() // failed has the errors
	return failed
}

// beginRevisions stores a running revision for each locked manifest. A history that can't be read or
// written doesn't stop the run.
func (r *Run) beginRevisions(ctx context.Context, held locks) {
	r.origin = r.findOrigin(ctx)
	r.histories = map[string]*history.Writer{}
	names := slices.Sorted(maps.Keys(held))
	writers := make([]*history.Writer, len(names))
	failed := forEachHistory(names, func(i int) (err error) {
		writers[i], err = r.beginRevision(ctx, names[i], held[names[i]])
		return err
	})
	var forbidden []string
	written := r.findWrittenManifests()
	for i, name := range names {
		origin := r.origin
		w := writers[i]
		err := failed[i]
		switch {
		case apierrors.IsForbidden(err) && (w == nil || isMissingRight(err)):
			forbidden = append(forbidden, name)
			w = nil
		case err != nil && ctx.Err() == nil:
			r.result.AddWarning("manifest %s: this run may be missing in the history: %v", name, err)
		case w != nil && w.WasDamaged:
			r.result.AddWarning("manifest %s: Secret %s/%s was damaged, so the history starts again",
				name, r.planned.store.Home, state.HistoryName(held[name].Record().Address().Name()))
		}
		if w != nil {
			r.histories[name] = w
			origin.Revision = w.Number()
		}
		origin.Overrides = r.nameOverrides(name)
		origin.RecordOnly = origin.Revision == 0 && !written[name]
		held[name].SetOrigin(origin)
		if !origin.RecordOnly {
			held[name].Announce(r.planned.findNewlyHidden(name, held[name].Record()))
		}
	}
	if len(forbidden) > 0 {
		r.result.AddNote("this run doesn't update the history of %s: the user needs get, create, update and delete for Secret %s/%s (%s)",
			wording.List(forbidden, 3), r.planned.store.Home, state.HistoryName(held[forbidden[0]].Record().Address().Name()), manual.RBAC)
	}
}

// isMissingRight tells a write that RBAC forbids from one that a quota or a policy forbids.
func isMissingRight(forbiddenErr error) bool {
	return strings.Contains(forbiddenErr.Error(), " cannot ")
}

// beginRevision returns the writer even with an error, if it could read the history.
func (r *Run) beginRevision(ctx context.Context, manifest string, session *state.Session) (*history.Writer, error) {
	p := r.planned
	w, err := history.Open(ctx, session.Client(), session, history.Options{
		Hasher:       p.hasher,
		Desired:      p.findDesired(manifest),
		MaxRevisions: r.options.MaxRevisions,
	})
	if err != nil {
		return nil, err
	}
	for _, t := range p.takeovers {
		if t.Manifest == manifest {
			w.Import(t.Revision(p.hasher))
		}
	}
	w.Backdate(p.findMovedIn(ctx, manifest, session.Record()))
	if w.History().HasNeverReady() {
		wasReady := map[object.Ref]bool{}
		for _, o := range p.findObjects(manifest) {
			wasReady[o.Ref] = p.Plan.WasReady(o) && !slices.ContainsFunc(o.Differences, plan.Difference.IsForeign)
		}
		w.NoteReadiness(func(ref object.Ref) (bool, bool) { return wasReady[ref], false })
	}
	isFirst := len(w.History().Revisions) == 0 // Begin stores no bodies then
	rev := r.describeRevision(manifest)
	rev.Settings.KeepsNoSecrets = !p.keepsSecrets(manifest, w.History())
	return w, w.Begin(ctx, rev, p.planEntries(manifest, session.Record(), !isFirst))
}

// markEnd notes the objects that the run has written and seen ready, before --atomic rolls them back.
func (r *Run) markEnd() {
	outcomes := map[object.Ref]*apply.ObjectResult{}
	for i, o := range r.outcome.Objects {
		outcomes[o.Ref] = &r.outcome.Objects[i]
	}
	for _, w := range r.histories {
		w.MarkEnd()
		w.NoteReadiness(func(ref object.Ref) (isReady, hasFailed bool) {
			o := outcomes[ref]
			hasFailed = o != nil && o.Written && o.Outcome == apply.OutcomeFailed
			return o != nil && o.Ready && !hasFailed, hasFailed
		})
	}
}

// finishRevisions stores the results. The revision of an unsaved record stays open, like that of a
// killed run.
func (r *Run) finishRevisions(ctx context.Context, held locks, result apply.Result) {
	ctx, cancel := host.NewCleanupContext(ctx)
	defer cancel()
	names := slices.Sorted(maps.Keys(r.histories))
	failed := forEachHistory(names, func(i int) error {
		name := names[i]
		hasStarted := result.Succeeded != nil
		session := held[name]
		switch {
		case !hasStarted && !session.Record().Exists:
			return r.histories[name].Delete(ctx)
		case hasStarted && session.Pending(false):
			return nil
		}
		return r.histories[name].Finish(ctx, func(rev *history.Revision) {
			r.completeRevision(rev, name, held[name], result)
		})
	})
	for i, err := range failed {
		if err != nil {
			r.result.AddWarning("manifest %s: the end of this run is missing in the history: %v", names[i], err)
		}
	}
}

// deleteRecord deletes an empty record, with its history and its earlier secret values. These are first, since
// only the record leads to them.
func (r *Run) deleteRecord(ctx context.Context, manifest string, session *state.Session) (isDeleted bool, err error) {
	if session.IsEmpty() {
		r.deleteSecrets(ctx, manifest)
	}
	w := r.histories[manifest]
	if w != nil && session.IsEmpty() {
		if err := w.Delete(ctx); err != nil {
			r.result.AddWarning("manifest %s: %v", manifest, err)
		}
		delete(r.histories, manifest)
	}
	err = session.Delete(ctx)
	if errors.Is(err, state.ErrFrozen) {
		r.result.AddNote("manifest %s keeps its empty record, because %v", manifest, err)
		return false, nil
	}
	return err == nil, err
}
