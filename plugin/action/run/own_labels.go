package run

import (
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// setOwnLabels gives the additionalLabels of the files to the plugin's own objects, except for secret values.
func (set *manifestSet) setOwnLabels() {
	set.conn.labels = state.NewLabels(set.rules.AdditionalLabels)
	maps.DeleteFunc(set.conn.labels, func(_, value string) bool { return set.hasher.Secrets.Scrub(value) != value })
	set.conn.hasLabels = true
}

// findOwnLabels returns the labels for the objects of a record. A run without files keeps them.
func (conn *connection) findOwnLabels(rec *state.Record) state.Labels {
	if conn.hasLabels || rec == nil {
		return conn.labels
	}
	return rec.Labels
}

// findSharedLabels returns the labels for an object that all records of the run use.
func (set *manifestSet) findSharedLabels() state.Labels {
	labels := state.Labels{}
	for _, name := range slices.Sorted(maps.Keys(set.records)) {
		maps.Copy(labels, set.conn.findOwnLabels(set.records[name]))
	}
	return labels
}
