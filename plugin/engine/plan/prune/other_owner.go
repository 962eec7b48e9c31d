package prune

import (
	"fmt"
	"maps"
	"slices"
)

// OtherOwner keeps objects whose annotations name another owner.
type OtherOwner struct {
	// Own has the annotation values of our own objects. An object without these annotations isn't
	// kept.
	Own map[string]string
}

// Name is "other-owner".
func (OtherOwner) Name() string { return "other-owner" }

// Keep compares the annotations.
func (f OtherOwner) Keep(c Candidate) *Kept {
	annotations, _ := metadata(c)["annotations"].(map[string]any)
	for _, key := range slices.Sorted(maps.Keys(f.Own)) {
		found, ok := annotations[key]
		if ok && found != f.Own[key] {
			return &Kept{
				Reason: fmt.Sprintf("its annotation %s: %v names another owner: it is dropped from the record",
					key, found),
				Forget: true,
			}
		}
	}
	return nil
}
