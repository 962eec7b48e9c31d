package prune

// Unread keeps objects that the user can't read, because their owner can't be checked.
type Unread struct{}

// Name is "unread".
func (Unread) Name() string { return "unread" }

// Keep checks whether the object could be read.
func (Unread) Keep(c Candidate) *Kept {
	if c.Entry.ReadErr == nil {
		return nil
	}
	return &Kept{Reason: "it can't be compared: " + c.Entry.ReadErr.Error(), ReadErr: c.Entry.ReadErr}
}
