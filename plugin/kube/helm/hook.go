package helm

import (
	"cmp"
	"slices"

	"helm.sh/helm/v4/pkg/release/v1/util"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// Event is a point in the life cycle of a release at which hooks run.
type Event string

// These are Helm's events. Templates may also write "test-success" for TestEvent.
const (
	PreInstall   Event = "pre-install"
	PostInstall  Event = "post-install"
	PreUpgrade   Event = "pre-upgrade"
	PostUpgrade  Event = "post-upgrade"
	PreDelete    Event = "pre-delete"
	PostDelete   Event = "post-delete"
	PreRollback  Event = "pre-rollback"
	PostRollback Event = "post-rollback"
	TestEvent    Event = "test"
)

// DeletePolicy decides when the object of a hook is deleted.
type DeletePolicy string

// These are Helm's policies.
const (
	BeforeCreation DeletePolicy = "before-hook-creation"
	OnSuccess      DeletePolicy = "hook-succeeded"
	OnFailure      DeletePolicy = "hook-failed"
)

// Hook is an object that only exists for an event. It isn't one of the objects that a
// release keeps in the cluster.
type Hook struct {
	Object object.Object
	Events []Event // at least one, in the order of the annotation
	Weight int     // hooks with a lower weight run first
	// DeletePolicies are the policies from the annotation. The default is
	// BeforeCreation.
	DeletePolicies []DeletePolicy
}

// On reports whether the hook runs at event e.
func (h Hook) On(e Event) bool { return slices.Contains(h.Events, e) }

// IsForInstallation reports whether an installation runs the hook.
func (h Hook) IsForInstallation() bool { return h.On(PreInstall) || h.On(PostInstall) }

// IsForUpgrade reports whether an upgrade runs the hook.
func (h Hook) IsForUpgrade() bool { return h.On(PreUpgrade) || h.On(PostUpgrade) }

// Deletes reports whether policy p deletes the hook's object. A CustomResourceDefinition is
// never deleted, since all objects of its kind would be deleted with it.
func (h Hook) Deletes(p DeletePolicy) bool {
	return slices.Contains(h.DeletePolicies, p) && !kinds.IsDefinition(h.Object.Ref())
}

// GrantsAccess reports whether a hook is a ServiceAccount, a role or a binding. Such hooks only serve other hooks.
func (h Hook) GrantsAccess() bool {
	ref := h.Object.Ref()
	return ref.GroupKind() == kinds.ServiceAccount || ref.Group == kinds.Role.Group
}

// HooksAt returns the hooks of an event in the order in which Helm runs them: by
// weight, then by name, then by Helm's order of kinds.
func HooksAt(all []Hook, e Event) []Hook {
	var hooks []Hook
	for _, h := range all {
		if h.On(e) {
			hooks = append(hooks, h)
		}
	}
	slices.SortStableFunc(hooks, func(a, b Hook) int {
		return cmp.Or(
			cmp.Compare(a.Weight, b.Weight),
			cmp.Compare(a.Object.Name(), b.Object.Name()),
			CompareKinds(a.Object, b.Object),
		)
	})
	return hooks
}

// CompareKinds sorts by Helm's installation order. Unknown kinds come last, sorted by
// name.
func CompareKinds(a, b object.Object) int {
	kindA := a.GVK().Kind
	kindB := b.GVK().Kind
	placeA := installPlace(kindA)
	placeB := installPlace(kindB)
	if placeA != placeB {
		return cmp.Compare(placeA, placeB)
	}
	return cmp.Compare(kindA, kindB)
}

func installPlace(kind string) int {
	i := slices.Index(util.InstallOrder, kind)
	if i >= 0 {
		return i
	}
	return len(util.InstallOrder)
}

// parseEvent parses one word of the hook annotation.
func parseEvent(word string) (Event, bool) {
	e := Event(word)
	switch e {
	case PreInstall, PostInstall, PreUpgrade, PostUpgrade, PreDelete, PostDelete,
		PreRollback, PostRollback, TestEvent:
		return e, true
	case "test-success": // Helm 2
		return TestEvent, true
	default:
		return "", false
	}
}
