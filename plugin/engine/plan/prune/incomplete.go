package prune

// Incomplete keeps all objects if the run failed before the deletions. The failed objects may still
// need them.
type Incomplete struct {
	// Reason describes the failure. If it is empty, the filter keeps nothing.
	Reason string
}

// Name is "incomplete-run".
func (Incomplete) Name() string { return "incomplete-run" }

// Keep keeps all or nothing.
func (f Incomplete) Keep(Candidate) *Kept {
	if f.Reason == "" {
		return nil
	}
	return &Kept{Reason: "nothing is deleted before everything else is done: " + f.Reason, Refused: true}
}
