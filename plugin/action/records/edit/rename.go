package edit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/secrethistory"
)

// Rename gives the entries, the objects and the history of a record to another manifest or environment,
// and deletes the record. It only changes the record's label on the objects.
func Rename(ctx context.Context, lookup *records.Lookup, old, next *state.Record) (err error) {
	from := old.Address().String()
	to := next.Address().String()
	if old.Qualifier == next.Qualifier {
		from = old.Manifest
		to = next.Manifest
	}
	if old.Manifest == next.Manifest && (!next.Exists || old.Address().Name() == next.Address().Name()) {
		err = Rewrite(ctx, lookup, next.TakeOver(old), "state rename", func(*state.Session) error { return nil })
	} else {
		next, err = lookup.Place(ctx, next)
		if err == nil {
			err = move(ctx, lookup, old, next, "state rename")
		}
	}
	if err != nil {
		return fmt.Errorf("rename manifest %s to %s: %w", from, to, err)
	}
	lookup.Loader.Say("Renamed manifest %s to %s.", from, to)
	return nil
}

// RenameTo is Rename for records that may have changed since they were read.
func RenameTo(ctx context.Context, lookup *records.Lookup, from state.Address, manifest, environment string) error {
	lookup.Refresh()
	old, err := lookup.Reader.Read(ctx, from)
	if err != nil {
		return err
	}
	if !old.Exists {
		return nil
	}
	next, err := lookup.Reader.Find(ctx, manifest, environment)
	if err != nil {
		return err
	}
	return Rename(ctx, lookup, old, next)
}

// Migrate moves a record out of the objects that it shares with other environments.
func Migrate(ctx context.Context, lookup *records.Lookup, rec *state.Record) error {
	next := rec.AtOwnName()
	if err := lookup.CheckNames(ctx, next.Address()); err != nil {
		return err
	}
	return move(ctx, lookup, rec, next, "state migrate")
}

// FinishMove completes a killed call of Rename or Migrate. rec is the new record, and has an OldCopy.
func FinishMove(ctx context.Context, lookup *records.Lookup, rec *state.Record) error {
	old, err := lookup.Store.Read(ctx, rec.OldCopy.Address())
	switch {
	case err != nil:
	case old.Exists && (old.Address().String() == rec.Address().String() || old.LastRun.Time.Equal(rec.OldCopy.LastRun)):
		err = move(ctx, lookup, old, rec, "state rename")
	case rec.LastRun.OldCopy != nil:
		err = Rewrite(ctx, lookup, rec, "state rename", func(s *state.Session) error { s.ForgetOldCopy(); return nil })
	}
	if err != nil {
		return fmt.Errorf("finish the move of the record of manifest %s: %w", rec.Address(), err)
	}
	return nil
}

// move stores a record under another name. The old record is deleted last, so a second call completes a
// killed one.
func move(ctx context.Context, lookup *records.Lookup, source, to *state.Record, operation string) error {
	from := source.Address()
	store := lookup.Store.WithLabels(source.Labels)
	held := map[state.Address]*state.Session{}
	both := []state.Address{from, to.Address()}
	stores := map[state.RecordNamespace]*state.Store{from.RecordNamespace: store.At(from.RecordNamespace)}
	stores[store.RecordNamespace] = store
	store.Expect(from.Name(), to.Address().Name())
	slices.SortFunc(both, func(a, b state.Address) int {
		return cmp.Or(cmp.Compare(a.RecordNamespace, b.RecordNamespace), cmp.Compare(a.Name(), b.Name()))
	})
	for _, at := range both {
		session, err := stores[at.RecordNamespace].Begin(ctx, at, operation)
		if err != nil {
			return err
		}
		defer unlock(ctx, lookup, session)
		held[at] = session
	}
	old := held[from]
	next := held[to.Address()]
	if next.Record().Revision() != to.Revision() {
		return &records.ChangedError{Manifest: to.Manifest}
	}
	err := CheckRenamable(old.Record())
	if err != nil {
		return err
	}
	err = inherit(ctx, lookup.Loader, store.Client, old.Record(), next)
	if err != nil {
		return err
	}
	copyOldValues(ctx, lookup, old.Record(), next.Record())
	err = relabel(ctx, lookup.Client, old.Record(), next.Record())
	if err != nil {
		return err
	}
	err = dropRecord(ctx, lookup, stores[from.RecordNamespace], old)
	if err != nil {
		return err
	}
	next.ForgetOldCopy()
	return next.Save(ctx, true, cmp.Or(next.Record().Metadata, old.Record().Metadata))
}

// CheckRenamable refuses a record if a rename would lose a part of it.
func CheckRenamable(rec *state.Record) error {
	switch {
	case !rec.Exists:
		return fmt.Errorf("manifest %s has no record", rec.Manifest)
	case len(rec.Damaged) > 0:
		return host.Refuse("the record of manifest %s has unreadable entries: see state show", rec.Manifest)
	case !rec.BodiesKnown && !rec.BodiesLost && !rec.LastRun.Time.IsZero() && len(rec.Notes) > 0:
		return host.Refuse("the last applied objects in Secret %s/%s can't be read",
			rec.RecordNamespace, state.BodiesName(rec.Address().Name()))
	}
	return nil
}

// inherit saves the entries of old in another record. A record that already exists keeps its history.
func inherit(
	ctx context.Context, loader *input.Loader, client state.Client, old *state.Record, session *state.Session,
) error {
	metadata := session.Record().Metadata
	if !session.Record().Exists {
		metadata = old.Metadata
		err := history.Copy(ctx, client, old, session.Record())
		if apierrors.IsForbidden(err) {
			loader.Note("the history of manifest %s is left behind: %v", old.Manifest, err)
		} else if err != nil {
			return err
		}
	}
	session.Inherit(old)
	if err := session.Save(ctx, true, metadata); err != nil {
		return err
	}
	if session.Pending(true) { // Save only notes that it couldn't write the bodies
		return errors.New("the last applied objects couldn't be saved")
	}
	return nil
}

// copyOldValues gives the earlier secret values of a record to another one. Each record namespace has its own
// hash key, so they are useless after a move to another.
func copyOldValues(ctx context.Context, lookup *records.Lookup, from, to *state.Record) {
	if from.RecordNamespace != to.RecordNamespace {
		return
	}
	past, err := history.Read(ctx, lookup.Store, from, mask.Hasher{})
	if err != nil { // inherit has reported it
		return
	}
	kept := secrethistory.Store{Client: lookup.Client, Record: from.Address(), Labels: from.Labels}
	if err := kept.CopyTo(ctx, to.Address(), past.ListNamespacesWithOldValues()); err != nil {
		lookup.Loader.Note("manifest %s loses its earlier secret values: %v", to.Manifest, err)
	}
}

// dropRecord deletes a record with its entries and its history.
func dropRecord(ctx context.Context, lookup *records.Lookup, store *state.Store, session *state.Session) error {
	for _, e := range session.Record().Entries {
		session.Removed(e.Key)
	}
	followRecord(ctx, lookup, store, session)
	return session.Delete(ctx)
}

// MoveHere moves a result of FindElsewhere into the namespace of the Lookup.
func MoveHere(ctx context.Context, lookup *records.Lookup, old, next *state.Record) error {
	err := lookup.Store.CheckEntries(ctx, old.Entries)
	if err == nil {
		err = move(ctx, lookup, old, next, "state rename")
	}
	if err != nil {
		return fmt.Errorf("move the record of manifest %s: %w", old.Address(), err)
	}
	lookup.Loader.Say("Moved the record of manifest %s from namespace %s to %s.", old.Address(), old.RecordNamespace, next.RecordNamespace)
	if slices.ContainsFunc(old.Entries, inventory.HasHashedValues) {
		lookup.Loader.Warn("each namespace has its own hash key: run apply now, so that secret values can be compared again. A rollback to an earlier revision needs --keep-current-secrets")
	}
	return nil
}
