package journal

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/apierror"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/secrethistory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/manual"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Session is the part of *state.Session that a Journal uses.
type Session interface {
	history.LockedRecord
	Client() state.Client
	Describe(state.RunInfo)
	SetOrigin(state.Origin)
	Announce(hiding map[object.Ref]bool)
	Result() string
	Pending(final bool) bool
	IsEmpty() bool
	Delete(context.Context) error
}

// Run is a run that holds its locks. The maps have the names of manifests as keys.
type Run struct {
	Plan *plan.Plan
	// Hasher is that of the desired objects.
	Hasher mask.Hasher
	// Records are those of the plan, in RecordNamespace. Sessions has only the locked ones.
	Records         map[string]*state.Record
	RecordNamespace state.RecordNamespace
	Sessions        map[string]Session
	// Keepers have the earlier secret values. Cluster reads a live object of which the plan has only metadata.
	Keepers map[string]*secrethistory.Keeper
	Cluster *cluster.Client
	// Username is the name that the API server has for the user, or "".
	Username string
	// MaxRevisions is that of history.Options.
	MaxRevisions int
	// DropsSecrets is set by --secret-history=false.
	DropsSecrets bool
}

// Journal has the open revisions of a run, and the secret values that a rollback of the run needs.
type Journal struct {
	run       Run
	remarks   *plan.Findings
	histories map[string]*history.Writer
	// secretNamespaces says where the earlier secret values of each manifest are.
	secretNamespaces map[string]sets.Set[string]
	storeIntents     func()
	outcome          apply.Result
}

// Begin takes an intent for each session, so that a killed run is known. It stores the intents at once, unless the
// histories may be written together with the records. The journal adds its problems to remarks.
func Begin(ctx context.Context, run Run, intents map[string]*Intent, remarks *plan.Findings) *Journal {
	run.Keepers = maps.Clone(run.Keepers)
	j := &Journal{
		run:              run,
		remarks:          remarks,
		histories:        map[string]*history.Writer{},
		secretNamespaces: map[string]sets.Set[string]{},
	}
	for name, it := range intents {
		run.Sessions[name].Describe(it.Record)
	}
	j.beginRevisions(ctx, intents)
	j.storeIntents = sync.OnceFunc(func() {
		j.storeRevisions(ctx)
		j.keepSecrets(ctx, intents)
	})
	if slices.ContainsFunc(slices.Collect(maps.Values(j.histories)), (*history.Writer).MustPrecedeRecord) {
		j.storeIntents()
	}
	j.announce(intents)
	return j
}

// StoreIntents saves the running revisions, and the secret values that the plan replaces. Call it before the first
// write of an object. Further calls do nothing.
func (j *Journal) StoreIntents() { j.storeIntents() }

// Histories returns the open histories, by manifest. It lacks those that can't be read. A nil Journal has none.
func (j *Journal) Histories() map[string]*history.Writer {
	if j == nil {
		return nil
	}
	return j.histories
}

// beginRevisions reads the histories, and adds a running revision for each intent.
func (j *Journal) beginRevisions(ctx context.Context, intents map[string]*Intent) {
	names := slices.Sorted(maps.Keys(intents))
	writers := make([]*history.Writer, len(names))
	failed := cluster.TryEach(names, func(i int, name string) (err error) {
		writers[i], err = j.beginRevision(ctx, name, intents[name])
		return err
	})
	for i, past := range writers {
		if past != nil {
			j.histories[names[i]] = past
		}
	}
	j.handleHistoryErrors(ctx, names, failed, apierrors.IsForbidden)
}

func (j *Journal) storeRevisions(ctx context.Context) {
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
func (j *Journal) handleHistoryErrors(ctx context.Context, names []string, failed []error, lacksRight func(error) bool) {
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
func (j *Journal) forEachManifest(names []string, step func(name string, remarks *plan.Findings) error) []error {
	remarks := make([]plan.Findings, len(names))
	errs := cluster.TryEach(names, func(i int, name string) error { return step(name, &remarks[i]) })
	j.remarks.Add(slices.Concat(remarks...)...)
	return errs
}

func (j *Journal) nameHistory(manifest string) string {
	name := state.HistoryName(j.run.Sessions[manifest].Record().Address().Name())
	return fmt.Sprintf("Secret %s/%s", j.run.RecordNamespace, name)
}

// OpenHistory reads the history of a locked manifest.
func OpenHistory(ctx context.Context, session Session, marks history.Marks, maxRevisions int) (*history.Writer, error) {
	return history.Open(ctx, session.Client(), session, history.Options{Marks: marks, MaxRevisions: maxRevisions})
}

// beginRevision notes in the intent whether the run keeps secret values.
func (j *Journal) beginRevision(ctx context.Context, manifest string, it *Intent) (*history.Writer, error) {
	rec := j.run.Sessions[manifest].Record()
	past, err := OpenHistory(ctx, j.run.Sessions[manifest], it.Marks, j.run.MaxRevisions)
	if err != nil {
		return nil, err
	}
	for _, release := range it.FromHelm {
		past.Import(release.Revision, release.Entries)
	}
	past.Backdate(it.MovedIn.Revision, it.MovedIn.Entries)
	past.AddTakenOver(it.TakenOver)
	if past.History().HasNeverReady() {
		wasReady := map[object.Ref]bool{}
		for _, o := range j.run.Plan.ListObjects(manifest) {
			hasDrift := slices.ContainsFunc(o.Differences, plan.Difference.IsForeign)
			isAccepted := o.Past.Finished && o.Past.JobEnd == readiness.JobUnseen // otherwise no later revision would be good
			wasReady[o.Ref] = (j.run.Plan.WasReady(o) && !hasDrift) || isAccepted
		}
		past.NoteReadiness(func(ref object.Ref) (bool, bool) { return wasReady[ref], false })
	}
	last, hasRevisions := past.History().Last()
	staysOff := last.Settings.KeepsNoSecrets && !it.ResetsSecretHistory
	it.Revision.Settings.KeepsNoSecrets = j.run.DropsSecrets || staysOff || it.HasProvider
	it.Revision.Settings.Overwritten = j.run.listOverwrittenHashes(manifest)
	past.Begin(it.Revision, j.run.planEntries(manifest, rec, hasRevisions))
	return past, nil
}

// announce links each record to its revision. The first write of the record then marks the run as running.
func (j *Journal) announce(intents map[string]*Intent) {
	written := j.run.Plan.FindWrittenManifests()
	for name, session := range j.run.Sessions {
		origin := intents[name].NewOrigin()
		origin.Username = j.run.Username
		if past, ok := j.histories[name]; ok {
			origin.Revision = past.Number()
		}
		origin.RecordOnly = origin.Revision == 0 && !written.Has(name)
		session.SetOrigin(origin)
		if !origin.RecordOnly {
			session.Announce(j.run.findNewlyHidden(name, session.Record()))
		}
	}
}

// MarkEnd notes the objects that the run has written and seen ready. Later writes aren't part of its revisions.
func (j *Journal) MarkEnd(outcome apply.Result) {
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

// Finish stores the results, and removes the secret values that no rollback needs. It also works after a cancellation.
func (j *Journal) Finish(ctx context.Context) {
	j.FinishRevisions(ctx)
	j.trimSecrets(ctx)
}

// FinishRevisions only stores the results. A failure becomes a warning.
func (j *Journal) FinishRevisions(ctx context.Context) {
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
func (j *Journal) finishRevision(ctx context.Context, manifest string) error {
	session := j.run.Sessions[manifest]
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
		completeRevision(j.run.Plan, rev, manifest, session, j.outcome)
	})
}

// listFailedWith returns history.Settings.FailedWith for one manifest.
func (j *Journal) listFailedWith(manifest string) []string {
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
