package facts

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// These values of DriftedObject.Status don't count as drift.
const (
	// DriftUnknown means that the object couldn't be compared.
	DriftUnknown = "unknown"
	// DriftAnnounced means that a run planned to create the object, but the object
	// doesn't exist and no apply of it is known.
	DriftAnnounced = "announced"
)

// ManifestDrift is the difference between a record and the live objects.
type ManifestDrift struct {
	Manifest string `json:"manifest"`
	// Environment is only set if the manifest has several.
	Environment string `json:"environment,omitempty"`
	Orphan      bool   `json:"orphan,omitempty"`
	// Failed is set if some objects couldn't be compared. Objects that aren't listed
	// may have drifted too.
	Failed bool `json:"failed,omitempty"`
	// Objects are the objects that have drifted, and objects that couldn't be compared.
	Objects []DriftedObject `json:"objects"`
	// Notes name the facts that couldn't be checked.
	Notes []string `json:"notes,omitempty"`
	// Added has the fields that people added.
	Added []report.AddedField `json:"-"`
	// HashOnly is the number of applied objects for which the record only has a hash.
	HashOnly int `json:"-"`
}

// DriftedObject is one recorded object that differs from its record.
type DriftedObject struct {
	Resource
	// Status is live-drifted, live-missing, announced or unknown. Reason explains the
	// last two.
	Status string `json:"status"`
	Reason string `json:"reason,omitempty"`
	// LiveHash is empty if the object is missing or its hash can't be compared.
	// StoredHash is empty if no apply of the object is known.
	LiveHash   string `json:"liveHash,omitempty"`
	StoredHash string `json:"storedHash"`
	// Differences are the drifted fields with their authors. Secret values are masked.
	Differences []plan.Difference `json:"differences,omitempty"`
	// Planned is the object in a plan that restores it. It is empty if the record only has a hash.
	Planned report.Object `json:"-"`
	// Added has the added fields that this plan keeps.
	Added []report.AddedField `json:"-"`
	Key   state.Key           `json:"-"`
}

// Drifts reports whether the object certainly differs from its last applied state.
func (o DriftedObject) Drifts() bool { return o.Status != DriftUnknown && o.Status != DriftAnnounced }
