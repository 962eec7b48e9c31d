package prune

// OtherEnvironment keeps objects that may belong to another environment of the same record.
type OtherEnvironment struct{}

// Name is "other-environment".
func (OtherEnvironment) Name() string { return "other-environment" }

// Keep reads the doubt of the entry.
func (OtherEnvironment) Keep(c Candidate) *Kept {
	if c.Entry.EnvironmentDoubt == "" {
		return nil
	}
	return &Kept{Reason: c.Entry.EnvironmentDoubt}
}
