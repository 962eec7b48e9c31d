package prune

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// SystemNamespaces keeps the namespaces that the cluster and the records need. No flag allows their
// deletion.
type SystemNamespaces struct{}

// Name is "system-namespace".
func (SystemNamespaces) Name() string { return "system-namespace" }

// Keep compares the name. The records are in "tazuna".
func (SystemNamespaces) Keep(c Candidate) *Kept {
	names := []string{"default", "kube-system", "kube-public", "kube-node-lease", "tazuna"}
	if c.Ref.GroupKind() != kinds.Namespace || !slices.Contains(names, c.Ref.Name) {
		return nil
	}
	return &Kept{Reason: "the cluster needs this namespace: it is dropped from the record", Forget: true}
}
