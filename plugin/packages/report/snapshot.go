package report

import (
	"maps"
	"slices"
)

// Snapshots maps hooks and bindings to snapshots, as "packages snapshots" prints them. The
// value is null for a hook without bindings. The JSON has the format of shell-operator. Package
// hook/live creates it.
type Snapshots map[string]map[string]Snapshot

// Names lists the bindings as HOOK/BINDING, for -o name.
func (s Snapshots) Names() []string {
	names := []string{}
	for _, hook := range slices.Sorted(maps.Keys(s)) {
		for _, binding := range slices.Sorted(maps.Keys(s[hook])) {
			names = append(names, hook+"/"+binding)
		}
	}
	return names
}

// Snapshot is the snapshot of a binding.
type Snapshot struct {
	Snapshot   []SnapshotEntry `json:"snapshot"`
	Operations Operations      `json:"operations"`
	// Error is the reason why there is no snapshot.
	Error string `json:"error,omitempty"`
	// Selection has the kind and the selectors of the binding, if the snapshot is empty.
	Selection string `json:"selection,omitempty"`
	SnapshotDetails
}

// SnapshotDetails explain why a snapshot lacks data. Deckhouse doesn't report them.
type SnapshotDetails struct {
	// Filter is the jqFilter of the binding.
	Filter string `json:"filter,omitempty"`
	// NullResults names the objects for which the filter returns null, in the order of the snapshot.
	NullResults []string `json:"nullResults,omitempty"`
	// Excluded is set for an empty snapshot without an error.
	Excluded *Excluded `json:"excluded,omitempty"`
}

// Excluded has a few objects of a binding's kind that the binding doesn't select.
type Excluded struct {
	Objects []ExcludedObject `json:"objects"`
	// IsPartial means that more such objects may exist.
	IsPartial bool `json:"partial,omitempty"`
	// Error is the reason why the objects couldn't be listed.
	Error string `json:"error,omitempty"`
}

// ExcludedObject is an object with the selectors that it doesn't match.
type ExcludedObject struct {
	Object    string   `json:"object"`
	Selectors []string `json:"selectors"`
}

// SnapshotEntry is one object of a snapshot.
type SnapshotEntry struct {
	Object       map[string]any `json:"object,omitempty"`
	FilterResult any            `json:"filterResult,omitempty"`
}

// Operations counts the changes of the objects of a binding.
type Operations struct {
	SinceStart         OperationCounts `json:"sinceStart"`
	SinceLastExecution OperationCounts `json:"sinceLastExecution"`
}

// OperationCounts counts changes. Count is the number of objects that were added and not
// deleted.
type OperationCounts struct {
	Count    int `json:"count"`
	Added    int `json:"added"`
	Deleted  int `json:"deleted"`
	Modified int `json:"modified"`
	Cleaned  int `json:"cleaned"`
}
