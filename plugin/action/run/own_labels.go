package run

import (
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// setOwnLabels gives the additionalLabels of the files to the plugin's own objects, except for secret values.
func (planIn *planInput) setOwnLabels() {
	masker := mask.Masker{Secrets: planIn.hasher.Secrets}
	planIn.setup.labels = state.NewLabels(planIn.rules.AdditionalLabels)
	maps.DeleteFunc(planIn.setup.labels, func(_, value string) bool { return masker.Scrub(value) != value })
	planIn.setup.hasLabels = true
}

// findOwnLabels returns the labels for the objects of a record. A run without files keeps them.
func (setup *runSetup) findOwnLabels(rec *state.Record) state.Labels {
	if setup.hasLabels || rec == nil {
		return setup.labels
	}
	return rec.Labels
}

// findSharedLabels returns the labels for an object that all records of the run use.
func (planIn *planInput) findSharedLabels() state.Labels {
	labels := state.Labels{}
	for _, name := range slices.Sorted(maps.Keys(planIn.records)) {
		maps.Copy(labels, planIn.setup.findOwnLabels(planIn.records[name]))
	}
	return labels
}
