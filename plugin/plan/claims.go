package plan

import (
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Claims checks whether another record lists an object. label is the ApplySet
// label that the object carries. An empty label asks for any record outside the run.
// The answer is empty if there is no such record, or if it doesn't list the object.
type Claims func(ctx context.Context, label string, ref object.Ref) (Claim, error)

// Claim is the entry that another record has for an object. ContentHash is only known if
// the claim was found by the object's label.
type Claim struct{ Manifest, ContentHash string }

// claimedBy finds the claim of a manifest that isn't part of this run.
func (p Planner) claimedBy(ctx context.Context, live map[string]any, ours string, run map[string]bool, ref object.Ref) (Claim, error) {
	label := labelsOf(live)[state.PartOfLabel]
	if p.Claims == nil || ours == "" || label == "" || label == ours || run[label] {
		return Claim{}, nil
	}
	claim, err := p.Claims(ctx, label, ref)
	if err != nil {
		return Claim{}, fmt.Errorf("%s: look up the record that lists the object: %w", ref, err)
	}
	return claim, nil
}

// claimOnNew finds the claim on an object that the record doesn't list yet. The label isn't enough.
// It may be missing, or name a record that dropped the object while another record still lists it.
// If the user can't read all records, only the label is used.
func (p Planner) claimOnNew(ctx context.Context, w *candidate) (Claim, error) {
	live, ref := w.out.Live, w.out.Ref
	claim, err := p.claimedBy(ctx, live, w.label, w.run, ref)
	moves := labelsOf(live)[state.PartOfLabel] != w.label && w.run[labelsOf(live)[state.PartOfLabel]]
	if claim.Manifest != "" || err != nil || p.Claims == nil || w.label == "" || moves {
		return claim, err
	}
	switch claim, err = p.Claims(ctx, "", ref); {
	case apierrors.IsForbidden(err):
		return Claim{}, nil
	case err != nil:
		return Claim{}, fmt.Errorf("%s: look up the record that lists the object: %w", ref, err)
	}
	return claim, nil
}

// refuseClaimed refuses to change an object that another manifest tracks with different
// content, unless the user forces it. Both may track the object while their content is equal.
func (o *Object) refuseClaimed(claim Claim, force bool) {
	changes := func(d Difference) bool { return d.Verdict != VerdictRelease }
	onlyLabel := (o.Op == OpAdopt || o.Op == OpUpdate && len(o.Differences) > 0) && o.Patch == nil && !slices.ContainsFunc(o.Differences, changes)
	switch {
	case claim.Manifest == "":
	case o.Op == OpNone || onlyLabel || force:
		o.Notes = append(o.Notes, "it is also in the record of manifest "+claim.Manifest)
		if o.Op == OpUpdate && !onlyLabel || o.Op == OpReplace {
			o.TakenFrom = claim.Manifest
		}
	case o.Op == OpUpdate || o.Op == OpAdopt || o.Op == OpReplace:
		o.Op, o.Patch = OpRefuse, nil
		o.Reason = fmt.Sprintf("manifest %s tracks the object with different content: remove the object from one of the two manifests, or take it over with --force-conflicts", claim.Manifest)
	}
}

// mistypedManifests warns about manifests without a record whose refused objects belong to another
// manifest.
func mistypedManifests(list []*candidate) []string {
	var out []string
	for _, w := range list {
		if w.recordExists || w.claimant == "" || w.out.Op != OpRefuse {
			continue
		}
		text := fmt.Sprintf("manifest %s has no record. Objects in its files belong to manifest %s. Did you mean %[2]s?", w.out.Manifest, w.claimant)
		if !slices.Contains(out, text) {
			out = append(out, text)
		}
	}
	return out
}

// refuseLost refuses to change a recorded object whose label shows that another manifest took it
// over. The change is allowed if both manifests have the same content, for example to correct
// drift.
func (p Planner) refuseLost(ctx context.Context, w *candidate) error {
	o := w.out
	if !w.recorded || !o.Op.Writes() {
		return nil
	}
	claim, err := p.claimedBy(ctx, o.Live, w.label, w.run, o.Ref)
	if err != nil || claim.ContentHash != "" && claim.ContentHash == o.ContentHash {
		return err
	}
	o.refuseClaimed(claim, p.Policy.ForceConflicts)
	return nil
}

// refuseForeign refuses an object that has another owner according to the policy.
func (p Planner) refuseForeign(o *Object) {
	if p.Policy.Foreign == nil || o.Op == OpError {
		return
	}
	if reason := p.Policy.Foreign(o); reason != "" {
		o.Op, o.Patch, o.Status, o.Reason = OpRefuse, nil, nil, reason
	}
}

// joins reports whether the record starts to track a live object that another record or an
// application may track too. The record's label is then written even if nothing else differs. A run
// that is about to delete the object notices the new resourceVersion. A label that another tool
// owns isn't changed. For other newly tracked objects, see Object.Joins.
func (w *candidate) joins(own compare.Ownership, claim Claim) bool {
	label, ofApplication := labelsOf(w.out.Live)[state.PartOfLabel], false
	for _, e := range own.Entries {
		ofApplication = ofApplication || e.Author.Manager == PackagePolicy().FieldManager
	}
	switch {
	case w.label == "" || w.entry.ContentHash != "":
		return false
	case label == w.label: // the record listed the object earlier and left it to another record
		return claim.Manifest != "" || w.recordExists && !w.recorded
	case label == "" && claim.Manifest == "" && !ofApplication && !w.recorded:
		return false
	}
	path := fieldpath.MakePathOrDie("metadata", "labels", state.PartOfLabel)
	for _, e := range own.Entries {
		if !own.Ours(e.Author) && !own.Adopted(e.Author) && compare.Holds(e.Fields, path) {
			return false
		}
	}
	return true
}
