package planner

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// listManifests adds the manifests that are part of the run to the plan.
func listManifests(d *Draft) {
	for _, in := range d.planner.Manifests {
		if !in.Unselected {
			d.Plan.Manifests = append(d.Plan.Manifests, plan.Manifest{
				Name:             in.Manifest,
				Record:           in.Record,
				DefaultNamespace: in.DefaultNamespace,
				OnlyNamespace:    in.OnlyNamespace,
			})
		}
	}
}

// manifest returns a manifest that is part of the run.
func (d *Draft) manifest(name string) *plan.Manifest {
	return &d.Plan.Manifests[slices.IndexFunc(d.Plan.Manifests, func(m plan.Manifest) bool { return m.Name == name })]
}

// dropForeignEntries stops tracking objects that now have the annotation kapp.k14s.io/exists, or whose takeover a
// rollback undoes. It doesn't change the objects.
func dropForeignEntries(d *Draft) {
	for _, s := range d.subjects {
		if s.recorded && s.Ownership.IsReturned && s.Op == plan.OpNone { // otherwise it leaves the record after its write
			m := d.manifest(s.Manifest)
			m.Gone = append(m.Gone, s.entry.Key)
		}
		if s.recorded && s.Strategy.Exists && s.Err == nil {
			m := d.manifest(s.Manifest)
			m.Gone = append(m.Gone, s.entry.Key)
			kept := prune.Forget(fmt.Sprintf("has another owner according to its annotation %s: it is dropped from the record",
				rules.KappExists))
			m.NoteKept(s.Ref, kept.Reason)
			d.Plan.Remarks.Add(plan.Caution(plan.TypeOwnership, "%s", kept.Describe(s.Ref)).About(s.Ref))
		}
	}
}

// planRepairs finds the records that must be written although their objects are unchanged. It skips
// a manifest if the selection omits all of it.
func planRepairs(d *Draft) {
	subjects := map[string][]*subject{}
	for _, s := range d.subjects {
		subjects[s.Manifest] = append(subjects[s.Manifest], s)
	}
	for _, in := range d.planner.Manifests {
		if in.Unselected || in.Record == nil {
			continue
		}
		m := d.manifest(in.Manifest)
		isOfManifest := func(o *plan.Object) bool { return o.Manifest == m.Name }
		if !d.Plan.Partial(m.Name) || len(m.Gone) > 0 || slices.ContainsFunc(d.Plan.Objects, isOfManifest) {
			m.Repair = findRepair(in, subjects[m.Name], m)
		}
	}
}

// findRepair returns the reason to write the record of a manifest, if there is one. It marks the unchanged
// objects whose entries are out of date.
func findRepair(in Input, subjects []*subject, m *plan.Manifest) (r plan.Repair) {
	gone := m.Gone
	stale := 0
	unmasked := 0
	for _, s := range subjects {
		switch {
		case s.Op != plan.OpNone || s.Strategy.LeftAlone() || s.Hook.IsRestored || s.Ownership.IsReturned:
		case hasStaleEntry(s):
			stale++
			s.Ownership.IsNewToRecord = !s.recorded && s.UID != ""
			// The last run was killed, so the object may never have become ready.
			s.Past.Awaited = s.Past.Awaited || in.Record.LastRun.Result == state.ResultRunning
		case hasUnmaskedEntry(s):
			unmasked++
		}
	}
	hasLostKey := slices.ContainsFunc(subjects, hasLostHashKey)
	switch {
	case in.Record.BodiesLost:
		r.Reason = "the record's copy of the last apply is lost"
	case hasLostKey:
		r.Reason = "the key for the record's Secret hashes is missing"
	case stale > 0 && !in.Record.Exists:
		r.Unrecorded = stale
		r.Reason = "apply will add " + wording.Count(stale, "object") + " to the record, which counts as a difference"
	case stale > 0:
		r.Outdated = stale
		r.Reason = fmt.Sprintf("the record is out of date for %s", wording.Count(stale, "object"))
	case unmasked > 0:
		r.Reason = fmt.Sprintf("the record has unmasked values of %s that mask rules now hide",
			wording.Count(unmasked, "object"))
	case len(gone) > 0 && len(gone) == m.Moved:
		r.Reason = "objects move to other manifests"
		r.HasOnlyMoves = true
	case len(gone) == 1:
		r.Reason = fmt.Sprintf("apply drops %s from the record, because it is missing or no longer tracked", gone[0].Ref())
	case len(gone) > 1:
		r.Reason = fmt.Sprintf("apply drops %s and %d more from the record, because they are missing or no longer tracked",
			gone[0].Ref(), len(gone)-1)
	case in.Project != "" && in.Record.Exists && in.Record.Project != in.Project:
		r.Reason = "the record is not yet assigned to project " + in.Project
	case len(m.KeptSecrets.TakenBack) > 0:
		r.Reason = fmt.Sprintf("apply removes the label %s from %s", plan.KeptLabel, wording.Count(len(m.KeptSecrets.TakenBack), "Secret"))
	}
	r.IsRoutine = r.IsNeeded() && r.Unrecorded == 0 && !in.Record.BodiesLost && !hasLostKey
	return r
}

// hasLostHashKey reports whether the recorded hash of a Secret can't be verified because its key is
// missing. A key that the user can't read doesn't count as missing.
func hasLostHashKey(s *subject) bool {
	hasher := s.planner.Hasher
	if !hasher.IsKeyLost || !s.recorded {
		return false
	}
	_, err := hasher.Matches(s.Desired.Body, s.entry.ContentHash)
	return errors.Is(err, mask.ErrNoHashKey)
}

// hasUnmaskedEntry reports whether an entry was written with other mask rules. It may hold values in
// clear text that the current rules hide. The result is false if the entry's details can't be read. A password
// alone is no difference: the next apply hashes it.
func hasUnmaskedEntry(s *subject) bool {
	return s.entry.UID != "" && s.entry.Reveals(s.Desired.Body, s.planner.Hasher)
}

// hasStaleEntry reports whether an entry is missing or doesn't match the files.
func hasStaleEntry(s *subject) bool {
	if !s.recorded || s.entry.ContentHash == "" || !s.Key.Names(s.entry.Key) {
		return true
	}
	hasNewUID := s.entry.UID != "" && s.UID != "" && s.entry.UID != string(s.UID)
	if hasNewUID && slices.Contains(s.record.ListApplySetIDs(), applySetLabel(s.Live)) {
		return true // it was restored from a backup
	}
	if s.entry.ContentHash == s.ContentHash || (s.differsOnlyByRules && !s.planner.NeedsExactHashes) {
		return false
	}
	same, err := s.entry.Has(s.Desired, s.planner.Hasher)
	return err == nil && !same
}

// warnAboutMistypedManifests warns about manifests without a record whose refused objects belong to
// another manifest.
func warnAboutMistypedManifests(d *Draft) {
	for _, s := range d.subjects {
		if s.recordExists || s.claim.Manifest == "" || s.isOtherEnvironment(s.claim) || s.Op != plan.OpRefuse {
			continue
		}
		text := fmt.Sprintf("manifest %s has no record. Objects in its files belong to manifest %s. Did you mean %[2]s?",
			s.Manifest, s.claim.Manifest)
		d.Plan.Remarks.Add(plan.Caution(plan.TypeTarget, "%s", text).In(s.Manifest))
	}
}

// AnnounceKilledRenames plans to finish the renames that an earlier run has begun.
func AnnounceKilledRenames(_ context.Context, d *Draft) (decided Decision, _ error) {
	for _, m := range d.Plan.Manifests {
		if m.Record != nil && m.Record.OldCopy != nil && m.Record.OldCopy.Manifest != m.Name {
			decided = append(decided, Repair(m.Name, "renamed from "+m.Record.OldCopy.Manifest))
		}
	}
	return decided, nil
}

// MarkDestroyed tells the left-over objects that no file has dropped them.
func MarkDestroyed(_ context.Context, d *Draft) (Decision, error) {
	return Decision{SetLeftover(slice.Map(d.Plan.Leftover, func(l plan.Leftover) plan.Leftover {
		l.Destroy = true
		return l
	}))}, nil
}
