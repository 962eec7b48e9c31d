package rollback

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// An object that a run takes over has no earlier entry. It gets one with its live values, so that a rollback restores
// it instead of deleting it.

// ListTakenOver returns these entries for the history of a manifest. A new record has no revision to return to. It
// only gets the changed objects, for an --atomic run that follows an interruption.
func ListTakenOver(p *plan.Plan, m plan.Manifest, hasher mask.Hasher) (entries []state.Entry) {
	for _, o := range p.Objects {
		isNeeded := m.Record.Exists || changesValues(o)
		if o.Manifest != m.Name || !isNeeded || !isTakenOver(o, m.Record) {
			continue
		}
		e, isKnown := describeEarlier(o, hasher)
		if isKnown && state.IsStorable(e.Body, e.Hidden) {
			entries = append(entries, e)
		}
	}
	return entries
}

// describeReturned names the objects whose takeover a plan undoes.
func describeReturned(p *plan.Plan) plan.Findings {
	var refs []object.Ref
	for _, o := range p.Objects {
		if o.Ownership.IsReturned {
			refs = append(refs, o.Ref)
		}
	}
	if len(refs) == 0 {
		return nil
	}
	return plan.Findings{plan.Note(plan.TypeRollback,
		"these objects existed before their takeover, so they stay in the cluster and leave the record: %s",
		wording.List(refs, maxNames)).About(refs...)}
}

// isTakenOver reports whether a run records a live object that no record has applied.
func isTakenOver(o *plan.Object, rec *state.Record) bool {
	isRecordedByRun := o.Op.Writes() || o.Ownership.IsNewToRecord
	if o.Live == nil || o.IsRemovedFromFiles() || !isRecordedByRun {
		return false
	}
	e, isListed := rec.Find(o.Ref)
	wasOnlyAnnounced := isListed && e.ContentHash == "" && !hasRecordLabel(o.Live)
	return o.Ownership.Untracked || wasOnlyAnnounced
}

func hasRecordLabel(live map[string]any) bool {
	return fields.TextAt(live, "metadata", "labels", state.PartOfLabel) != ""
}

func changesValues(o *plan.Object) bool { return o.Diff.Before != nil }

// describeEarlier returns an entry with the live values of a planned object. It hides the places that the desired
// object hides. isKnown is false if that needs the hash key, and the key is missing.
func describeEarlier(o *plan.Object, files mask.Hasher) (e state.Entry, isKnown bool) {
	body := state.CopyHidingAnnotations(findEarlierFields(o), o.Desired.Body)
	hasher := files
	if changesValues(o) {
		paths := files.ListUnevident(o.Desired.Body)
		hasher = hideAlso(files, mask.HidePaths(o.Ref, mask.AnchorPaths(o.Desired.Body, paths)))
	}
	hash, err := hasher.Content(body)
	if err != nil {
		return state.Entry{}, false
	}
	keyed, err := hasher.Keyed(body)
	if err != nil {
		return state.Entry{}, false
	}
	key := o.Key
	key.Version = object.GVKOf(body).Version // the run may add the desired version
	return state.Entry{Key: key, ContentHash: hash, Body: keyed, Hidden: hasher.Hidden(body), Outlines: hasher.Outlines(body)}, true
}

// describeDeleted gives the entry of a deleted object its live values as a body. An object that may have secret values
// gets none, since no file says where they are.
func describeDeleted(o *plan.Object, recorded state.Entry, files mask.Hasher) state.Entry {
	if recorded.Secrecy != state.HiddenKnown || len(recorded.Hidden) > 0 {
		return recorded
	}
	asLive := &plan.Object{Key: o.Key, Ref: o.Ref, Desired: object.Object{Body: object.StripServerFields(o.Live)}}
	e, isKnown := describeEarlier(asLive, files)
	if !isKnown {
		return recorded
	}
	return e
}

// findEarlierFields returns the live values of the fields that the run applies or removes.
func findEarlierFields(o *plan.Object) map[string]any {
	body := o.Diff.Before
	runsOnce := kinds.FindWorkload(o.Ref.GroupKind()).Ends // the server adds fields that a new Job must not have
	switch {
	case !changesValues(o):
		body = o.Desired.Body
	case o.Op == plan.OpReplace && !runsOnce: // a replacement also removes the fields of other managers
		body = o.Diff.FullBefore
	}
	body = compare.WithoutHistory(compare.WithoutStatus(body))
	return compare.WithoutMetadata(body, "labels", state.PartOfLabel)
}

// hideAlso returns a hasher with further rules.
func hideAlso(hasher mask.Hasher, more []mask.Rule) mask.Hasher {
	hide := hasher.Hide
	hasher.Hide = func(body map[string]any) []mask.Rule {
		if hide == nil {
			return more
		}
		return slices.Concat(hide(body), more)
	}
	return hasher
}
