package prune

// Recreated keeps objects with the recorded name but another UID. Another user or a controller
// recreated them.
type Recreated struct{}

// Name is "made-again".
func (Recreated) Name() string { return "made-again" }

// Keep compares the recorded uid with the live one.
func (Recreated) Keep(c Candidate) *Kept {
	if c.Entry.UID == "" || c.Entry.UID == c.UID {
		return nil
	}
	return &Kept{Reason: "it was deleted and recreated by another user: it is kept and dropped from the record", Forget: true}
}
