package prune

// DamagedRecord keeps the objects of a partly unreadable record. The unreadable part may hold a
// reason to keep an object.
type DamagedRecord struct{}

// Name is "damaged-record".
func (DamagedRecord) Name() string { return "damaged-record" }

// Keep checks whether the record is damaged.
func (DamagedRecord) Keep(c Candidate) *Kept {
	if !c.Entry.Damaged {
		return nil
	}
	return &Kept{Reason: "the record has entries that can't be read"}
}
