package prune

import (
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Outlives keeps the created Namespaces and the CRDs of crds/ of each manifest, as Helm does. Unlike
// ProtectedKinds, it lets the run succeed.
type Outlives map[string]sets.Set[object.Ref]

// Name is "outlives".
func (Outlives) Name() string { return "outlives" }

// Keep looks at the objects of the entry's manifest.
func (f Outlives) Keep(c Candidate) *Kept {
	if !f[c.Entry.Manifest].Has(c.Ref) {
		return nil
	}
	return &Kept{Reason: "it outlives its release, unless you use --prune-protected"}
}
