package planner

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/takeover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// movesNote is replaced by a warning with both names if the former manifest is part of the run.
const movesNote = "it moves from another manifest of the file"

// planTakeover finds out whether the run takes over the object from another tool or record.
func planTakeover(ctx context.Context, t *target) (err error) {
	c := t.comparison
	if !t.recorded {
		t.claim, err = findClaim(ctx, t)
		if err != nil {
			return err
		}
		switch {
		case t.claim.Manifest != "" || !t.tracked:
		case t.hasLabelOfSibling():
			t.note(movesNote)
		default:
			t.Untracked = true
			t.FormerManagers = findAdoptedManagers(c.ownership)
		}
	}
	if !t.Mapping.SupportsOnlyPut() {
		c.takesOver = newUpdate(t).TakesOver()
		c.adopts = t.tracked && (c.takesOver || needsRecordLabel(t))
	}
	return nil
}

// newUpdate describes the change of an existing object for package takeover.
func newUpdate(t *target) takeover.Update {
	c := t.comparison
	u := takeover.Update{Schema: c.schema, Ownership: c.ownership, Live: t.Live, Desired: c.desired, Send: t.Send}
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
func needsRecordLabel(t *target) bool {
	own := t.comparison.ownership
	label := applySetLabel(t.Live)
	isClaimed := t.claim.Manifest != ""
	ofApplication := slices.ContainsFunc(own.Entries, func(e compare.Owner) bool { return e.Author.Manager == PackagePolicy().FieldManager })
	switch {
	case t.label == "" || t.entry.ContentHash != "" || t.isOtherEnvironment(t.claim): // the user may lack the right to write a shared object
		return false
	case label == t.label: // the record listed the object earlier and left it to another record
		return isClaimed || (t.recordExists && !t.recorded)
	case label == "" && !isClaimed && !ofApplication && !t.recorded:
		return false
	}
	return !compare.Holds(own.Theirs(), fieldpath.MakePathOrDie("metadata", "labels", state.PartOfLabel))
}

// moveUnservedOwners makes the plan write an object with a patch if its managedFields name versions
// that the cluster no longer serves. The patch moves them to the served version.
func moveUnservedOwners(ctx context.Context, t *target) error {
	unserved := findUnservedOwners(ctx, t)
	if len(unserved) == 0 {
		return nil
	}
	c := t.comparison
	to := t.Mapping.GVK.GroupVersion().String()
	live, err := takeover.WithServedOwners(t.Live, unserved, to)
	if err == nil {
		c.ownership.Entries, err = compare.Owners(live)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", t.Ref, err)
	}
	c.takesOver = true
	t.note(fmt.Sprintf("its managedFields name %s, which is no longer served; they are moved to %s", strings.Join(unserved, ", "), to))
	return nil
}

// findUnservedOwners lists the versions in managedFields that the cluster no longer serves. The server
// refuses every server-side apply of a custom resource with such an entry. It accepts that of
// built-in kinds.
func findUnservedOwners(ctx context.Context, t *target) []string {
	if kinds.IsBuiltIn(t.Ref.Group) {
		return nil
	}
	var out []string
	asked := map[string]bool{t.Mapping.GVK.GroupVersion().String(): true}
	for _, e := range (&unstructured.Unstructured{Object: t.Live}).GetManagedFields() {
		if asked[e.APIVersion] {
			continue
		}
		asked[e.APIVersion] = true
		gv, err := schema.ParseGroupVersion(e.APIVersion)
		if err != nil {
			continue
		}
		_, err = t.planner.Cluster.Mapping(ctx, schema.GroupKind{Group: gv.Group, Kind: t.Ref.Kind}, gv.Version)
		if plan.IsUnserved(err) {
			out = append(out, e.APIVersion)
		}
	}
	return out
}
