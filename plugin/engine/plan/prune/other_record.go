package prune

import "fmt"

// Claim returns another manifest outside the run whose record lists the object, or "".
type Claim func(c Candidate) (manifest string, err error)

// OtherRecord keeps objects that a manifest outside the run still tracks. If the lookup fails, both
// the object and its entry are kept.
type OtherRecord struct {
	// ClaimedBy is called for objects that passed all earlier filters. If it is nil, the check is
	// skipped.
	ClaimedBy Claim
}

// Name is "other-record".
func (OtherRecord) Name() string { return "other-record" }

// Keep checks whether another record lists the object.
func (f OtherRecord) Keep(c Candidate) *Kept {
	if f.ClaimedBy == nil {
		return nil
	}
	manifest, err := f.ClaimedBy(c)
	switch {
	case err != nil:
		return &Kept{Reason: "the check for other records that list it failed: " + err.Error(), ReadErr: err}
	case manifest != "":
		return Forget(fmt.Sprintf("is in the record of manifest %s too: it is kept and dropped from the record of %s",
			manifest, c.Entry.Manifest))
	default:
		return nil
	}
}
