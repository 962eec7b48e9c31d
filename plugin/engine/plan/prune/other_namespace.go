package prune

import "github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"

// OtherNamespace keeps the objects that another installation in the same record may need. It maps such a
// manifest to the only namespace in which the run may delete.
type OtherNamespace map[string]string

// Name is "other-namespace".
func (OtherNamespace) Name() string { return "other-namespace" }

// Keep also keeps cluster-scoped objects.
func (f OtherNamespace) Keep(c Candidate) *Kept {
	only := f[c.Entry.Manifest]
	if only == "" || kinds.FindNamespace(c.Ref) == only {
		return nil
	}
	return &Kept{Reason: "the record also has an installation outside -n " + only + ": --change-namespace deletes it"}
}
