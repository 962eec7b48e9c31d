package record

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// These are the kinds of the results of state commands. Their API version is
// plan.APIVersion.
const (
	StateListKind  = "StateList"
	StateDiffKind  = "StateDiff"
	StateDriftKind = "StateDrift"
)

// StateEntry is one recorded object of a manifest.
type StateEntry struct {
	facts.Resource
	// ContentHash is empty if the object was planned but isn't known to be applied.
	ContentHash string `json:"contentHash"`
	// RawKey is the data key of an entry whose key can't be parsed. The other fields
	// are then empty.
	RawKey string `json:"rawKey,omitempty"`
}

// StateManifest is the record of one manifest.
type StateManifest struct {
	Manifest string `json:"manifest"`
	// Environment is only set if the manifest has several.
	Environment string `json:"environment,omitempty"`
	// Orphan is set if the record exists but the file doesn't contain the manifest.
	Orphan bool `json:"orphan,omitempty"`
	// Project is the project of the file that contains the manifest.
	Project string `json:"project,omitempty"`
	// LastSyncedAt and GitCommitHash are from the record's _metadata. They may be
	// empty.
	LastSyncedAt  string       `json:"lastSyncedAt,omitempty"`
	GitCommitHash string       `json:"gitCommitHash,omitempty"`
	Entries       []StateEntry `json:"entries"`
	// LastRun is nil if the record names no run.
	LastRun *facts.LastRun `json:"lastRun,omitempty"`
	// Notes report parts of the record that couldn't be read or used.
	Notes []string `json:"notes,omitempty"`
}

// StateList is the result of state list.
type StateList struct {
	APIVersion string          `json:"apiVersion"`
	Kind       string          `json:"kind"`
	Manifests  []StateManifest `json:"manifests"`
	// LeftOut counts the recorded objects that -n has filtered out.
	LeftOut int `json:"leftOut,omitempty"`
}

// NewStateList creates a result. It keeps the order of manifests and sorts their
// entries by state key.
func NewStateList(manifests []StateManifest) *StateList {
	l := &StateList{APIVersion: plan.APIVersion, Kind: StateListKind, Manifests: printers.OrEmpty(manifests)}
	for i := range l.Manifests {
		l.Manifests[i].Entries = printers.OrEmpty(l.Manifests[i].Entries)
		slices.SortStableFunc(l.Manifests[i].Entries, func(a, b StateEntry) int {
			return cmp.Compare(a.label(), b.label())
		})
	}
	return l
}

// Names lists the recorded objects.
func (l *StateList) Names() []string {
	var names []string
	for _, m := range l.Manifests {
		for _, e := range m.Entries {
			if e.RawKey == "" {
				names = append(names, kubectlName(e.Group, e.Kind, e.Name))
			}
		}
	}
	return names
}

// StateChange is one difference between the files and the record.
type StateChange struct {
	facts.Resource
	// Status is added, modified, removed, always-sync or unknown.
	Status string `json:"status"`
	// ContentHash is the hash of the built object. It is empty if the files no longer
	// contain the object. Was is the recorded hash.
	ContentHash string `json:"contentHash,omitempty"`
	Was         string `json:"was,omitempty"`
}

// StateDiffManifest contains the changes of one manifest in output order.
type StateDiffManifest struct {
	Manifest string        `json:"manifest"`
	Orphan   bool          `json:"orphan,omitempty"`
	Changes  []StateChange `json:"changes"`
	Notes    []string      `json:"notes,omitempty"`
}

// StateDiff is the result of state diff, which compares the files with the records.
type StateDiff struct {
	APIVersion string              `json:"apiVersion"`
	Kind       string              `json:"kind"`
	Manifests  []StateDiffManifest `json:"manifests"`
}

// NewStateDiff creates a result from changes.
func NewStateDiff(manifests []StateDiffManifest) *StateDiff {
	d := &StateDiff{APIVersion: plan.APIVersion, Kind: StateDiffKind, Manifests: printers.OrEmpty(manifests)}
	for i := range d.Manifests {
		d.Manifests[i].Changes = printers.OrEmpty(d.Manifests[i].Changes)
	}
	return d
}

// Names lists the objects with a change.
func (d *StateDiff) Names() []string {
	var names []string
	for _, m := range d.Manifests {
		for _, c := range m.Changes {
			names = append(names, kubectlName(c.Group, c.Kind, c.Name))
		}
	}
	return names
}

// StateDrift is the result of state drift, which compares the records with the cluster.
type StateDrift struct {
	APIVersion string                `json:"apiVersion"`
	Kind       string                `json:"kind"`
	Manifests  []facts.ManifestDrift `json:"manifests"`
	// Added has the fields that people added to the objects.
	Added []report.AddedField `json:"added,omitempty"`
	// LeftOut counts the recorded objects that -n has filtered out.
	LeftOut int `json:"leftOut,omitempty"`
}

// NewStateDrift creates a result from drifted objects.
func NewStateDrift(manifests []facts.ManifestDrift) *StateDrift {
	d := &StateDrift{APIVersion: plan.APIVersion, Kind: StateDriftKind, Manifests: printers.OrEmpty(manifests)}
	for i := range d.Manifests {
		d.Manifests[i].Objects = printers.OrEmpty(d.Manifests[i].Objects)
		d.Added = append(d.Added, d.Manifests[i].Added...)
	}
	return d
}

// Names lists the drifted and missing objects.
func (d *StateDrift) Names() []string {
	var names []string
	for _, m := range d.Manifests {
		for _, o := range m.Objects {
			if o.Drifts() {
				names = append(names, kubectlName(o.Group, o.Kind, o.Name))
			}
		}
	}
	return names
}

// kubectlName returns a name in the format of kubectl's -o name: deployment.apps/web.
func kubectlName(group, kind, name string) string {
	out := strings.ToLower(kind)
	if group != "" {
		out += "." + group
	}
	return out + "/" + name
}
