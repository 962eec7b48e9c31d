package preflight

import (
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// maxNames limits the lists in messages.
const maxNames = 5

// Overrides are the flags that have changed the build of one manifest, in its last run and in this one.
type Overrides struct {
	Manifest string
	LastRun  state.Run
	// Given has the names of this run's overrides.
	Given []string
	// ChangedKeys has the values of charts that change without an override, by its name. It lacks the overrides whose
	// values the record has no hashes of.
	ChangedKeys map[string][]string
	// RevertedKeys has the changed values that the user may have edited in a file on purpose, by the name of the missing
	// override. They only get a note.
	RevertedKeys map[string][]string
	// KnownImages are the names of the images for which this run needs no --image.
	KnownImages sets.Set[string]
}

// HasMissing reports whether this run lacks an override that the record names, or has hashes of. The values that an
// undone run gave to a chart don't count, since they never cause a finding.
func (o Overrides) HasMissing() bool {
	mayCauseFinding := func(name string) bool {
		flag := override.ParseName(name).Flag
		return o.LastRun.Result != state.ResultUndone || flag == override.FlagImage || flag == override.FlagVar
	}
	return slices.ContainsFunc(override.FindMissing(o.LastRun.Overrides, o.Given), mayCauseFinding) || len(o.ChangedKeys) > 0
}

// WarnAboutDropped returns findings about the overrides of the last run that this run lacks.
func (o Overrides) WarnAboutDropped() (findings plan.Findings) {
	dropped := o.findDropped()
	if len(dropped.names) > 0 {
		findings.Add(plan.Warning(failon.TypeDroppedOverride, "manifest %s: %s", o.Manifest, dropped).In(o.Manifest))
	}
	for _, name := range slices.Sorted(maps.Keys(o.RevertedKeys)) {
		findings.Add(plan.Caution(failon.TypeDroppedOverride,
			"manifest %s: the last run had %s, and this run doesn't. The remaining values files change %s",
			o.Manifest, name, wording.List(o.RevertedKeys[name], maxNames)).In(o.Manifest))
	}
	if len(dropped.unchecked) > 0 {
		findings.Add(plan.Caution(plan.TypeComparison,
			"manifest %s: the last run had %s, and this run doesn't. The record can't tell whether these values change, so check the diff",
			o.Manifest, wording.List(dropped.unchecked, maxNames)).In(o.Manifest))
	}
	return findings
}

func (o Overrides) findDropped() droppedOverrides {
	var dropped droppedOverrides
	for _, name := range override.FindMissing(o.LastRun.Overrides, o.Given) {
		_, isJudged := o.ChangedKeys[name]
		item := override.ParseName(name)
		switch {
		case item.Flag == override.FlagImage && o.KnownImages.Has(item.Key):
		case item.Flag == override.FlagImage, item.Flag == override.FlagVar:
			dropped.names = append(dropped.names, name)
		case !isJudged && o.LastRun.Result != state.ResultUndone: // no object has the values of an undone run
			dropped.unchecked = append(dropped.unchecked, name)
		}
	}
	keys := sets.New[string]()
	for _, name := range slices.Sorted(maps.Keys(o.ChangedKeys)) {
		if len(o.ChangedKeys[name]) > 0 {
			dropped.names = append(dropped.names, name)
			keys.Insert(o.ChangedKeys[name]...)
		}
	}
	dropped.keys = sets.List(keys)
	return dropped
}

// droppedOverrides are the overrides of the last run that this run lacks.
type droppedOverrides struct {
	// names have an effect on the run. keys are the values of charts that change without them.
	names, keys []string
	// unchecked have set values of a chart, but the record has no hashes of them.
	unchecked []string
}

// String returns the text of the warning.
func (d droppedOverrides) String() string {
	text := fmt.Sprintf("the last run had %s, and this run doesn't. Overrides aren't reused, so the values of the files apply",
		wording.List(d.names, maxNames))
	if len(d.keys) > 0 {
		text += ". That changes " + wording.List(d.keys, maxNames)
	}
	isImage := func(name string) bool { return override.ParseName(name).Flag == override.FlagImage }
	if slices.ContainsFunc(d.names, isImage) {
		text += ". To keep the deployed images, use --keep-images"
	}
	if slices.ContainsFunc(d.names, func(name string) bool { return override.ParseName(name).IsSet() }) {
		text += ". To keep the deployed values of --set, use --keep-set"
	}
	return text
}
