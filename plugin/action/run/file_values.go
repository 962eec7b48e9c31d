package run

import (
	"fmt"
	"slices"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// fileValues are the values that the charts of a manifest would get without --set and its variants.
type fileValues struct {
	releases []builder.Release
	hashKey  []byte
	// flatten returns the values of each release. The result is empty if they are unknown.
	flatten func() []map[string]string
}

func newFileValues(r builder.Result, hashKey []byte) fileValues {
	return fileValues{r.Releases, hashKey, sync.OnceValue(func() (all []map[string]string) {
		for _, release := range r.Releases {
			if release.FindValuesWithoutFlags == nil { // the program helmfile has rendered it
				return nil
			}
			values, err := release.FindValuesWithoutFlags()
			if err != nil { // a chart may only be valid with the flags
				return nil
			}
			all = append(all, override.Flatten(values))
		}
		return all
	})}
}

// hash is empty if the values or the hash key are unknown.
func (f fileValues) hash(key string) string {
	if len(f.flatten()) == 0 {
		return ""
	}
	var texts []string
	for _, values := range f.flatten() {
		if text, exists := values[key]; exists {
			texts = append(texts, text)
		}
	}
	return override.Item{Key: key, Value: fmt.Sprintf("%q", texts)}.Hash(f.hashKey)
}

// hasValue reports whether all releases would get the value of an override without it.
func (f fileValues) hasValue(o history.Override) bool {
	differs := func(values map[string]string) bool {
		text, exists := values[o.Key]
		return !exists || override.Item{Flag: o.Flag, Key: o.Key, Value: text}.Hash(f.hashKey) != o.Hash
	}
	return o.Hash != "" && len(f.flatten()) > 0 && !slices.ContainsFunc(f.flatten(), differs)
}

// hasChanged reports whether the files have another value than when an override was typed.
func (f fileValues) hasChanged(o history.Override) bool {
	now := f.hash(o.Key)
	return o.Reuse.OfFiles != "" && now != "" && now != o.Reuse.OfFiles
}

func (f fileValues) isHiddenBy(o history.Override) bool { return f.hasChanged(o) && !f.hasValue(o) }

// isSetBy reports whether the values file of an override's name has a key.
func (f fileValues) isSetBy(name, key string) bool {
	return slices.ContainsFunc(f.releases, func(r builder.Release) bool {
		return slices.ContainsFunc(r.OverriddenKeys[name], func(other string) bool { return override.Overlap(key, other) })
	})
}
