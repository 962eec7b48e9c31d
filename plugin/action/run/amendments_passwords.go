package run

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/journal"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// listPasswordHidings finds the records with plain passwords. It also takes each that the run has written, so that
// later runs needn't search it again. A run that has written nothing stays without a write otherwise.
func (a *amender) listPasswordHidings(ctx context.Context) (all []journal.Amendment) {
	set := a.compared.set
	for _, m := range a.compared.Plan.Manifests {
		if a.run.Exposed.Has(m.Name) { // m.Record is from before the move
			all = append(all, journal.Amendment{Type: journal.HidePasswords, Manifest: m})
			continue
		}
		if m.Record == nil || !m.Record.MayHavePlainPasswords() || !m.Record.BodiesKnown || !set.conn.loaded.Selected[m.Name] {
			continue
		}
		past := set.readHistory(ctx, m.Record)
		if len(past.Revisions) == 0 { // the user may not read it
			continue
		}
		hasher := past.NewPasswordHasher()
		if a.run.Written.Has(m.Name) || len(past.FindExposures(hasher)) > 0 || m.Record.HasPlainHooks(hasher) {
			all = append(all, journal.Amendment{Type: journal.HidePasswords, Manifest: m})
		}
	}
	return all
}

// savePasswordHashes writes the secret history, then the history, and then the record.
func (a *amender) savePasswordHashes(ctx context.Context, session *state.Session, manifest string) error {
	if !session.Record().MayHavePlainPasswords() {
		return nil
	}
	past, hasher, err := a.openForPasswords(ctx, session)
	if err != nil {
		return err
	}
	exposures := past.History().FindExposures(hasher)
	unsaved := a.copyNeededPasswords(ctx, manifest, past.History(), exposures)
	var hidden []history.Exposure
	left := map[object.Ref]error{}
	for _, e := range exposures {
		if reason := unsaved(e); reason != nil {
			left[e.Ref] = reason
		} else {
			hidden = append(hidden, e)
		}
	}
	if len(hidden) > 0 {
		if err := past.HidePasswords(ctx, hidden); err != nil {
			return err
		}
	}
	noteLeftPasswords(&a.result.Findings, manifest, left)
	session.HidePasswords(hasher, len(left) == 0)
	return session.Save(ctx, false, state.Metadata{})
}

// openForPasswords creates the key for hashes if a password needs it.
func (a *amender) openForPasswords(ctx context.Context, session *state.Session) (*history.Writer, mask.Hasher, error) {
	open := func() (*history.Writer, mask.Hasher, error) {
		past, err := journal.OpenHistory(ctx, session, history.Marks{Hasher: mask.Hasher{Key: a.compared.set.hasher.Key}}, 0)
		if err != nil {
			return nil, mask.Hasher{}, err
		}
		return past, past.History().NewPasswordHasher(), nil
	}
	past, hasher, err := open()
	if err != nil || len(hasher.Key) > 0 {
		return past, hasher, err
	}
	if len(past.History().FindExposures(hasher)) == 0 && !session.Record().HasPlainHooks(hasher) {
		return past, hasher, nil
	}
	if err := a.compared.createHashKey(ctx); err != nil {
		return nil, hasher, err
	}
	return open()
}

// copyNeededPasswords stores the passwords that a rollback needs. Its result says why those of a body have no copy.
func (a *amender) copyNeededPasswords(
	ctx context.Context, manifest string, past *history.History, exposures []history.Exposure,
) (unsaved func(history.Exposure) error) {
	last, _ := past.Last()
	if last.Settings.KeepsNoSecrets || a.compared.conn.dropsSecrets { // the user wants no copies
		return func(history.Exposure) error { return nil }
	}
	hasPlace := func(e history.Exposure) bool { return e.Ref.Namespace != "" && !e.IsHook }
	needed := map[string]mask.Originals{}
	for _, e := range exposures {
		if len(e.Needed) > 0 && hasPlace(e) {
			values := maps.Clone(e.Needed)
			maps.Copy(values, needed[e.Ref.Namespace])
			needed[e.Ref.Namespace] = values
		}
	}
	failed := map[string]error{}
	for namespace, values := range needed {
		failed[namespace] = a.compared.set.openSecretHistory(manifest).Add(ctx, past, namespace, values)
	}
	return func(e history.Exposure) error {
		switch {
		case len(e.Needed) == 0:
			return nil
		case !hasPlace(e):
			return errors.New("the secret history keeps no values of hooks, or of objects outside a namespace")
		}
		return failed[e.Ref.Namespace]
	}
}

func noteLeftPasswords(findings *plan.Findings, manifest string, left map[object.Ref]error) {
	if len(left) == 0 {
		return
	}
	refs := slices.SortedFunc(maps.Keys(left), object.CompareRefs)
	names := make([]string, len(refs))
	for i, ref := range refs {
		names[i] = ref.String()
	}
	findings.Add(plan.Note(plan.TypeSecret,
		"manifest %s: the history keeps earlier passwords of %s in plain text, since a rollback needs them and they can't be copied: %v",
		manifest, wording.List(names, 3), left[refs[0]]).In(manifest))
}
