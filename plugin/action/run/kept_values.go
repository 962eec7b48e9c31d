package run

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/images"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// keptValues are the values of --keep-set.
type keptValues struct {
	// deployed has the keys of each manifest. Each build reads them again until isSettled, since the records may change.
	deployed  map[string]images.Overrides
	isSettled bool
	// built has them together with the flags of this run.
	built map[string]override.Values
	// dropped has the names of the keys that are no longer among them, and notes the reasons.
	dropped map[string][]string
	notes   plan.Findings
}

// unknownValue stands in for a value that isn't stored. That build only shows whether the chart still uses the key.
var unknownValue = json.RawMessage(`"unknown"`)

// findValues returns the values to build with, for each manifest that keeps some.
func (f *builtFiles) findValues(ctx context.Context) (map[string]override.Values, error) {
	loaded := f.conn.loaded
	if !loaded.Source.KeepSet {
		return nil, nil
	}
	if !loaded.IsRecorded {
		return nil, errors.New("--keep-set needs a record: name the manifest")
	}
	if !f.kept.isSettled {
		found, err := f.conn.readOwnOverrides(ctx, slice.Filter(slices.Sorted(maps.Keys(f.set.records)), f.conn.isSelected), f.set.records)
		if err != nil {
			return nil, err
		}
		f.kept.deployed = found
	}
	f.kept.built = map[string]override.Values{}
	for manifest, deployed := range f.kept.deployed {
		if deployed.ReadErr != nil {
			return nil, host.Refuse("manifest %s: --keep-set can't tell which keys are deployed: %w", manifest, deployed.ReadErr)
		}
		var all []override.Kept
		for _, v := range deployed.Values {
			k := override.Kept{Flag: v.Flag, Key: v.Key, Value: v.Value, Replaces: v.Reuse.Replaces}
			if v.ReadErr != nil {
				k.Value = unknownValue
			}
			all = append(all, k)
		}
		values, err := loaded.Overrides.Values.WithKept(all)
		if err != nil {
			return nil, f.explainFailedBuild(fmt.Errorf("manifest %s: --keep-set: %w", manifest, err))
		}
		f.kept.built[manifest] = values
	}
	return f.kept.built, nil
}

// listValues returns the overrides of a manifest's charts.
func (f *builtFiles) listValues(manifest string) override.Values {
	if values, isKept := f.kept.built[manifest]; isKept {
		return values
	}
	return f.conn.loaded.Overrides.Values
}

// listKept returns the deployed values of a manifest that no flag of this run sets.
func (f *builtFiles) listKept(manifest string) []images.Value {
	return slice.Reject(f.kept.deployed[manifest].Values, func(v images.Value) bool { return f.conn.loaded.Overrides.Values.Sets(v.Key) })
}

// refuseUnknownValues returns nil if all kept values are known.
func (f *builtFiles) refuseUnknownValues() error {
	var lines []string
	for _, manifest := range slices.Sorted(maps.Keys(f.kept.deployed)) {
		for _, v := range f.listKept(manifest) {
			if v.ReadErr != nil {
				lines = append(lines, fmt.Sprintf("%s of manifest %s: %s", v.Item(), manifest, v.ReadErr))
			}
		}
	}
	if len(lines) == 0 {
		return nil
	}
	return host.Refuse("--keep-set can't keep these keys, so pass them again:\n  %s", strings.Join(lines, "\n  "))
}

// explainFailedBuild names the unknown values first, since their stand-ins may be the cause.
func (f *builtFiles) explainFailedBuild(err error) error {
	if refusal := f.refuseUnknownValues(); refusal != nil {
		return fmt.Errorf("%w\nWithout them, the build fails: %w", refusal, err)
	}
	return err
}

// dropKeptValues reports whether a build has shown that the run does without some kept keys.
func (f *builtFiles) dropKeptValues(ctx context.Context) (hasDropped bool, err error) {
	if !f.conn.loaded.Source.KeepSet {
		return false, nil
	}
	hashKey, err := f.set.awaitHashKey(ctx)
	if err != nil { // makeInputs reports it. The files then prove nothing
		hashKey = nil
	}
	f.kept.isSettled = true
	f.kept.dropped = map[string][]string{}
	for _, r := range f.results {
		deployed := f.kept.deployed[r.Manifest]
		files := newFileValues(r, hashKey)
		for _, v := range f.listKept(r.Manifest) {
			reason := f.explainDrop(r, files, v)
			if reason == "" {
				continue
			}
			hasDropped = true
			deployed.Values = slice.Reject(deployed.Values, func(other images.Value) bool { return other.Key == v.Key })
			f.kept.deployed[r.Manifest] = deployed
			note := plan.Note(plan.TypeKeptSet, "manifest %s: %s of %s is dropped, because %s", r.Manifest, v.Item(), v.Source, reason)
			f.kept.notes.Add(note.In(r.Manifest))
			f.kept.dropped[r.Manifest] = append(f.kept.dropped[r.Manifest], v.Item().String())
		}
	}
	return hasDropped, f.refuseUnknownValues()
}

// explainDrop returns "" for a key that the run needs.
func (f *builtFiles) explainDrop(r builder.Result, files fileValues, v images.Value) string {
	if !slices.ContainsFunc(r.Overrides, func(used override.Item) bool { return used.IsSet() && used.Key == v.Key }) {
		return "the chart no longer uses it"
	}
	if v.ReadErr != nil && files.hasValue(v.Override) {
		return "the files now have its value"
	}
	for _, file := range f.conn.loaded.Overrides.Values.Files {
		name := override.Item{Flag: override.FlagValues, Key: file.Path}.String()
		isNew := !slices.Contains(f.kept.deployed[r.Manifest].ValuesFiles, file.Path)
		if isNew && files.isSetBy(name, v.Key) && files.hasChanged(v.Override) {
			return name + " sets it"
		}
	}
	return ""
}

// describeKeptValues names the kept keys, and those that hide a change of the files.
func (f *builtFiles) describeKeptValues() plan.Findings {
	findings := slices.Clone(f.kept.notes)
	for _, r := range f.results {
		kept := f.listKept(r.Manifest)
		if len(kept) == 0 {
			continue
		}
		var keys []string
		files := newFileValues(r, f.set.hasher.Key)
		for _, v := range kept {
			keys = append(keys, v.Key)
			if files.isHiddenBy(v.Override) {
				note := plan.Caution(plan.TypeKeptSet, "manifest %s: the files have changed %s, but the run keeps %s of %s. To deploy the change, pass its value with --%s",
					r.Manifest, v.Key, v.Item(), v.Source, v.Flag)
				note.FailOnName = failon.HiddenTag
				findings.Add(note.In(r.Manifest))
			}
		}
		findings.Add(plan.Note(plan.TypeKeptSet, "manifest %s: keeps %s of %s", r.Manifest, wording.List(keys, maxKeptKeys), kept[0].Source).In(r.Manifest))
	}
	return findings
}

const maxKeptKeys = 50
