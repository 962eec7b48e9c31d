package prune

// Unread keeps objects that the user can't read, because their owner can't be checked.
type Unread struct{}

// Name is "unread".
func (Unread) Name() string { return "unread" }

// Keep checks whether the object could be read.
func (Unread) Keep(c Candidate) *Kept {
	if c.Entry.Unread == nil {
		return nil
	}
	return &Kept{Reason: "it can't be compared: " + c.Entry.Unread.Error(), Unread: c.Entry.Unread}
}
