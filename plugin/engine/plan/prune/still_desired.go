package prune

import (
	"fmt"

	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// StillDesired keeps objects that the run applied under another key. Two API groups may serve the same
// object, or it may have moved between manifests.
type StillDesired struct {
	// UIDs identifies all live objects that are in the files.
	UIDs map[types.UID]object.Ref
}

// Name is "wanted".
func (StillDesired) Name() string { return "wanted" }

// Keep compares the uid.
func (f StillDesired) Keep(c Candidate) *Kept {
	ref, ok := f.UIDs[c.UID]
	if !ok || c.UID == "" {
		return nil
	}
	return Forget(fmt.Sprintf("is the same object as %s, which the files still contain", ref))
}
