package prune

import "fmt"

// Moved keeps objects that moved to another manifest. The manifests may be applied in any order.
type Moved struct{}

// Name is "moved".
func (Moved) Name() string { return "moved" }

// Keep checks whether the object moved. The entry is only dropped by a run that adds it to the
// other record.
func (Moved) Keep(c Candidate) *Kept {
	e := c.Entry
	switch {
	case e.MovedTo == "":
		return nil
	case e.Elsewhere:
		return &Kept{Reason: fmt.Sprintf("it moved to manifest %s, which is not part of this run: it stays with manifest %s until then",
			e.MovedTo, e.Manifest)}
	default:
		return Forget(fmt.Sprintf("moves from manifest %s to manifest %s", e.Manifest, e.MovedTo))
	}
}
