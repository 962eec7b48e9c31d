package deletion

import (
	"context"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// sortedMembers has the members of a cascade, sorted by who still needs them.
type sortedMembers struct {
	// desired are in the files or left out of the run, kept have a keep mark, and recorded are those of other manifests.
	desired, kept []object.Ref
	recorded      map[string][]object.Ref
	// dependents and owned are those of plan.Object.
	dependents []plan.Dependent
	owned      []object.Ref
	// contained counts the objects of a Namespace or a definition, and untracked those that users made and no record lists.
	contained, untracked int
}

func (found *sortedMembers) hasOnlyDeleted() bool {
	return found.untracked+len(found.desired)+len(found.kept)+len(found.recorded)+len(found.dependents) == 0
}

// describeCascades adds what goes with each object to the plan.
func describeCascades(ctx context.Context, c *check) {
	staying := indexStaying(c.plan, c.Desired)
	deleted := findCascading(c.plan)
	for _, o := range c.plan.Objects {
		if !isChecked(o) {
			continue
		}
		found := &sortedMembers{desired: staying.listInside(o), recorded: map[string][]object.Ref{}}
		for _, m := range c.cascades[o].members {
			c.count(ctx, o, m, found)
			if staying.all.Has(m.ref) && !Contains(o.Ref, o.Live, m.ref) {
				found.desired = append(found.desired, m.ref)
			}
			if m.isOwned && isLastingClaim(m) && deleted[m.GetUID()] == nil {
				found.dependents = append(found.dependents, newDependent(m))
			}
		}
		c.censuses[o] = found
		o.Loss.Dependents = append(o.Loss.Dependents, found.dependents...)
		_, hasDataDeleter := c.dataDeleters[o]
		o.Loss.MayLoseClaims = c.hasUnlistedClaims(o) || hasDataDeleter
		o.Loss.Owned = found.owned
		o.Loss.Contents = listContents(o, c.cascades[o])
		o.Loss.Contents.IsEmpty = found.hasOnlyDeleted() && !c.cascades[o].isPartial && len(o.Loss.Contents.Objects) == 0
		text := c.describeContents(o, found)
		if text != "" {
			o.AddFinding(plan.Note(plan.TypeDeletion, "%s", text))
		}
	}
}

// listContents returns the data in a Namespace or a definition.
func listContents(o *plan.Object, taken cascade) plan.Contents {
	contents := plan.Contents{IsPartial: taken.isPartial}
	for _, m := range taken.members {
		if !m.isOwned && (kinds.IsDefinition(o.Ref) || isLastingClaim(m)) {
			contents.Objects = append(contents.Objects, m.ref)
		}
	}
	return contents
}

// count adds one member of an object's cascade to its sortedMembers.
func (c *check) count(ctx context.Context, o *plan.Object, m member, found *sortedMembers) {
	if isKept(o, m) {
		found.kept = append(found.kept, m.ref)
	}
	if m.isOwned {
		found.owned = append(found.owned, m.ref)
	} else {
		found.contained++
	}
	isControlled := metav1.GetControllerOf(m) != nil && !m.isOwned
	if c.isRecorded(m.ref) || kinds.IsInjected(m.ref) || (isControlled && !isLastingClaim(m)) {
		return
	}
	manifest, err := c.FindHolder(ctx, m.ref)
	c.reportUnknown(o, "the records of other manifests", err)
	if manifest != "" {
		found.recorded[manifest] = append(found.recorded[manifest], m.ref)
	} else if !isControlled {
		found.untracked++
	}
	if !m.isOwned && m.ref.GroupKind() != kinds.Pod {
		found.dependents = append(found.dependents, newDependent(m))
	}
}

// isKept reports whether a member has a keep mark of its own. Controllers also copy the annotations of an owner.
func isKept(o *plan.Object, m member) bool {
	mayBeCopied := metav1.GetControllerOf(m) != nil && !isLastingClaim(m)
	if m.isOwned {
		mayBeCopied = prune.HasKeepMark(o.Live)
	}
	return !mayBeCopied && prune.HasKeepMark(m.Object)
}

// isRecorded reports whether a record of the run lists an object.
func (c *check) isRecorded(ref object.Ref) bool {
	return slices.ContainsFunc(c.plan.Manifests, func(m plan.Manifest) bool {
		if m.Record == nil {
			return false
		}
		_, listed := m.Record.Find(ref)
		return listed
	})
}

// describeContents returns a note about the objects other than claims that go with an object, or "".
func (c *check) describeContents(o *plan.Object, found *sortedMembers) string {
	taken := c.cascades[o]
	_, isCreated := c.findCreated(o)
	switch {
	case len(c.byproducts[o]) > 0:
		return describeByproducts(c.byproducts[o])
	case isCreated && slices.ContainsFunc(taken.members, isLastingClaim):
		return ""
	case isCreated:
		return describeUntracked(0, !taken.isPartial) // checkCreatedNamespaces has found none of others
	case o.Ref.GroupKind() == kinds.Namespace:
		return describeUntracked(found.untracked, !taken.isPartial)
	case kinds.IsDefinition(o.Ref) && taken.isPartial:
		return "deleting it also deletes all objects of its kind, which can't be listed"
	case kinds.IsDefinition(o.Ref):
		return "deleting it also deletes " + wording.Count(found.contained, "object") + " of its kind"
	}
	owned := slice.Filter(found.owned, func(ref object.Ref) bool {
		return !slices.Contains([]schema.GroupKind{kinds.PersistentVolumeClaim, kinds.VolumeSnapshot, kinds.Namespace}, ref.GroupKind())
	})
	if len(owned) == 0 || kinds.IsApplication(o.Ref) || found.describeProtected(false) != "" {
		return ""
	}
	return "deleting it also deletes " + wording.List(owned, maxNames)
}

func describeUntracked(count int, complete bool) string {
	switch {
	case count == 0 && complete:
		return "it contains no untracked objects"
	case count == 0:
		return "deleting it also deletes all objects in it; found no untracked objects, but not all kinds could be read"
	case complete:
		return "deleting it also deletes " + wording.Count(count, "untracked object")
	}
	return "deleting it also deletes at least " + wording.Count(count, "untracked object")
}

// checkCascades refuses deletions that would also delete objects that must stay.
func checkCascades(_ context.Context, c *check) {
	for o, found := range c.censuses {
		text := found.describeProtected(len(c.plan.Omitted) > 0)
		isAllowed := c.Policy.PruneDependents
		isNeeded := len(found.desired) > 0 && prune.IsProtected(o.Ref)
		switch {
		case text == "":
		case isNeeded && (!isAllowed || o.Op == plan.OpRefuse): // the flags would delete the application, so none is named
			o.SetOp(plan.OpRefuse, text)
		case !isAllowed && o.Op == plan.OpRefuse:
			o.Reason += "\n" + describeRemedy(text, plan.PruneDependents)
		default:
			refuseOrNote(o, text, isAllowed, plan.PruneDependents)
		}
	}
}

// describeProtected names the objects that must stay, or returns "". isPartial is set if the user has
// left objects out.
func (found *sortedMembers) describeProtected(isPartial bool) string {
	var parts []string
	if len(found.desired) > 0 && isPartial {
		parts = append(parts, wording.List(found.desired, maxNames)+", which this run keeps")
	} else if len(found.desired) > 0 {
		parts = append(parts, wording.List(found.desired, maxNames)+", which the files still contain")
	}
	if len(found.kept) > 0 {
		parts = append(parts, wording.List(found.kept, maxNames)+", which an annotation keeps")
	}
	for _, manifest := range slices.Sorted(maps.Keys(found.recorded)) {
		parts = append(parts, wording.List(found.recorded[manifest], maxNames)+" of manifest "+manifest)
	}
	if len(parts) == 0 {
		return ""
	}
	return "deleting it also deletes " + strings.Join(parts, ", and ")
}

// stayingIndex has the objects in the files, in order, and the omitted deletions. They may not exist yet.
type stayingIndex struct {
	all         sets.Set[object.Ref]
	byNamespace map[string][]object.Ref
	byKind      map[schema.GroupKind][]object.Ref
}

func indexStaying(p *plan.Plan, desired []object.Object) stayingIndex {
	index := stayingIndex{sets.New[object.Ref](), map[string][]object.Ref{}, map[schema.GroupKind][]object.Ref{}}
	add := func(ref object.Ref) {
		if !index.all.Has(ref) {
			index.all.Insert(ref)
			index.byNamespace[ref.Namespace] = append(index.byNamespace[ref.Namespace], ref)
			index.byKind[ref.GroupKind()] = append(index.byKind[ref.GroupKind()], ref)
		}
	}
	for _, o := range desired {
		add(o.Ref())
	}
	for _, o := range p.Omitted {
		if o.Live != nil {
			add(o.Ref)
		}
	}
	return index
}

// listInside returns the objects of a Namespace or a definition.
func (index stayingIndex) listInside(o *plan.Object) []object.Ref {
	switch {
	case o.Ref.GroupKind() == kinds.Namespace:
		return slices.Clone(index.byNamespace[o.Ref.Name])
	case kinds.IsDefinition(o.Ref):
		return slices.Clone(index.byKind[kinds.ReadDefinition(o.Live).GroupKind])
	}
	return nil
}

// Contains reports whether home is the Namespace or the definition of an object.
func Contains(home object.Ref, body map[string]any, ref object.Ref) bool {
	switch home.GroupKind() {
	case kinds.Namespace:
		return ref.Namespace == home.Name
	case kinds.CustomResourceDefinition:
		return ref.GroupKind() == kinds.ReadDefinition(body).GroupKind
	}
	return false
}
