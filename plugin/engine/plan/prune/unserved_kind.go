package prune

import (
	"errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
)

// UnservedKind keeps entries whose kind couldn't be looked up, because their objects may still
// exist. If the cluster no longer has the kind, its objects were deleted with the definition.
// Pruning then drops the entry from the record.
type UnservedKind struct{ Asked bool }

// Name is "unserved-kind".
func (UnservedKind) Name() string { return "unserved-kind" }

// Keep checks whether the kind was found.
func (f UnservedKind) Keep(c Candidate) *Kept {
	var none *cluster.ErrNoKind
	switch {
	case c.Entry.UnservedErr == nil:
		return nil
	case f.Asked && errors.As(c.Entry.UnservedErr, &none) && len(none.Served) == 0:
		return &Kept{
			Reason: "its kind is no longer served, so there is nothing to delete: it is dropped from the record",
			Forget: true,
		}
	default:
		return &Kept{
			Reason:  "its kind can't be looked up: " + c.Entry.UnservedErr.Error(),
			ReadErr: c.Entry.UnservedErr,
		}
	}
}
