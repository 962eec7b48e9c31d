package release

import (
	"time"

	"helm.sh/helm/v4/pkg/release/common"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Revision is one revision of a release.
type Revision struct {
	// Namespace is that of the release. Name has the form NAMESPACE.INSTANCE.
	Namespace, Name string
	// Number starts at 1.
	Number int
	Status common.Status
	// Description is a sentence about the result.
	Description string
	// Package and Version are the installed ones.
	Package, Version string
	// Checksum identifies the rendered objects. Maintenance reports whether they were
	// rendered for maintenance.
	Checksum    string
	Maintenance bool
	// First is the start of the first revision, Last that of this one.
	First, Last time.Time
	// Objects and Hooks are the rendered ones. Objects has only those that the revision's
	// action deploys.
	Objects []object.Object
	Hooks   []helm.Hook

	// Unread describes the parts of the manifest that can't be read, or is "". Objects in
	// these parts don't count as part of the release.
	Unread string

	rendering  rendering
	hookValues []byte // only set while the revision is written
	isDev      bool   // only set while the revision is written
	// trust says whether the signature was verified.
	trust trust
	// loaded reports whether the payload was read. Before that, only the data from labels
	// is set.
	loaded bool
	// stored is the Secret on the server. Updates keep its unknown fields. It is nil for a
	// missing revision.
	stored *unstructured.Unstructured
}

// statusMissing is the status of a revision that was started, but whose Secret is missing
// or invalid.
const statusMissing common.Status = "missing"

// Deployed reports whether this is the current, completely installed revision.
func (r *Revision) Deployed() bool { return r != nil && r.Status == common.StatusDeployed }

// latest returns the newest revision, or nil.
func latest(history []*Revision) *Revision {
	if len(history) == 0 {
		return nil
	}
	return history[len(history)-1]
}

// possiblyLive returns the revisions whose objects may be in the cluster: the last deployed one
// and all later ones. If none is deployed, it returns all.
func possiblyLive(history []*Revision) []*Revision {
	for i := len(history) - 1; i >= 0; i-- {
		if history[i].Deployed() {
			return history[i:]
		}
	}
	return history
}
