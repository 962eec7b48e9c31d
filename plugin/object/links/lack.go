package links

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// DescribeLack returns what the named target of a link lacks, or "". target is nil if it doesn't exist.
func (l Link) DescribeLack(target map[string]any) string {
	name := l.Target.Kind + " " + l.Target.Name
	spec := fields.MapAt(target, "spec")
	missing := slices.IndexFunc(l.Keys, func(key string) bool { return !HasKey(target, key) })
	switch {
	case target == nil:
		return name + " doesn't exist"
	case missing >= 0:
		return name + " has no key " + l.Keys[missing]
	case l.Port == "" || ListPorts(spec).Has(l.Port) || spec["type"] == "ExternalName":
		return ""
	case spec["listeners"] != nil:
		return name + " has no listener " + l.Port
	default:
		return name + " has no port " + l.Port
	}
}

// HasKey reports whether a ConfigMap or a Secret has a key.
func HasKey(body map[string]any, key string) bool {
	return slices.ContainsFunc([]string{"data", "binaryData", "stringData"}, func(field string) bool {
		_, found := fields.MapAt(body, field)[key]
		return found
	})
}
