package planner

import (
	"errors"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// listManifests adds the manifests that are part of the run to the plan.
func listManifests(d *draft) {
	for _, in := range d.inputs {
		if !in.Unselected {
			d.plan.Manifests = append(d.plan.Manifests, plan.Manifest{Name: in.Manifest, Record: in.Record, DefaultNamespace: in.DefaultNamespace, OnlyNamespace: in.OnlyNamespace})
		}
	}
}

// manifest returns a manifest that is part of the run.
func (d *draft) manifest(name string) *plan.Manifest {
	return &d.plan.Manifests[slices.IndexFunc(d.plan.Manifests, func(m plan.Manifest) bool { return m.Name == name })]
}

// dropForeignEntries stops tracking objects that now have the annotation kapp.k14s.io/exists. It
// doesn't change the objects.
func dropForeignEntries(d *draft) {
	for _, t := range d.targets {
		if t.recorded && t.Strategy.Exists && t.Err == nil {
			m := d.manifest(t.Manifest)
			m.Gone = append(m.Gone, t.entry.Key)
			kept := prune.Forget(fmt.Sprintf("has another owner according to its annotation %s: it is dropped from the record", rules.KappExists))
			m.NoteKept(t.Ref, kept.Reason)
			d.plan.Warnings = append(d.plan.Warnings, kept.Describe(t.Ref))
		}
	}
}

// planRepairs finds the records that must be written although their objects are unchanged. It skips
// a manifest if the selection omits all of it.
func planRepairs(d *draft) {
	targets := map[string][]*target{}
	for _, t := range d.targets {
		targets[t.Manifest] = append(targets[t.Manifest], t)
	}
	for _, in := range d.inputs {
		if in.Unselected || in.Record == nil {
			continue
		}
		m := d.manifest(in.Manifest)
		if !d.plan.Partial(m.Name) || len(m.Gone) > 0 || slices.ContainsFunc(d.plan.Objects, func(o *plan.Object) bool { return o.Manifest == m.Name }) {
			m.Repair = findRepair(in, targets[m.Name], m)
		}
	}
}

// findRepair returns the reason to write the record of a manifest, or "". It marks the unchanged
// objects whose entries are out of date.
func findRepair(in Input, targets []*target, m *plan.Manifest) string {
	gone := m.Gone
	stale := 0
	unmasked := 0
	for _, t := range targets {
		switch {
		case t.Op != plan.OpNone || t.Strategy.LeftAlone():
		case hasStaleEntry(t):
			stale++
			t.IsNewToRecord = !t.recorded && t.UID != ""
			// The last run was killed, so the object may never have become ready.
			t.Awaited = t.Awaited || in.Record.LastRun.Result == state.ResultRunning
		case hasUnmaskedEntry(t):
			unmasked++
		}
	}
	switch {
	case in.Record.BodiesLost:
		return "the record's copy of the last apply is lost"
	case slices.ContainsFunc(targets, hasLostHashKey):
		return "the key for the record's Secret hashes is lost"
	case stale > 0 && !in.Record.Exists:
		return fmt.Sprintf("apply will add %s to the record, which counts as a difference", wording.Count(stale, "object"))
	case stale > 0:
		return fmt.Sprintf("the record is out of date for %s", wording.Count(stale, "object"))
	case unmasked > 0:
		return fmt.Sprintf("the record has unmasked values of %s that mask rules now hide", wording.Count(unmasked, "object"))
	case len(gone) > 0 && len(gone) == m.Moved:
		return plan.RepairForMoves
	case len(gone) == 1:
		return fmt.Sprintf("apply drops %s from the record, because it is missing or no longer tracked", gone[0].Ref())
	case len(gone) > 1:
		return fmt.Sprintf("apply drops %s and %d more from the record, because they are missing or no longer tracked", gone[0].Ref(), len(gone)-1)
	case in.Project != "" && in.Record.Exists && in.Record.Project != in.Project:
		return "the record is not yet assigned to project " + in.Project
	default:
		return ""
	}
}

// hasLostHashKey reports whether the recorded hash of a Secret can't be verified because its key is
// missing. A key that the user can't read doesn't count as missing.
func hasLostHashKey(t *target) bool {
	hasher := t.planner.Hasher
	if hasher.Key == nil || len(hasher.Key) > 0 || !t.recorded {
		return false
	}
	_, err := hasher.Matches(t.Desired.Body, t.entry.ContentHash)
	return errors.Is(err, mask.ErrNoHashKey)
}

// hasUnmaskedEntry reports whether an entry was written with other mask rules. It may hold values in
// clear text that the current rules hide. The result is false if the entry's details can't be read.
func hasUnmaskedEntry(t *target) bool {
	return t.entry.UID != "" && !slices.EqualFunc(t.entry.Hidden, t.planner.Hasher.Hidden(t.Desired.Body), slices.Equal)
}

// hasStaleEntry reports whether an entry is missing or doesn't match the files.
func hasStaleEntry(t *target) bool {
	if !t.recorded || t.entry.ContentHash == "" || !t.Key.Names(t.entry.Key) {
		return true
	}
	if t.entry.UID != "" && t.UID != "" && t.entry.UID != string(t.UID) && slices.Contains(t.record.ListApplySetIDs(), applySetLabel(t.Live)) {
		return true // it was restored from a backup
	}
	if t.entry.ContentHash == t.ContentHash {
		return false
	}
	same, err := t.entry.Has(t.Desired, t.planner.Hasher)
	return err == nil && !same
}

// warnAboutMistypedManifests warns about manifests without a record whose refused objects belong to
// another manifest.
func warnAboutMistypedManifests(d *draft) {
	for _, t := range d.targets {
		if t.recordExists || t.claim.Manifest == "" || t.isOtherEnvironment(t.claim) || t.Op != plan.OpRefuse {
			continue
		}
		text := fmt.Sprintf("manifest %s has no record. Objects in its files belong to manifest %s. Did you mean %[2]s?", t.Manifest, t.claim.Manifest)
		if !slices.Contains(d.plan.Warnings, text) {
			d.plan.Warnings = append(d.plan.Warnings, text)
		}
	}
}
