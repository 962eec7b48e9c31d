package releases

import (
	"fmt"
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

const (
	// maxHashedValues limits the size of a rendering, which shares a Secret with the bodies of its record.
	maxHashedValues = 2000
	// valueHashDigits is enough to tell two values of one key apart.
	valueHashDigits = 12
)

// hashOverrides returns the hashes for the record, or nil if the release has no overrides or they can't be hashed.
func (s Set) hashOverrides(r builder.Release) *state.OverrideHashes {
	count := len(listOverriddenKeys(r))
	if len(r.OverriddenKeys) == 0 || count > maxHashedValues {
		return nil
	}
	hash, isKnown := s.newValueHasher(r)
	if !isKnown {
		return nil
	}
	stored := &state.OverrideHashes{KeyID: s.hash(nil), Hashes: map[string]map[string]string{}}
	hashOfFiles := s.hashValues(r.ValuesOfFiles)
	ofFiles := map[string]string{}
	for name, keys := range r.OverriddenKeys {
		stored.Hashes[name] = map[string]string{}
		for _, key := range keys {
			stored.Hashes[name][key] = hash(key)
			if !isValuesFile(name) {
				ofFiles[key] = hashOfFiles(key)
			}
		}
	}
	if len(ofFiles) > 0 { // as it is read back
		stored.OfFiles = ofFiles
	}
	return stored
}

func listOverriddenKeys(r builder.Release) []string {
	return slices.Concat(slices.Collect(maps.Values(r.OverriddenKeys))...)
}

// newValueHasher returns a function that hashes the value that the templates of a release get for a key.
func (s Set) newValueHasher(r builder.Release) (hash func(key string) string, isKnown bool) {
	if len(s.Hasher.Key) == 0 || r.FindFinalValues == nil {
		return nil, false
	}
	final := findFinalValues(r)
	if final == nil {
		return nil, false
	}
	return s.hashValues(final), true
}

func (s Set) hashValues(all map[string]any) func(key string) string {
	values := override.Flatten(all)
	return func(key string) string {
		value, exists := values[key]
		return s.hash(fmt.Appendf(nil, "value %q %t %q", key, exists, value))[:valueHashDigits]
	}
}

func isValuesFile(name string) bool { return override.ParseName(name).Flag == override.FlagValues }

// FindDroppedValues judges the overrides of a manifest's recorded releases, if one of them isn't given. For each
// missing name, dropped has the keys that no flag sets now and whose values change. It lacks the names that can't be
// judged. reverted has the changed keys that the user may have edited in a file on purpose.
func (s Set) FindDroppedValues(manifest string, given []string) (dropped, reverted map[string][]string) {
	dropped = map[string][]string{}
	reverted = map[string][]string{}
	result, _ := s.findResult(manifest)
	for _, r := range result.Releases {
		last, _ := findRendering(s.Records[manifest], r)
		if last.Overrides == nil || last.Overrides.KeyID != s.hash(nil) {
			continue
		}
		recorded := listRecordedKeys(last.Overrides, s.Records[manifest].LastRun)
		matcher := override.Matcher{LastKeys: recorded, GivenKeys: r.OverriddenKeys}
		missing := matcher.FindMissing(slices.Sorted(maps.Keys(recorded)), given)
		if len(missing) == 0 {
			continue
		}
		hash, isKnown := s.newValueHasher(r)
		if !isKnown {
			continue
		}
		for name := range recorded {
			if _, isJudged := dropped[name]; !isJudged {
				dropped[name] = nil
			}
		}
		mayBeEdited := s.newEditTest(r, last.Overrides)
		for _, name := range missing {
			for _, key := range listChangedKeys(last.Overrides.Hashes[name], hash, listReplacingKeys(r, recorded)) {
				if mayBeEdited(name, key) {
					reverted[name] = append(reverted[name], key)
				} else {
					dropped[name] = append(dropped[name], key)
				}
			}
		}
	}
	return dropped, reverted
}

// newEditTest returns a function that reports whether the files may have another value for the key of a missing override
// than in the last run. If the record doesn't tell, that holds for each key of --values.
func (s Set) newEditTest(r builder.Release, last *state.OverrideHashes) func(name, key string) bool {
	hashOfFiles := s.hashValues(r.ValuesOfFiles)
	overridden := listOverriddenKeys(r)
	return func(name, key string) bool {
		if earlier, isKnown := last.OfFiles[key]; isKnown && !isValuesFile(name) {
			return earlier != hashOfFiles(key)
		}
		return slices.ContainsFunc(overridden, func(other string) bool { return override.Overlap(key, other) })
	}
}

// listReplacingKeys returns the keys of --set and of new values files. They replace a missing override on purpose.
func listReplacingKeys(r builder.Release, recorded map[string][]string) (keys []string) {
	backwards := override.Matcher{LastKeys: r.OverriddenKeys, GivenKeys: recorded}
	added := backwards.FindMissing(slices.Sorted(maps.Keys(r.OverriddenKeys)), slices.Sorted(maps.Keys(recorded)))
	for name, own := range r.OverriddenKeys {
		if !isValuesFile(name) || slices.Contains(added, name) {
			keys = append(keys, own...)
		}
	}
	return keys
}

// listRecordedKeys returns the keys of each override. A run with a selection adds its files to the earlier ones, so the
// record may have one file under two paths. The last run names only the newer path.
func listRecordedKeys(stored *state.OverrideHashes, lastRun state.Run) map[string][]string {
	keys := map[string][]string{}
	for name, hashes := range stored.Hashes {
		isReplaced := isValuesFile(name) && lastRun.Result == state.ResultPartial && !slices.Contains(lastRun.Overrides, name)
		if !isReplaced {
			keys[name] = slices.Collect(maps.Keys(hashes))
		}
	}
	return keys
}

// listChangedKeys returns the sorted keys whose hash differs from the recorded one, except those that a flag sets.
func listChangedKeys(recorded map[string]string, hash func(key string) string, overridden []string) (changed []string) {
	for _, key := range slices.Sorted(maps.Keys(recorded)) {
		setsKey := func(other string) bool { return override.Overlap(key, other) }
		if hash(key) != recorded[key] && !slices.ContainsFunc(overridden, setsKey) {
			changed = append(changed, key)
		}
	}
	return changed
}

// HasOtherSetValues reports whether a key of --set or its variants has another value than the record knows.
func (s Set) HasOtherSetValues(manifest string) bool {
	result, _ := s.findResult(manifest)
	for _, r := range result.Releases {
		last, _ := s.Records[manifest].Rendering(r.Name, r.Namespace)
		now := s.hashOverrides(r)
		if last.Overrides == nil || now == nil || now.KeyID != last.Overrides.KeyID {
			continue
		}
		for name, hashes := range now.Hashes {
			if !isValuesFile(name) && !maps.Equal(hashes, last.Overrides.Hashes[name]) {
				return true
			}
		}
	}
	return false
}
