package prune

// MadeAgain keeps objects with the recorded name but another UID. Another user or a controller
// recreated them.
type MadeAgain struct{}

// Name is "made-again".
func (MadeAgain) Name() string { return "made-again" }

// Keep compares the recorded uid with the live one.
func (MadeAgain) Keep(c Candidate) *Kept {
	if c.Entry.UID == "" || c.Entry.UID == c.UID {
		return nil
	}
	return &Kept{Reason: "it was deleted and recreated by another user: it is kept and dropped from the record", Forget: true}
}
