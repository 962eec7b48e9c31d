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
