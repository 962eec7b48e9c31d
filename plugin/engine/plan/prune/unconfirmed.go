package prune

// Unconfirmed keeps objects that only their label assigns to the record. A copy of an object has
// the same label.
type Unconfirmed struct{}

// Name is "unconfirmed".
func (Unconfirmed) Name() string { return "unconfirmed" }

// Keep checks whether state rebuild found the object.
func (Unconfirmed) Keep(c Candidate) *Kept {
	if !c.Entry.FoundByLabel {
		return nil
	}
	return &Kept{Reason: "state rebuild found it by its label alone, and no apply has confirmed it: delete it with kubectl, or keep it with state forget --keep-objects"}
}
