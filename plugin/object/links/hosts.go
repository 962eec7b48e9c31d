package links

import (
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// AnyHost stands for the requests of a rule that names no host.
const AnyHost = ""

// HasBackends reports whether a kind is an Ingress or a route.
func HasBackends(kind schema.GroupKind) bool {
	return slices.ContainsFunc(readIndex().from[kind], func(r *Row) bool { return r.Use == AsBackend })
}

// ListKindsWithBackends returns the kinds of HasBackends, sorted.
func ListKindsWithBackends() []schema.GroupKind {
	all := slice.Filter(slices.Collect(maps.Keys(readIndex().from)), HasBackends)
	slices.SortFunc(all, func(a, b schema.GroupKind) int { return strings.Compare(a.String(), b.String()) })
	return all
}

// ListBackends returns the Services that get requests from an Ingress or a route, by host and in the order of
// the rules. body may be nil.
func ListBackends(ref object.Ref, body map[string]any) map[string][]object.Ref {
	backends := map[string][]object.Ref{}
	for _, rule := range ListRules(ref, body) {
		if len(rule.Backends) > 0 {
			backends[rule.Host] = append(backends[rule.Host], rule.Backends...)
		}
	}
	return backends
}

// ToWildcard returns *.example.com for www.example.com.
func ToWildcard(host string) string {
	_, domain, _ := strings.Cut(host, ".")
	return "*." + domain
}
