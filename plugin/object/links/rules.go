package links

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// Rule says which Services get the requests for a host and a path.
type Rule struct {
	Host, Path string
	IsExact    bool
	// Condition stands for the further parts of a match, such as headers. Parents stands for the listeners of a route.
	// Both are only for comparisons.
	Condition, Parents string
	Backends           []object.Ref
}

// Prefix returns the literal start of the path, without a slash at its end.
func (r Rule) Prefix() string {
	path := strings.TrimPrefix(r.Path, "^")
	end := strings.IndexAny(path, `*([?$\{`)
	if end >= 0 {
		path = path[:end]
	}
	return strings.TrimRight(path, "/.")
}

// ListRules returns the rules of an Ingress or a route in their order. body may be nil.
func ListRules(ref object.Ref, body map[string]any) (all []Rule) {
	spec := fields.MapAt(body, "spec")
	for _, rule := range fields.MapsAt(spec, "rules") {
		for _, path := range fields.MapsAt(fields.MapAt(rule, "http"), "paths") {
			all = append(all, Rule{
				Host:     fields.TextAt(rule, "host"),
				Path:     fields.TextAt(path, "path"),
				IsExact:  path["pathType"] == "Exact",
				Backends: findBackends(ref, "rules", map[string]any{"http": map[string]any{"paths": path}}),
			})
		}
		if rule["backendRefs"] != nil {
			all = append(all, listRouteRules(ref, spec, rule)...)
		}
	}
	if spec["defaultBackend"] != nil {
		all = append(all, Rule{Host: AnyHost, Backends: findBackends(ref, "defaultBackend", spec["defaultBackend"])})
	}
	return all
}

// listRouteRules reads one rule of the Gateway API.
func listRouteRules(ref object.Ref, spec, rule map[string]any) (all []Rule) {
	hosts, _ := spec["hostnames"].([]any)
	if len(hosts) == 0 {
		hosts = []any{AnyHost}
	}
	matches := fields.MapsAt(rule, "matches")
	if len(matches) == 0 {
		matches = []map[string]any{nil}
	}
	var parents strings.Builder
	for _, parent := range fields.MapsAt(spec, "parentRefs") {
		fmt.Fprintln(&parents, parent["name"], parent["sectionName"], parent["port"])
	}
	backends := findBackends(ref, "rules", rule)
	for _, host := range hosts {
		for _, match := range matches {
			all = append(all, Rule{
				Host:      fmt.Sprint(host),
				Path:      cmp.Or(fields.TextAt(match, "path", "value"), "/"),
				IsExact:   fields.TextAt(match, "path", "type") == "Exact",
				Condition: fmt.Sprint(match["method"], match["headers"], match["queryParams"]),
				Parents:   parents.String(),
				Backends:  backends,
			})
		}
	}
	return all
}

// findBackends returns the Services in one field of a spec.
func findBackends(ref object.Ref, key string, value any) (backends []object.Ref) {
	for _, l := range Find(ref, map[string]any{"spec": map[string]any{key: value}}) {
		if l.Use == AsBackend && !l.IsOptional {
			backends = append(backends, l.Target)
		}
	}
	return backends
}
