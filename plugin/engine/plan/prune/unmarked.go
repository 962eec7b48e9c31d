package prune

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Unmarked keeps objects without evidence that this tool applied them. An entry written ahead of an
// apply isn't enough. The apply may have failed because the object had another owner.
type Unmarked struct {
	// Manager is our field manager.
	Manager string
}

// Name is "unmarked".
func (Unmarked) Name() string { return "unmarked" }

// Keep looks for the uid of a confirmed apply, the record's label, or this tool's entry
// in managedFields.
func (f Unmarked) Keep(c Candidate) *Kept {
	if c.Entry.Confirmed && c.Entry.UID == c.UID {
		return nil
	}
	live := unstructured.Unstructured{Object: c.Live}
	if isMarked(labels.Merge(live.GetLabels(), live.GetAnnotations()), c.Entry.Marks) {
		return nil
	}
	if c.Entry.Label != "" && live.GetLabels()[state.PartOfLabel] == c.Entry.Label {
		return nil
	}
	for _, e := range live.GetManagedFields() {
		if e.Manager == f.Manager {
			return nil
		}
	}
	return Forget("was never applied successfully by this tool: it is kept and dropped from the record")
}

// isMarked reports whether marks isn't empty and all marks are in metadata.
func isMarked(metadata, marks map[string]string) bool {
	for key, value := range marks {
		if metadata[key] != value {
			return false
		}
	}
	return len(marks) > 0
}
