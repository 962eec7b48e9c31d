package run

import (
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/images"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// warnAboutDroppedOverrides adds a warning for each manifest that loses an override of its last run. An unchanged
// manifest gets none, since its files now have the same values.
func (p *Planned) warnAboutDroppedOverrides() {
	for _, m := range p.Plan.Manifests {
		if m.Record == nil || (m.Repair == "" && !p.hasChanges(m.Name)) {
			continue
		}
		dropped := p.files.findDroppedOverrides(m.Record, m.Name)
		if len(dropped.names) > 0 {
			p.Plan.Findings.Add(plan.Warning(plan.TypeDroppedOverride, "manifest %s: %s", m.Name, dropped).In(m.Name))
		}
		if len(dropped.unchecked) > 0 {
			p.Plan.Findings.Add(plan.Caution(plan.TypeComparison,
				"manifest %s: the last run had %s, and this run doesn't. The record can't tell whether these values change, so check the diff",
				m.Name, wording.List(dropped.unchecked, maxOverridesInText)).In(m.Name))
		}
	}
}

// droppedOverrides are the overrides of the last run that this run lacks.
type droppedOverrides struct {
	// names have an effect on the run. keys are the values of charts that change without them.
	names, keys []string
	// unchecked have set values of a chart, but the record has no hashes of them.
	unchecked []string
}

func (f *builtFiles) findDroppedOverrides(rec *state.Record, manifest string) droppedOverrides {
	var given []string
	for _, item := range f.listOverrides(manifest) {
		given = append(given, item.String())
	}
	isMissing := func(name string) bool { return len(findMissingOverrides([]string{name}, given)) > 0 }
	changedKeys := f.releases().FindDroppedValues(manifest, isMissing)

	var dropped droppedOverrides
	for _, name := range findMissingOverrides(rec.LastRun.Overrides, given) {
		_, isJudged := changedKeys[name]
		item := override.ParseName(name)
		switch {
		case item.Flag == override.FlagImage && f.explainsImage(manifest, item.Key):
		case item.Flag == override.FlagImage, item.Flag == override.FlagVar:
			dropped.names = append(dropped.names, name)
		case !isJudged && rec.LastRun.Result != state.ResultUndone: // no object has the values of an undone run
			dropped.unchecked = append(dropped.unchecked, name)
		}
	}
	keys := sets.New[string]()
	for _, name := range slices.Sorted(maps.Keys(changedKeys)) {
		if len(changedKeys[name]) > 0 {
			dropped.names = append(dropped.names, name)
			keys.Insert(changedKeys[name]...)
		}
	}
	dropped.keys = sets.List(keys)
	return dropped
}

// explainsImage reports whether a run needs no --image for a name. Either it has looked up the deployed image, or the
// files now have that image.
func (f *builtFiles) explainsImage(manifest, name string) bool {
	if f.loaded.UsesDeployedImages() {
		return true
	}
	project := images.NewProject(f.records, nil)
	return slices.ContainsFunc(f.results, func(r build.Result) bool {
		return r.Manifest == manifest && project.HasRecordedVersions(r, name)
	})
}

// String returns the text of the warning.
func (d droppedOverrides) String() string {
	text := fmt.Sprintf("the last run had %s, and this run doesn't. Overrides aren't reused, so the values of the files apply",
		wording.List(d.names, maxOverridesInText))
	if len(d.keys) > 0 {
		text += ". That changes " + wording.List(d.keys, maxOverridesInText)
	}
	isImage := func(name string) bool { return override.ParseName(name).Flag == override.FlagImage }
	if slices.ContainsFunc(d.names, isImage) {
		text += ". To keep the deployed images, use --keep-images"
	}
	return text
}
