package run

import (
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// setOwnLabels gives the additionalLabels of the files to the plugin's own objects, except for secret values.
func (f *builtFiles) setOwnLabels() {
	masker := mask.Masker{Secrets: f.hasher.Secrets}
	f.labels = state.NewLabels(f.rules.AdditionalLabels)
	maps.DeleteFunc(f.labels, func(_, value string) bool { return masker.Scrub(value) != value })
	f.hasLabels = true
}

// findOwnLabels returns the labels for the objects of a record. A run without files keeps them.
func (conn *connection) findOwnLabels(rec *state.Record) state.Labels {
	if conn.hasLabels || rec == nil {
		return conn.labels
	}
	return rec.Labels
}

// findSharedLabels returns the labels for an object that all records of the run use.
func (ws *workspace) findSharedLabels() state.Labels {
	labels := state.Labels{}
	for _, name := range slices.Sorted(maps.Keys(ws.records)) {
		maps.Copy(labels, ws.findOwnLabels(ws.records[name]))
	}
	return labels
}
