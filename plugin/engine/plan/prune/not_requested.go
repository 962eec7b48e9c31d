package prune

// NotRequested keeps objects unless the user requested pruning. They are then listed as left over.
// Surplus versions of a versioned object don't need that request, and neither do the objects that a chart has just dropped.
type NotRequested struct{ Asked bool }

// Name is "not-asked".
func (NotRequested) Name() string { return "not-asked" }

// Keep checks whether the run means to delete the object.
func (f NotRequested) Keep(c Candidate) *Kept {
	isWanted := f.Asked || c.Entry.IsDropped
	if c.Entry.Surplus || (isWanted && c.Entry.WhySpared == "") {
		return nil
	}
	return &Kept{Reason: c.Entry.WhySpared}
}
