package schema

import (
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
)

// extendKey is the keyword that names the schema to extend.
const extendKey = "x-extend"

// mergedMaps lists the keywords whose entries are inherited one by one. The child's entries
// override those of the parent.
var mergedMaps = []string{"definitions", "properties", "patternProperties"}

// extend merges the schema with that of the settings if it has x-extend. given is false if the
// package has no settings schema. parent is nil if that schema is invalid.
func (s *source) extend(parent *source, given bool) (*source, []yamlio.Finding) {
	value, asked := s.raw[extendKey]
	if !asked {
		return s, nil
	}
	by, _ := value.(map[string]any)
	name, _ := by["schema"].(string)
	switch {
	case len(by) != 1 || name == "":
		return s, []yamlio.Finding{s.finding(bundle.Error, pointer{extendKey}, "wanted {schema: settings.yaml}")}
	case name != "settings.yaml" && name != "config-values.yaml":
		return s, []yamlio.Finding{s.finding(bundle.Error, pointer{extendKey, "schema"},
			"wanted settings.yaml, found %q: no other schema can be extended", name)}
	case !given:
		return s, []yamlio.Finding{s.finding(bundle.Error, pointer{extendKey, "schema"}, "the package has no settings schema")}
	case parent == nil: // parent's findings have the reason
		return s, []yamlio.Finding{s.finding(bundle.Error, pointer{extendKey, "schema"}, "the settings schema is invalid")}
	}
	return s.withParent(parent), nil
}

// withParent returns a copy of s that extends parent.
func (s *source) withParent(parent *source) *source {
	merged := &source{file: s.file, raw: maps.Clone(s.raw), places: maps.Clone(parent.places)}
	maps.Copy(merged.places, s.places)
	delete(merged.raw, extendKey)
	for _, key := range mergedMaps {
		both := mergeMaps(parent.raw[key], s.raw[key])
		if both != nil {
			merged.raw[key] = both
		}
	}
	required := union(parent.raw["required"], s.raw["required"])
	if required != nil {
		merged.raw["required"] = required
	}
	for key, value := range parent.raw {
		inherited := key == "title" || key == "description" || strings.HasPrefix(key, "x-")
		_, own := merged.raw[key]
		if inherited && !own {
			merged.raw[key] = value
		}
	}
	return merged
}

// mergeMaps merges two mappings. It returns nil if neither is a mapping.
func mergeMaps(parent, child any) any {
	of, _ := parent.(map[string]any)
	over, isMap := child.(map[string]any)
	if child != nil && !isMap {
		return child // reported elsewhere
	}
	if of == nil && over == nil {
		return nil
	}
	merged := map[string]any{}
	maps.Copy(merged, of)
	maps.Copy(merged, over)
	return merged
}

func union(parent, child any) any {
	of, _ := parent.([]any)
	more, isList := child.([]any)
	if child != nil && !isList {
		return child
	}
	if of == nil && more == nil {
		return nil
	}
	all := slices.Clone(of)
	for _, name := range more {
		_, isText := name.(string)
		if !isText || !slices.Contains(all, name) {
			all = append(all, name)
		}
	}
	return all
}
