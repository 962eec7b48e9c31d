package planner

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/takeover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// comparison is the input for the decision about one existing object.
type comparison struct {
	policy    Policy
	procedure procedure
	schema    *openapi.Schema
	custom    bool
	ownership compare.Ownership
	// lastRun is that of the record.
	lastRun state.Run

	// desired, applied and live are the compared bodies. basis is the source of applied.
	desired, applied, live map[string]any
	basis                  plan.Basis
	// files and last are desired and applied before rules changed them.
	files, last map[string]any
	// status is the desired status if the kind has a status subresource.
	status map[string]any
	// userMarks are the marks of other tools that the user's files set.
	userMarks []takeover.Mark
	// left has the paths that are left to the cluster.
	left []fieldpath.Path
	// leftBecause has the fields whose difference is ignored for a reason other than a rule.
	leftBecause []leftField
	// accepted has the paths at which another manager only respelled the applied value or added items.
	accepted fields.Tree[bool]
	// autoscalerDeparted is set if the autoscaler that owns spec.replicas no longer exists.
	autoscalerDeparted bool
	// derivesTypes is set if the types of a NetworkPolicy follow its rules.
	derivesTypes bool
	// guardsSecretValues is set if the values that others have written into a Secret are reported.
	guardsSecretValues bool
	// sendsRepeats is set if the body to send repeats items, which only a patch can write.
	sendsRepeats bool
	// sendAsNew is the body for a replacement, if the body to send has values that admission made or the server derives,
	// or lacks edits that stay.
	sendAsNew map[string]any
	// byRules has the paths that rebase rules matched, with their rules.
	byRules rules.Rebased
	// excluded paths are only compared between the files and the last apply. ignored has the fields
	// below them that keep their live value.
	excluded, ignored []fieldpath.Path

	// local is the result of the comparison without the server.
	local compare.Result
	// takesOver is set if writing the object takes over fields of another tool. adopts is set if
	// the plan writes the object even if no value differs.
	takesOver, adopts bool

	// result is the normalised result of a forced dry-run, or nil. dryRunErr is the server's
	// refusal, until an adjustment has handled it.
	result    map[string]any
	dryRunErr error
	// isBlockedByAdded is set if the server would accept the update with --remove-added.
	isBlockedByAdded bool
	// conflicts are the paths for which the server refuses Helm's apply.
	conflicts []string
	// obstacles are removed together with the change.
	obstacles []obstacle

	// finder, exempt and unchangedInFiles keep the time linear in the length of a list.
	finder           fields.Finder
	exempt           *exemptPaths
	unchangedInFiles map[string]bool
}

// compareWithLive finds the fields in which the desired, last-applied and live object differ.
func compareWithLive(_ context.Context, s *subject) error {
	c := s.comparison
	// Without a last-applied object, a desired status is compared with the live one.
	if c.applied != nil || c.desired["status"] == nil {
		c.excluded = append(rules.ExcludedPaths(c.policy.Rules, c.schema, c.desired, c.applied, c.live), statusPath())
	}
	c.local = compare.Bodies(c.desired, c.applied, c.live, c.schema, c.custom, c.excluded)
	if c.basis == plan.BasisFields {
		c.local.Findings = append(c.local.Findings, findOwnedFields(c.desired, c.live, c.ownership)...)
	} else {
		c.local.Findings = append(c.local.Findings, findAppliedByOthers(c.desired, c.live, c.ownership, c.local.Findings)...)
		c.local.Findings = append(c.local.Findings, findUnrecorded(s)...)
	}
	return nil
}

// mayDiffer reports whether the object needs a dry-run.
func (c *comparison) mayDiffer() bool {
	return len(c.local.Findings) > 0 || c.local.Suspect || c.adopts
}

// findOwnedFields lists the fields that this tool or an adopted manager owns and that aren't in the
// files. It is used if the last-applied object is unknown. An element of a keyed list is one
// finding.
func findOwnedFields(desired, live map[string]any, own compare.Ownership) []compare.Finding {
	var out []compare.Finding
	var finder fields.Finder
	ours := own.Owned()
	all := own.OwnedOrAdopted()
	found := compare.NewIndex(nil)
	for p := range all.Leaves().All() {
		if len(p) == 0 || finder.Lookup(desired, p).OK {
			continue
		}
		p = findMissingElement(&finder, desired, all, p).Copy()
		l := finder.Lookup(live, p)
		if l.OK && !found.Covers(p) {
			out = append(out, compare.Finding{Path: p, Live: l, Guessed: !compare.Holds(ours, p)})
			found.Add(out[len(out)-1])
		}
	}
	return out
}

// findUnrecorded lists the fields that only this tool owns, although neither the files nor the record have
// them. A killed run has written them, and the next write removes them. The dry-run confirms that.
func findUnrecorded(s *subject) (out []compare.Finding) {
	c := s.comparison
	if !s.recorded || !s.record.BodiesKnown || c.ownership.Puts {
		return nil
	}
	if IsUntouched(s.entry, &unstructured.Unstructured{Object: s.Live}, c.policy.Rules) {
		return nil
	}
	ours := c.ownership
	ours.Adopted = func(compare.Author) bool { return false }
	found := findOwnedFields(c.desired, c.live, ours)
	if len(found) == 0 {
		return nil
	}
	known := compare.NewIndex(c.local.Findings)
	for _, f := range found {
		if !known.Overlaps(f) && len(c.ownership.AllButUs(f)) == 0 && !c.finder.Lookup(c.applied, f.Path).OK {
			f.Guessed = true
			out = append(out, f)
		}
	}
	return out
}

// findAppliedByOthers lists the fields that adopted server-side applies still own and that aren't in
// the files. The last-applied object lacks them if an earlier run didn't adopt their manager. known
// has the findings from the last-applied object.
func findAppliedByOthers(
	desired, live map[string]any, own compare.Ownership, known []compare.Finding,
) []compare.Finding {
	var applied []compare.Owner
	for _, e := range own.Entries {
		isApply := e.Author.Operation == string(metav1.ManagedFieldsOperationApply)
		if !own.IsOurs(e.Author) && own.Adopted(e.Author) && isApply {
			applied = append(applied, e)
		}
	}
	if len(applied) == 0 {
		return nil
	}
	own.Entries = applied
	index := compare.NewIndex(known)
	var out []compare.Finding
	for _, f := range findOwnedFields(desired, live, own) {
		if !index.Overlaps(f) {
			f.Guessed = false
			out = append(out, f)
		}
	}
	return out
}

// findMissingElement returns the outermost owned list element along p that is missing from the files.
// Without such an element it returns p.
func findMissingElement(
	finder *fields.Finder, desired map[string]any, owned *fieldpath.Set, p fieldpath.Path,
) fieldpath.Path {
	for i := range p {
		at := p[:i+1]
		if compare.IsItem(at) && owned.Has(at) && !finder.Lookup(desired, at).OK {
			return at
		}
	}
	return p
}
