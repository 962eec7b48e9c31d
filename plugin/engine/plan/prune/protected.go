package prune

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// ProtectedKinds keeps kinds whose deletion also deletes other objects or data, such as Namespaces,
// CustomResourceDefinitions and volumes.
type ProtectedKinds struct{ Kinds []schema.GroupKind }

// DefaultProtectedKinds returns the kinds that need --prune-protected.
func DefaultProtectedKinds() []schema.GroupKind {
	return []schema.GroupKind{
		kinds.Namespace,
		kinds.PersistentVolume,
		kinds.PersistentVolumeClaim,
		kinds.CustomResourceDefinition,
	}
}

// IsProtected reports whether an object has one of the DefaultProtectedKinds.
func IsProtected(ref object.Ref) bool {
	return slices.Contains(DefaultProtectedKinds(), ref.GroupKind())
}

// Name is "protected-kind".
func (ProtectedKinds) Name() string { return "protected-kind" }

// Keep compares the kind.
func (f ProtectedKinds) Keep(c Candidate) *Kept {
	if !slices.Contains(f.Kinds, c.Ref.GroupKind()) {
		return nil
	}
	return &Kept{Reason: describeLoss(c.Ref.Kind) + "; allow it with --prune-protected", Refused: true}
}

// describeLoss describes the consequence of deleting an object of the kind.
func describeLoss(kind string) string {
	switch kind {
	case "Namespace":
		return "deleting a Namespace deletes all objects in it, including untracked ones"
	case "CustomResourceDefinition":
		return "deleting a CustomResourceDefinition deletes every object of its kind in the cluster"
	case "PersistentVolume", "PersistentVolumeClaim":
		return "deleting a " + kind + " may delete its data"
	default:
		return "objects of kind " + kind + " are protected"
	}
}
