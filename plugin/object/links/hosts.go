package links

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// AnyHost stands for the requests of a rule that names no host.
const AnyHost = ""

// HasBackends reports whether a kind is an Ingress or a route.
func HasBackends(kind schema.GroupKind) bool {
	return slices.ContainsFunc(readIndex().from[kind], func(r *Row) bool { return r.Use == AsBackend })
}

// ListBackends returns the Services that get requests from an Ingress or a route, by host and in the order of
// the rules. body may be nil.
func ListBackends(ref object.Ref, body map[string]any) map[string][]object.Ref {
	backends := map[string][]object.Ref{}
	spec := fields.MapAt(body, "spec")
	add := func(host string, part map[string]any) {
		for _, l := range Find(ref, map[string]any{"spec": part}) {
			if l.Use == AsBackend && !l.IsOptional {
				backends[host] = append(backends[host], l.Target)
			}
		}
	}
	hostnames, _ := spec["hostnames"].([]any)
	for _, rule := range fields.MapsAt(spec, "rules") {
		part := map[string]any{"rules": rule}
		if len(hostnames) == 0 {
			add(fields.TextAt(rule, "host"), part)
		}
		for _, host := range hostnames {
			add(fmt.Sprint(host), part)
		}
	}
	add(AnyHost, map[string]any{"defaultBackend": spec["defaultBackend"]})
	return backends
}
