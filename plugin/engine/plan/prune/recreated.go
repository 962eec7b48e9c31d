package prune

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Recreated keeps objects with the recorded name but another UID. Another user or a controller
// recreated them. One with the record's label stays in the record. An object that a killed run has created isn't kept.
type Recreated struct {
	// Manager is our field manager.
	Manager string
}

// Name is "made-again".
func (Recreated) Name() string { return "made-again" }

// Keep compares the recorded uid with the live one.
func (f Recreated) Keep(c Candidate) *Kept {
	if c.Entry.UID == "" || c.Entry.UID == c.UID {
		return nil
	}
	label, _, _ := unstructured.NestedString(c.Live, "metadata", "labels", state.PartOfLabel)
	if label != "" && label == c.Entry.Label {
		if c.Entry.IsUIDOutdated && f.hasWritten(c.Live) {
			return nil
		}
		return &Kept{Reason: "it has the record's label but a new uid, as after a restore from a backup: apply files that have it to confirm it, " +
			"or delete it with kubectl, or keep it with state forget --keep-objects"}
	}
	return Forget("was deleted and recreated by another user: it is kept and dropped from the record")
}

// hasWritten reports whether our manager has written an object since its creation. An object from a backup may have
// our entry in its managedFields too, but with the time of the original.
func (f Recreated) hasWritten(body map[string]any) bool {
	live := unstructured.Unstructured{Object: body}
	// The server sets the time of the entry before admission, and that of the creation after it.
	earliest := live.GetCreationTimestamp().Add(-time.Second)
	return slices.ContainsFunc(live.GetManagedFields(), func(e metav1.ManagedFieldsEntry) bool {
		return e.Manager == f.Manager && e.Time != nil && !e.Time.Time.Before(earliest)
	})
}
