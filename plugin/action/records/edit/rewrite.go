package edit

import (
	"context"
	"errors"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/secrethistory"
)

// Rewrite changes a record under its lock, without a run. It saves the record even if change
// returns an error, since a part of the change may have succeeded. It deletes a record without
// entries.
func Rewrite(
	ctx context.Context,
	lookup *records.Lookup,
	rec *state.Record,
	operation string,
	change func(s *state.Session) error,
) error {
	loader := lookup.Loader
	labels := rec.Labels
	if !rec.Exists && lookup.Loaded.HasManifest(rec.Manifest) {
		labels = lookup.Store.FileLabels
	}
	store := lookup.Store.WithLabels(labels)
	s, err := store.Begin(ctx, rec.Address(), operation)
	if err != nil {
		return err
	}
	defer unlock(ctx, lookup, s)
	if s.Record().Revision() != rec.Revision() {
		return &records.ChangedError{Manifest: rec.Manifest}
	}
	s.SetOrigin(state.Origin{Commit: rec.GitCommitHash, RecordOnly: true}) // for a record without a run
	s.KeepLastRun()
	changeErr := change(s)
	followRecord(context.WithoutCancel(ctx), lookup, store, s) // first, since only a record leads to its history
	if err := s.Save(context.WithoutCancel(ctx), true, rec.Metadata); err != nil {
		return errors.Join(changeErr, err)
	}
	if changeErr != nil {
		return changeErr
	}
	err = s.Delete(ctx)
	switch {
	case errors.Is(err, state.ErrRecordNotEmpty):
		loader.Say("Saved the record of manifest %s.", rec.Manifest)
		return nil
	case err == nil:
		loader.Say("Removed the record of manifest %s, because it lists no more objects.", rec.Manifest)
	}
	return err
}

// followRecord updates the history and the earlier secret values after a command has edited its record, or
// deletes them if the record is empty. A record that is rebuilt keeps the history that it had.
func followRecord(ctx context.Context, lookup *records.Lookup, store *state.Store, session *state.Session) {
	rec := session.Record()
	if !rec.Exists {
		return
	}
	key, err := store.HashKey(ctx, false)
	if err != nil { // the history then omits the bodies that need a new hash
		klog.V(2).InfoS("the hash key for Secrets is unknown", "error", err)
	}
	kept := secrethistory.Store{
		Client: lookup.Client,
		Record: rec.Address(),
		Hasher: mask.Hasher{Key: key},
		Labels: rec.Labels,
	}
	w, err := history.Open(ctx, store.Client, session, history.Options{Marks: history.Marks{Hasher: kept.Hasher}})
	var past *history.History
	if err == nil {
		past = w.History()
	}
	namespaces := secrethistory.ListNamespaces(rec, past)
	if session.IsEmpty() { // first, since the history leads to them
		warnAboutOldValues(lookup, rec, kept.Delete(ctx, namespaces))
	}
	switch {
	case apierrors.IsForbidden(err):
		return
	case err == nil && session.IsEmpty():
		err = w.Delete(ctx)
	case err == nil:
		err = w.Forget(ctx)
		warnAboutOldValues(lookup, rec, kept.Trim(ctx, past, namespaces, false))
	}
	if err != nil {
		lookup.Loader.Warn("manifest %s: %v", rec.Manifest, err)
	}
}

func warnAboutOldValues(lookup *records.Lookup, rec *state.Record, err error) {
	if err != nil {
		lookup.Loader.Warn("manifest %s: earlier secret values may be left in %v", rec.Manifest, err)
	}
}

// unlock ends a session, even if ctx was cancelled.
func unlock(ctx context.Context, lookup *records.Lookup, session *state.Session) {
	ctx, cancel := cluster.NewCleanupContext(ctx)
	defer cancel()
	for _, n := range session.Notes() {
		lookup.Loader.Note("manifest %s: %s", session.Record().Manifest, n)
	}
	if err := session.End(ctx); err != nil {
		lookup.Loader.Warn("%s", err)
	}
}
