package schema

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Catalogue lists the resources of one kind that a project offers, such as "storageclasses".
type Catalogue struct {
	Default string // "" means no default
	Allowed []string
}

// Effective returns the settings that apply to an application: the given settings with the
// defaults of the schema. If a field names a project resource and has no value, the default of
// the project applies. Fields without a catalogue don't change.
func (s *Schema) Effective(given map[string]any, catalogues map[string]Catalogue) map[string]any {
	effective := s.Default(given)
	s.eachGrant(s.root, nil, nil, func(n *node, path []string) {
		chosen := valueAt(given, path)
		c := catalogues[n.grant]
		if c.Default != "" && (chosen == nil || chosen == "") {
			set(effective, path, c.Default)
		}
	})
	return effective
}

// Granted returns an error if any field names a resource that the project doesn't offer.
func (s *Schema) Granted(settings map[string]any, catalogues map[string]Catalogue) error {
	var faults []Fault
	s.eachGrant(s.root, nil, nil, func(n *node, path []string) {
		c, known := catalogues[n.grant]
		chosen, _ := valueAt(settings, path).(string)
		if !known || chosen == "" || chosen == c.Default || slices.Contains(c.Allowed, chosen) {
			return
		}
		at := s.source.placeOf(n.at)
		faults = append(faults, Fault{
			Path: keyOf(path),
			File: at.file,
			Line: at.line,
			Text: fmt.Sprintf("wanted one of the %s of the project (%s)", n.grant, strings.Join(c.Allowed, ", ")),
		})
	})
	if len(faults) == 0 {
		return nil
	}
	return &InvalidError{Kind: s.kind, Faults: faults}
}

// eachGrant calls each for every field that names a project resource. As on the platform, such
// fields are only below properties. A recursive schema is visited once.
func (s *Schema) eachGrant(n *node, path []string, within []*node, each func(n *node, path []string)) {
	if slices.Contains(within, n) {
		return
	}
	within = append(within[:len(within):len(within)], n)
	for _, b := range n.branches {
		if b.keyword == "$ref" {
			s.eachGrant(b.node, path, within, each)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(n.properties)) {
		p := n.properties[name]
		here := append(path[:len(path):len(path)], name)
		if p.grant != "" {
			each(p, here)
		}
		s.eachGrant(p, here, within, each)
	}
}

func valueAt(value any, path []string) any {
	for _, key := range path {
		of, _ := value.(map[string]any)
		value = of[key]
	}
	return value
}

// set sets a text if the parent object exists.
func set(of map[string]any, path []string, text string) {
	for _, key := range path[:len(path)-1] {
		next, isMap := of[key].(map[string]any)
		if !isMap {
			return
		}
		of = next
	}
	of[path[len(path)-1]] = text
}
