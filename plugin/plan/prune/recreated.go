package prune

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Recreated keeps objects with the recorded name but another UID. Another user or a controller
// recreated them. One with the record's label stays in the record.
type Recreated struct{}

// Name is "made-again".
func (Recreated) Name() string { return "made-again" }

// Keep compares the recorded uid with the live one.
func (Recreated) Keep(c Candidate) *Kept {
	if c.Entry.UID == "" || c.Entry.UID == c.UID {
		return nil
	}
	label, _, _ := unstructured.NestedString(c.Live, "metadata", "labels", state.PartOfLabel)
	if label != "" && label == c.Entry.Label {
		return &Kept{Reason: "it has the record's label but a new uid, as after a restore from a backup: apply files that have it to confirm it, " +
			"or delete it with kubectl, or keep it with state forget --keep-objects"}
	}
	return Forget("was deleted and recreated by another user: it is kept and dropped from the record")
}
