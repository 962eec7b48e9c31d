package run

import (
	"context"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Rename gives the entries, the objects and the history of a record to another manifest, and deletes
// the record. It only changes the record's label on the objects. The old record is deleted last, so
// a second call completes a killed one. check may refuse the locked records; it may be nil.
func (h *Host) Rename(ctx context.Context, client *cluster.Client, from, to string, check func(old, next *state.Record) error) error {
	store, held := h.Store(client), locks{}
	defer held.release(ctx, h)
	for _, name := range slices.Sorted(slices.Values([]string{from, to})) {
		session, err := store.Begin(ctx, name, "state rename")
		if err != nil {
			return err
		}
		held[name] = session
	}
	old, next := held[from].Record(), held[to].Record()
	err := CheckRenamable(old)
	if err == nil && check != nil {
		err = check(old, next)
	}
	if err == nil {
		err = h.inherit(ctx, client, old, held[to])
	}
	if err == nil {
		err = relabel(ctx, client, old, next)
	}
	if err == nil {
		err = h.dropRecord(ctx, store, held[from])
	}
	if err != nil {
		return fmt.Errorf("rename manifest %s to %s: %w", from, to, err)
	}
	h.Say("Renamed manifest %s to %s.", from, to)
	return nil
}

// CheckRenamable refuses a record if a rename would lose a part of it.
func CheckRenamable(rec *state.Record) error {
	switch {
	case !rec.Exists:
		return fmt.Errorf("manifest %s has no record", rec.Manifest)
	case len(rec.Damaged) > 0:
		return refusal("the record of manifest %s has unreadable entries: see state show", rec.Manifest)
	case !rec.BodiesKnown && !rec.BodiesLost && !rec.LastRun.Time.IsZero():
		return refusal("the last applied objects in Secret %s/%s can't be read", state.Namespace, state.BodiesName(rec.Manifest))
	}
	return nil
}

// inherit saves the entries of old in another record. A record that already exists keeps its history.
func (h *Host) inherit(ctx context.Context, client *cluster.Client, old *state.Record, session *state.Session) error {
	metadata := session.Record().Metadata
	if !session.Record().Exists {
		metadata = old.Metadata
		if err := history.Copy(ctx, client, old, session.Record()); apierrors.IsForbidden(err) {
			h.Note("the history of manifest %s is left behind: %v", old.Manifest, err)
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

// dropRecord deletes a record with its entries and its history.
func (h *Host) dropRecord(ctx context.Context, store *state.Store, session *state.Session) error {
	for _, e := range session.Record().Entries {
		session.Removed(e.Key)
	}
	h.followRecord(ctx, store, session)
	return session.Delete(ctx)
}
