package run

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"golang.org/x/sync/errgroup"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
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
	// outcome is that of the plan. It doesn't change if --atomic then restores objects.
	outcome apply.Result
}

// begin stores the intent for each locked manifest, so that a killed run is known. It also keeps the secret values
// that the plan replaces. A history that can't be read or written doesn't stop the run.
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
	j.announce(intents, username)
	j.keepSecrets(ctx, intents)
	return j
}

// beginRevisions stores a running revision for each intent.
func (j *journal) beginRevisions(ctx context.Context, intents map[string]*intent, maxRevisions int) {
	names := slices.Sorted(maps.Keys(intents))
	writers := make([]*history.Writer, len(names))
	failed := forEachHistory(names, func(i int) (err error) {
		writers[i], err = j.beginRevision(ctx, names[i], intents[names[i]], maxRevisions)
		return err
	})
	var forbidden []string
	for i, name := range names {
		past := writers[i]
		err := failed[i]
		switch {
		case apierrors.IsForbidden(err) && past == nil, apierror.IsPermissionDenied(err):
			forbidden = append(forbidden, name)
			continue
		case err != nil && ctx.Err() == nil:
			j.remarks.Add(plan.Warning(plan.TypeHistory, "manifest %s: this run may be missing in the history: %v",
				name, err).In(name))
		case past != nil && past.WasDamaged:
			j.remarks.Add(plan.Warning(plan.TypeHistory, "manifest %s: %s was damaged, so the history starts again",
				name, j.nameHistory(name)).In(name))
		}
		if past != nil {
			j.histories[name] = past
		}
	}
	if len(forbidden) > 0 {
		j.remarks.Add(plan.Note(plan.TypeHistory,
			"this run doesn't update the history of %s: the user needs get, create, update and delete for %s (%s)",
			wording.List(forbidden, 3), j.nameHistory(forbidden[0]), manual.RBAC))
	}
}

func (j *journal) nameHistory(manifest string) string {
	name := state.HistoryName(j.held[manifest].Record().Address().Name())
	return fmt.Sprintf("Secret %s/%s", j.planned.store.Home, name)
}

// openHistory reads the history of a locked manifest.
func (c *comparison) openHistory(
	ctx context.Context, manifest string, session *state.Session, maxRevisions int,
) (*history.Writer, error) {
	options := history.Options{Hasher: c.newHasherForLive(), Desired: c.findDesired(manifest), MaxRevisions: maxRevisions}
	return history.Open(ctx, session.Client(), session, options)
}

// beginRevision returns the history even with an error, if it could read it. It notes in the intent whether the run
// keeps secret values.
func (j *journal) beginRevision(
	ctx context.Context, manifest string, it *intent, maxRevisions int,
) (*history.Writer, error) {
	c := j.planned
	rec := j.held[manifest].Record()
	past, err := c.openHistory(ctx, manifest, j.held[manifest], maxRevisions)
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
	return past, past.Begin(ctx, it.revision, c.planEntries(manifest, rec, hasRevisions))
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
	ctx, cancel := host.NewCleanupContext(ctx)
	defer cancel()
	names := slices.Sorted(maps.Keys(j.histories))
	failed := forEachHistory(names, func(i int) error { return j.finishRevision(ctx, names[i]) })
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

// deleteRecord deletes an empty record, with its history and its earlier secret values. These are first, since
// only the record leads to them.
func (j *journal) deleteRecord(ctx context.Context, manifest string) (isDeleted bool, err error) {
	session := j.held[manifest]
	if session.IsEmpty() {
		j.deleteSecrets(ctx, manifest)
		j.deleteHistory(ctx, manifest)
	}
	err = session.Delete(ctx)
	if errors.Is(err, state.ErrFrozen) {
		j.remarks.Add(plan.Note(plan.TypeHistory, "manifest %s keeps its empty record, because %v",
			manifest, err).In(manifest))
		return false, nil
	}
	return err == nil, err
}

func (j *journal) deleteHistory(ctx context.Context, manifest string) {
	past, ok := j.histories[manifest]
	if !ok {
		return
	}
	if err := past.Delete(ctx); err != nil {
		j.remarks.Add(plan.Warning(plan.TypeHistory, "manifest %s: %v", manifest, err).In(manifest))
	}
	delete(j.histories, manifest)
}
