package planner

import (
	"cmp"
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// A webhook or a policy may rewrite a value while this tool writes it. The dry-run of an update usually
// repeats that, and then nothing differs. It doesn't if the policy only matches creations, or if the
// user may not send a dry-run. So the record lists the rewritten fields.

// keepAdmitted keeps the live values that admission made of values that are unchanged in the files.
// It then compares the object again.
func (p ownProcedure) keepAdmitted(ctx context.Context, s *subject) error {
	c := s.comparison
	var edits []fields.Edit
	for _, f := range findAdmitted(s) {
		edits = append(edits, fields.Edit{Path: f.Unit(), To: c.finder.Lookup(c.live, f.Unit())})
		if f.Desired.OK {
			c.leftBecause = append(c.leftBecause, leftField{f.Path, "admission rewrote the value when it was applied"})
		}
	}
	if len(edits) == 0 {
		return nil
	}
	reserveForReplacement(s.Request.Send)(s)
	edit(edits, edits)(s)
	s.Request.Patch = nil
	c.result = nil
	c.dryRunErr = nil
	c.obstacles = nil
	return runSteps(ctx, s, []step{compareWithLive, p.predict})
}

// findAdmitted returns the rewritten fields that an update would revert. It also notes which fields
// of the record are still as admission left them.
func findAdmitted(s *subject) (out []compare.Finding) {
	c := s.comparison
	// The template of a Job is immutable. So it needs no record, which applications and formats 1 and 2 lack.
	isFrozen := plan.RunsOnce(s.Ref.GroupKind()) &&
		s.recorded &&
		apierrors.IsInvalid(c.dryRunErr) &&
		(s.entry.UID == "" || s.entry.UID == string(s.UID))
	if len(s.entry.Admitted) == 0 && !isFrozen {
		return nil
	}
	if !c.mayDiffer() || (c.basis == plan.BasisUnchanged && object.Equal(c.result, c.live)) {
		s.Past.Admitted = s.entry.Admitted
		return nil
	}
	recorded := map[string]state.Admitted{}
	for _, a := range s.entry.Admitted {
		recorded[a.Path] = a
	}
	ours := c.ownership.Owned()
	byUpdate := compare.NewIndex(compare.Bodies(c.desired, c.desired, c.result, c.schema, c.custom, nil).Findings)
	for _, f := range findRewritten(s, c.desired, c.live) {
		a, isKnown := recorded[f.Path.String()]
		if !isKnown && isFrozen && compare.Holds(ours, f.Unit()) {
			a = newAdmitted(f, true)
			isKnown = true
		}
		if !isKnown || a.Removed == f.Live.OK || len(c.ownership.AllButUs(f)) > 0 || !c.isUnchangedInFiles(f.Unit()) {
			continue
		}
		s.Past.Admitted = append(s.Past.Admitted, a)
		if mustKeepAdmitted(c, f, a, byUpdate.Overlaps(f)) {
			out = append(out, f)
		}
	}
	return out
}

// mustKeepAdmitted decides by the result of the dry-run. isRewritten reports that the result differs
// from the files too.
func mustKeepAdmitted(c *comparison, f compare.Finding, a state.Admitted, isRewritten bool) bool {
	mayBeDefault := isAddedField(f)
	result := c.finder.Lookup(c.result, f.Path)
	switch {
	case c.result == nil:
		return !mayBeDefault || apierrors.IsInvalid(c.dryRunErr)
	case result.OK == f.Live.OK && object.Equal(result.V, f.Live.V):
		return false // sending the live value could rewrite it twice
	case isRewritten:
		return !mayBeDefault
	default:
		return a.OnCreate // otherwise the policy was removed, and the files decide again
	}
}

// findRewritten finds the sent values that the stored object lacks or has in another form, and the
// additions to atomic values.
func findRewritten(s *subject, sent, stored map[string]any) []compare.Finding {
	var finder fields.Finder
	schema := cmp.Or(s.schema, s.schemaAtWrite())
	custom := !kinds.IsBuiltIn(s.Ref.Group)
	local := compare.Bodies(sent, sent, stored, schema, custom, nil)
	out := slices.DeleteFunc(local.Findings, func(f compare.Finding) bool {
		return f.Guessed || fields.AreRelated(f.Path, statusPath())
	})
	if !local.Suspect {
		return out
	}
	for _, f := range compare.Exact(sent, stored, schema, custom).Findings {
		if isAddedField(f) && f.Atomic != nil && finder.Lookup(sent, f.Atomic).OK {
			out = append(out, f)
		}
	}
	return out
}

// isAddedField reports whether only the live object has a field of a mapping.
func isAddedField(f compare.Finding) bool {
	return !f.Desired.OK && f.Path[len(f.Path)-1].FieldName != nil
}

func newAdmitted(f compare.Finding, onCreate bool) state.Admitted {
	return state.Admitted{Path: f.Path.String(), OnCreate: onCreate, Removed: !f.Live.OK}
}

// Admitted returns the fields that admission rewrote in an object, for its record. answer is the
// server's answer to the write.
func (r Result) Admitted(o *plan.Object, answer map[string]any, created bool) []state.Admitted {
	first := r.subjects[subjectKey{o.Manifest, o.Ref}]
	if first == nil {
		return nil
	}
	var out []state.Admitted
	rewritten := findRewritten(first, compare.Normalize(o.Request.Send), compare.Normalize(answer))
	hasSecrets := len(rewritten) > 0 && len(r.Planner.Hasher.Hidden(o.Desired.Body)) > 0
	for _, f := range rewritten {
		// The key of a list item is part of a path, and may be secret.
		a := newAdmitted(f, created)
		if !hasSecrets || o.Scrub(a.Path) == a.Path {
			out = append(out, a)
		}
	}
	for _, earlier := range o.Past.Admitted {
		if !created && !slices.ContainsFunc(out, func(a state.Admitted) bool { return a.Path == earlier.Path }) {
			out = append(out, earlier)
		}
	}
	return out
}
