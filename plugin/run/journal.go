package run

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/apierror"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/secrethistory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/manual"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// journal has the open revisions of a run, and the secret values that a rollback of the run needs. The zero value
// belongs to a run that hasn't begun to write.
type journal struct {
	planned *comparison
	held    locks
	remarks *plan.Findings
	// histories lacks the manifests whose history can't be read.
	histories map[string]*history.Writer
	// keepers has the earlier secret values of each manifest. secretNamespaces says where they are.
	keepers          map[string]*secrethistory.Keeper
	secretNamespaces map[string]sets.Set[string]
	// client writes the objects and the hooks.
	client *secrethistory.QuotaClient
	commit string
	// storeIntents saves the running revisions, and the secret values that the plan replaces. Call it before the first
	// write of an object. Further calls do nothing.
	storeIntents func()
	// outcome is that of the plan. It doesn't change if --atomic then restores objects.
	outcome apply.Result
}

// begin prepares the intent for each locked manifest, so that a killed run is known. It stores the intents at once,
// unless the histories may be written together with the records. A history that can't be read or written doesn't
// stop the run.
func (w *writer) begin(ctx context.Context, c *comparison, describe describer) *journal {
	j := &journal{
		planned:          c,
		held:             w.held,
		remarks:          &w.result.Findings,
		histories:        map[string]*history.Writer{},
		keepers:          c.newSecretKeepers(),
		secretNamespaces: map[string]sets.Set[string]{},
	}
	j.client = c.newQuotaClient(j.keepers)
	username := w.findUsername(ctx, c.client)
	intents := map[string]*intent{}
	for _, m := range c.Plan.Manifests {
		if session, isHeld := w.held[m.Name]; isHeld {
			it := describe(m)
			it.revision = w.signRevision(c, it.revision, username)
			session.Describe(it.record)
			intents[m.Name] = &it
			j.commit = it.revision.Commit
		}
	}
	j.beginRevisions(ctx, intents, w.options.MaxRevisions)
	j.storeIntents = sync.OnceFunc(func() {
		j.storeRevisions(ctx)
		j.keepSecrets(ctx, intents)
	})
	if slices.ContainsFunc(slices.Collect(maps.Values(j.histories)), (*history.Writer).MustPrecedeRecord) {
		j.storeIntents()
	}
	j.announce(intents, username)
	return j
}

// beginRevisions reads the histories, and adds a running revision for each intent.
func (j *journal) beginRevisions(ctx context.Context, intents map[string]*intent, maxRevisions int) {
	names := slices.Sorted(maps.Keys(intents))
	writers := make([]*history.Writer, len(names))
	failed := cluster.TryEach(names, func(i int, name string) (err error) {
		writers[i], err = j.beginRevision(ctx, name, intents[name], maxRevisions)
		return err
	})
	for i, past := range writers {
		if past != nil {
			j.histories[names[i]] = past
		}
	}
	j.handleHistoryErrors(ctx, names, failed, apierrors.IsForbidden)
}

func (j *journal) storeRevisions(ctx context.Context) {
	names := slices.Sorted(maps.Keys(j.histories))
	failed := cluster.TryEach(names, func(_ int, name string) error { return j.histories[name].SaveBeginning(ctx) })
	for i, name := range names {
		if failed[i] == nil && j.histories[name].WasDamaged {
			j.remarks.Add(plan.Warning(plan.TypeHistory, "manifest %s: %s was damaged, so the history starts again",
				name, j.nameHistory(name)).In(name))
		}
	}
	j.handleHistoryErrors(ctx, names, failed, apierror.IsPermissionDenied)
}

// handleHistoryErrors reports the error of each manifest. The run goes on without the histories that it lacks a right for.
func (j *journal) handleHistoryErrors(ctx context.Context, names []string, failed []error, lacksRight func(error) bool) {
	var forbidden []string
	for i, name := range names {
		switch {
		case lacksRight(failed[i]):
			forbidden = append(forbidden, name)
			delete(j.histories, name)
		case failed[i] != nil && ctx.Err() == nil:
			j.remarks.Add(plan.Warning(plan.TypeHistory, "manifest %s: this run may be missing in the history: %v",
				name, failed[i]).In(name))
		}
	}
	if len(forbidden) > 0 {
		j.remarks.Add(plan.Note(plan.TypeHistory,
			"this run doesn't update the history of %s: the user needs get, create, update and delete for %s (%s)",
			wording.List(forbidden, 3), j.nameHistory(forbidden[0]), manual.RBAC))
	}
}

// forEachManifest runs a step for all manifests side by side. Their remarks and errors keep the order of the names.
func (j *journal) forEachManifest(names []string, step func(name string, remarks *plan.Findings) error) []error {
	remarks := make([]plan.Findings, len(names))
	errs := cluster.TryEach(names, func(i int, name string) error { return step(name, &remarks[i]) })
	j.remarks.Add(slices.Concat(remarks...)...)
	return errs
}

func (j *journal) nameHistory(manifest string) string {
	name := state.HistoryName(j.held[manifest].Record().Address().Name())
	return fmt.Sprintf("Secret %s/%s", j.planned.store.Home, name)
}

// openHistory reads the history of a locked manifest.
func openHistory(ctx context.Context, session *state.Session, marks history.Marks, maxRevisions int) (*history.Writer, error) {
	return history.Open(ctx, session.Client(), session, history.Options{Marks: marks, MaxRevisions: maxRevisions})
}

// beginRevision notes in the intent whether the run keeps secret values.
func (j *journal) beginRevision(
	ctx context.Context, manifest string, it *intent, maxRevisions int,
) (*history.Writer, error) {
	c := j.planned
	rec := j.held[manifest].Record()
	past, err := openHistory(ctx, j.held[manifest], it.marks, maxRevisions)
	if err != nil {
		return nil, err
	}
	for _, t := range it.helmTakeovers {
		past.Import(t.Revision(c.newHasherForLive()))
	}
	past.Backdate(c.findMovedIn(ctx, manifest, rec))
	past.AddTakenOver(it.takenOver)
	if past.History().HasNeverReady() {
		wasReady := map[object.Ref]bool{}
		for _, o := range c.findObjects(manifest) {
			hasDrift := slices.ContainsFunc(o.Differences, plan.Difference.IsForeign)
			isAccepted := o.Finished && o.JobEnd == readiness.JobUnseen // otherwise no later revision would be good
			wasReady[o.Ref] = (c.Plan.WasReady(o) && !hasDrift) || isAccepted
		}
		past.NoteReadiness(func(ref object.Ref) (bool, bool) { return wasReady[ref], false })
	}
	last, hasRevisions := past.History().Last()
	staysOff := last.Settings.KeepsNoSecrets && !it.resetsSecretHistory
	hasProvider := c.findInput(manifest).Authoritative // a provider has the earlier values of generated Secrets
	it.revision.Settings.KeepsNoSecrets = c.dropsSecrets || staysOff || hasProvider
	past.Begin(it.revision, c.planEntries(manifest, rec, hasRevisions))
	return past, nil
}

// announce links each record to its revision. The first write of the record then marks the run as running.
func (j *journal) announce(intents map[string]*intent, username string) {
	written := findWrittenManifests(j.planned.Plan)
	for name, session := range j.held {
		origin := intents[name].newOrigin()
		origin.Username = username
		if past, ok := j.histories[name]; ok {
			origin.Revision = past.Number()
		}
		origin.RecordOnly = origin.Revision == 0 && !written.Has(name)
		session.SetOrigin(origin)
		if !origin.RecordOnly {
			session.Announce(j.planned.findNewlyHidden(name, session.Record()))
		}
	}
}

// markEnd notes the objects that the run has written and seen ready. Later writes aren't part of its revisions.
func (j *journal) markEnd(outcome apply.Result) {
	j.outcome = outcome
	byRef := map[object.Ref]apply.ObjectResult{}
	for _, o := range outcome.Objects {
		byRef[o.Ref] = o
	}
	for _, past := range j.histories {
		past.MarkEnd()
		past.NoteReadiness(func(ref object.Ref) (isReady, hasFailed bool) {
			o := byRef[ref]
			hasFailed = o.Written && o.Outcome == apply.OutcomeFailed
			return o.Ready && !hasFailed, hasFailed
		})
	}
}

// finish stores the results, and removes the secret values that no rollback needs. It also works after a cancellation.
func (j *journal) finish(ctx context.Context) {
	j.finishRevisions(ctx)
	j.trimSecrets(ctx)
}

func (j *journal) finishRevisions(ctx context.Context) {
	ctx, cancel := cluster.NewCleanupContext(ctx)
	defer cancel()
	names := slices.Sorted(maps.Keys(j.histories))
	failed := cluster.TryEach(names, func(_ int, name string) error { return j.finishRevision(ctx, name) })
	for i, err := range failed {
		if err != nil {
			j.remarks.Add(plan.Warning(plan.TypeHistory,
				"manifest %s: the end of this run is missing in the history: %v", names[i], err).In(names[i]))
		}
	}
}

// finishRevision leaves the revision of an unsaved record open, like that of a killed run.
func (j *journal) finishRevision(ctx context.Context, manifest string) error {
	session := j.held[manifest]
	past := j.histories[manifest]
	hasStarted := j.outcome.HasStarted
	switch {
	case !hasStarted && !session.Record().Exists:
		return past.Delete(ctx)
	case hasStarted && session.Pending(false):
		return nil
	}
	return past.Finish(ctx, func(rev *history.Revision) {
		rev.Settings.FailedWith = j.listFailedWith(manifest)
		j.planned.completeRevision(rev, manifest, session, j.outcome)
	})
}

// listFailedWith returns history.Settings.FailedWith for one manifest.
func (j *journal) listFailedWith(manifest string) []string {
	failed := sets.New[string]()
	for name, hasSucceeded := range j.outcome.Succeeded {
		if !hasSucceeded {
			failed.Insert(name)
		}
	}
	if len(failed) == 0 {
		return nil
	}
	return sets.List(failed.Union(sets.KeySet(j.histories)).Delete(manifest))
}
