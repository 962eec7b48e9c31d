package records

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/secrethistory"
)

// ChangedError reports that another run wrote a record between the plan and the
// lock of this run.
type ChangedError struct {
	Manifest string
	// IsExpected is set if the command itself may have made the change.
	IsExpected bool
}

// Error names the manifest and tells the user to run the command again.
func (e *ChangedError) Error() string {
	return fmt.Sprintf("the record of manifest %s changed since the diff, so nothing was applied: run the command again", e.Manifest)
}

// Rewrite changes a record under its lock, without a run. It saves the record even if change
// returns an error, since a part of the change may have succeeded. It deletes a record without
// entries.
func (k *Lookup) Rewrite(ctx context.Context, rec *state.Record, operation string, change func(s *state.Session) error) error {
	h := k.host
	store := k.Store
	s, err := store.Begin(ctx, rec.Address(), operation)
	if err != nil {
		return err
	}
	defer k.unlock(ctx, s)
	if s.Record().Revision() != rec.Revision() {
		return &ChangedError{Manifest: rec.Manifest}
	}
	s.SetOrigin(state.Origin{Commit: rec.GitCommitHash, RecordOnly: true}) // for a record without a run
	s.KeepLastRun()
	changeErr := change(s)
	k.followRecord(context.WithoutCancel(ctx), store, s) // first, since only a record leads to its history
	if err := s.Save(context.WithoutCancel(ctx), true, rec.Metadata); err != nil {
		return errors.Join(changeErr, err)
	}
	if changeErr != nil {
		return changeErr
	}
	err = s.Delete(ctx)
	switch {
	case errors.Is(err, state.ErrRecordNotEmpty):
		h.Say("Saved the record of manifest %s.", rec.Manifest)
		return nil
	case err == nil:
		h.Say("Removed the record of manifest %s, because it lists no more objects.", rec.Manifest)
	}
	return err
}

// followRecord updates the history and the earlier secret values after a command has edited its record, or
// deletes them if the record is empty. A record that is rebuilt keeps the history that it had.
func (k *Lookup) followRecord(ctx context.Context, store *state.Store, session *state.Session) {
	rec := session.Record()
	if !rec.Exists {
		return
	}
	key, err := store.HashKey(ctx, false)
	if err != nil { // the history then omits the bodies that need a new hash
		klog.V(2).InfoS("the hash key for Secrets is unknown", "error", err)
	}
	kept := secrethistory.Store{Client: k.Client, Record: rec.Address(), Hasher: mask.Hasher{Key: key}}
	w, err := history.Open(ctx, store.Client, session, history.Options{Hasher: kept.Hasher})
	var past *history.History
	if err == nil {
		past = w.History()
	}
	namespaces := secrethistory.ListNamespaces(rec, past)
	if session.IsEmpty() { // first, since the history leads to them
		k.warnAboutOldValues(rec, kept.Delete(ctx, namespaces))
	}
	switch {
	case apierrors.IsForbidden(err):
		return
	case err == nil && session.IsEmpty():
		err = w.Delete(ctx)
	case err == nil:
		err = w.Forget(ctx)
		k.warnAboutOldValues(rec, kept.Trim(ctx, past, namespaces, false))
	}
	if err != nil {
		k.host.Warn("manifest %s: %v", rec.Manifest, err)
	}
}

func (k *Lookup) warnAboutOldValues(rec *state.Record, err error) {
	if err != nil {
		k.host.Warn("manifest %s: earlier secret values may be left in %v", rec.Manifest, err)
	}
}

// unlock ends a session, even if ctx was cancelled.
func (k *Lookup) unlock(ctx context.Context, session *state.Session) {
	ctx, cancel := host.NewCleanupContext(ctx)
	defer cancel()
	for _, n := range session.Notes() {
		k.host.Note("manifest %s: %s", session.Record().Manifest, n)
	}
	if err := session.End(ctx); err != nil {
		k.host.Warn("%s", err)
	}
}

// Freeze stores the mark that stops deployments. An empty message removes it.
func (k *Lookup) Freeze(ctx context.Context, rec *state.Record, message string) error {
	var mark *state.Freeze
	if message != "" {
		user, _ := k.Client.Username(ctx) // the local name stands in
		who := k.host.Identity
		mark = &state.Freeze{User: cmp.Or(user, who.User), Time: k.host.Clock.Now().UTC().Truncate(time.Second), Message: k.host.Masker(false).Scrub(message), JobURL: who.JobURL}
	}
	return k.Store.SetFreeze(ctx, rec, mark)
}
