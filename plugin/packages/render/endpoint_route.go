package render

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

const gatewayGroup = "gateway.networking.k8s.io"

// listener is a listener of a ListenerSet.
type listener struct {
	host   string
	secure bool
}

// secures reports whether the listener serves a host with HTTPS.
func (l listener) secures(host string) bool {
	suffix, wildcard := strings.CutPrefix(l.host, "*")
	return l.secure && (l.host == "" || l.host == host || (wildcard && strings.HasSuffix(host, suffix)))
}

// routeURLs lists the addresses of an HTTPRoute. Without hosts, it has those of its listeners.
func routeURLs(route object.Object, all []object.Object) []string {
	hosts, _, _ := unstructured.NestedStringSlice(route.Body, "spec", "hostnames")
	listeners := listenersOf(route, all)
	if len(hosts) == 0 {
		for _, l := range listeners {
			hosts = append(hosts, l.host)
		}
	}
	var out []string
	for _, host := range slices.DeleteFunc(hosts, func(h string) bool { return h == "" }) {
		scheme := "http://"
		if slices.ContainsFunc(listeners, func(l listener) bool { return l.secures(host) }) {
			scheme = "https://"
		}
		for _, path := range routePaths(route) {
			out = append(out, scheme+host+"/"+strings.TrimPrefix(path, "/"))
		}
	}
	return out
}

// listenersOf returns the listeners of the rendered ListenerSets that a route attaches to.
func listenersOf(route object.Object, all []object.Object) []listener {
	allows := func(wanted, have any) bool { return wanted == nil || object.Equal(wanted, have) }
	var out []listener
	for _, parent := range mappings(object.Path{"spec", "parentRefs"}.In(route.Body)) {
		i := slices.IndexFunc(all, func(o object.Object) bool {
			return o.GVK().GroupKind().String() == "ListenerSet."+gatewayGroup &&
				parent["kind"] == "ListenerSet" &&
				parent["name"] == o.Name()
		})
		if i < 0 {
			continue
		}
		for _, l := range mappings(object.Path{"spec", "listeners"}.In(all[i].Body)) {
			host, _ := l["hostname"].(string)
			if allows(parent["sectionName"], l["name"]) && allows(parent["port"], l["port"]) {
				out = append(out, listener{host, l["protocol"] == "HTTPS"})
			}
		}
	}
	return out
}

func routePaths(route object.Object) []string {
	atLeastOne := func(list any) []map[string]any {
		found := mappings(list)
		if len(found) > 0 {
			return found
		}
		return []map[string]any{nil}
	}
	var out []string
	for _, rule := range atLeastOne(object.Path{"spec", "rules"}.In(route.Body)) {
		for _, match := range atLeastOne(rule["matches"]) {
			path, _ := match["path"].(map[string]any)
			value, _ := path["value"].(string)
			if path["type"] != "RegularExpression" {
				out = append(out, value)
			}
		}
	}
	return out
}
