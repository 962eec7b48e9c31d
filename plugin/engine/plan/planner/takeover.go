package planner

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/takeover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// planTakeover finds out whether the run takes over the object from another tool or record.
func planTakeover(ctx context.Context, s *subject) (err error) {
	c := s.comparison
	if !s.recorded {
		s.claim, err = findClaim(ctx, s)
		if err != nil {
			return err
		}
		switch {
		case s.claim.Manifest != "" || !s.tracked:
		case s.hasLabelOfSibling():
			note := plan.Note(plan.TypeOwnership, "it moves from another manifest of the file")
			note.IsMove = true
			s.AddFinding(note)
		default:
			s.Ownership.Untracked = true
			s.Ownership.FormerManagers = findAdoptedManagers(c.ownership)
		}
	}
	if !s.Mapping.SupportsOnlyPut() {
		c.takesOver = newUpdate(s).TakesOver()
		c.adopts = s.tracked && (c.takesOver || needsRecordLabel(s))
	}
	return nil
}

// newUpdate describes the change of an existing object for package takeover.
func newUpdate(s *subject) takeover.Update {
	c := s.comparison
	u := takeover.Update{Schema: c.schema, Ownership: c.ownership, Live: s.Live, Desired: c.desired, Send: s.Request.Send}
	for _, f := range c.local.Findings {
		if !f.Desired.OK && !f.Excluded && judge(f, c.ownership) == plan.VerdictRemove {
			u.Removed = append(u.Removed, f.Path)
		}
	}
	return u
}

// findAdoptedManagers returns the managers whose fields the run takes over.
func findAdoptedManagers(own compare.Ownership) []string {
	var managers []string
	for _, e := range own.Entries {
		if !own.IsOurs(e.Author) && own.Adopted(e.Author) {
			managers = append(managers, e.Author.Manager)
		}
	}
	return managers
}

// needsRecordLabel reports whether the record starts to track a live object that another record or
// an application may track too. The record's label is then written even if nothing else differs. A
// run that is about to delete the object notices the new resourceVersion. A label that another tool
// owns isn't changed. For other newly tracked objects, see plan.Object.IsNewToRecord.
func needsRecordLabel(s *subject) bool {
	own := s.comparison.ownership
	label := applySetLabel(s.Live)
	isClaimed := s.claim.Manifest != ""
	ofApplication := slices.ContainsFunc(own.Entries, func(e compare.Owner) bool {
		return e.Author.Manager == PackagesFieldManager
	})
	switch {
	case s.label == "" || s.entry.ContentHash != "" || s.isOtherEnvironment(s.claim): // the user may lack the right to write a shared object
		return false
	case label == s.label: // the record listed the object earlier and left it to another record
		return isClaimed || (s.recordExists && !s.recorded)
	case label == "" && !isClaimed && !ofApplication && !s.recorded:
		return false
	}
	return !compare.Holds(own.Theirs(), fieldpath.MakePathOrDie("metadata", "labels", state.PartOfLabel))
}

// moveUnservedOwners makes the plan write an object with a patch if its managedFields name versions
// that the cluster no longer serves. The patch moves them to the served version.
func moveUnservedOwners(ctx context.Context, s *subject) error {
	unserved := findUnservedOwners(ctx, s)
	if len(unserved) == 0 {
		return nil
	}
	c := s.comparison
	to := s.Mapping.GVK.GroupVersion().String()
	live, err := takeover.WithServedOwners(s.Live, unserved, to)
	if err == nil {
		c.ownership.Entries, err = compare.Owners(live)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", s.Ref, err)
	}
	c.takesOver = true
	s.AddFinding(plan.Detail(plan.TypeOwnership,
		"its managedFields name %s, which is no longer served; they are moved to %s",
		strings.Join(unserved, ", "), to))
	return nil
}

// findUnservedOwners lists the versions in managedFields that the cluster no longer serves. The server
// refuses every server-side apply of a custom resource with such an entry. It accepts that of
// built-in kinds.
func findUnservedOwners(ctx context.Context, s *subject) []string {
	if kinds.IsBuiltIn(s.Ref.Group) {
		return nil
	}
	var out []string
	asked := map[string]bool{s.Mapping.GVK.GroupVersion().String(): true}
	for _, e := range (&unstructured.Unstructured{Object: s.Live}).GetManagedFields() {
		if asked[e.APIVersion] {
			continue
		}
		asked[e.APIVersion] = true
		gv, err := schema.ParseGroupVersion(e.APIVersion)
		if err != nil {
			continue
		}
		_, err = s.planner.Cluster.Mapping(ctx, schema.GroupKind{Group: gv.Group, Kind: s.Ref.Kind}, gv.Version)
		if plan.IsUnserved(err) {
			out = append(out, e.APIVersion)
		}
	}
	return out
}
