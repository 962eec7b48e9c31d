package effects

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// servedHost is a host name as one Ingress or route serves it.
type servedHost struct {
	name string
	kind string
	// classes has the class of an Ingress, or the parents of a route.
	classes        []string
	hasCertificate bool
	backends       []object.Ref
}

func listServedHosts(ref object.Ref, body map[string]any) (all []servedHost) {
	var classes []string
	class := cmp.Or(fields.TextAt(body, "spec", "ingressClassName"), fields.TextAt(body, "metadata", "annotations", "kubernetes.io/ingress.class"))
	if class != "" {
		classes = []string{class}
	}
	for _, parent := range fields.MapsAt(fields.MapAt(body, "spec"), "parentRefs") {
		classes = append(classes, fields.TextAt(parent, "name"))
	}
	backends := links.ListBackends(ref, body)
	for _, name := range slices.Sorted(maps.Keys(backends)) {
		all = append(all, servedHost{name, ref.Kind, classes, hasCertificate(body, name), backends[name]})
	}
	return all
}

func hasCertificate(ingress map[string]any, host string) bool {
	return slices.ContainsFunc(fields.MapsAt(fields.MapAt(ingress, "spec"), "tls"), func(entry map[string]any) bool {
		names, _ := entry["hosts"].([]any)
		return len(names) == 0 || slices.Contains(names, any(host)) || slices.Contains(names, any(links.ToWildcard(host)))
	})
}

// hostIndex has the objects that serve each host.
type hostIndex map[string][]servedHost

func (index hostIndex) add(ref object.Ref, body map[string]any) {
	for _, h := range listServedHosts(ref, body) {
		index[h.name] = append(index[h.name], h)
	}
}

func (index hostIndex) find(host string) []servedHost {
	return slices.Concat(index[host], index[links.ToWildcard(host)])
}

// findLostHosts reports the hosts that lose their last rule, their class or their certificate.
func findLostHosts(ctx context.Context, w *world) (out []finding) {
	planned := sync.OnceValue(w.indexPlannedHosts)
	live := map[listKey]hostIndex{}
	for _, c := range w.changes {
		if c.before == nil || !links.HasBackends(c.Ref.GroupKind()) {
			continue
		}
		own := hostIndex{}
		own.add(c.Ref, c.after)
		for _, h := range listServedHosts(c.Ref, c.before) {
			others := slices.Concat(own[links.AnyHost], planned().find(h.name))
			if h.name == links.AnyHost || h.describeLoss(others) == "" || !w.hasBackend(ctx, h) {
				continue
			}
			index, err := w.indexLiveHosts(ctx, live, listKey{kind: c.Ref.GroupKind(), namespace: c.Ref.Namespace})
			loss := h.describeLoss(slices.Concat(others, index.find(h.name)))
			switch {
			case err != nil && !w.comparesFiles:
				out = append(out, notChecked(c.Ref, "lost hosts", err))
			case loss != "":
				goesWhole := !slices.ContainsFunc(h.backends, func(service object.Ref) bool {
					return !w.deletes(service)
				})
				out = append(out, warn(c.Ref, "%s", loss).noteIf(goesWhole && len(others) == 0))
			}
		}
	}
	return out
}

// indexPlannedHosts returns the hosts that the objects of the plan will serve.
func (w *world) indexPlannedHosts() hostIndex {
	index := hostIndex{}
	for ref := range w.planned {
		c := w.changed[ref]
		switch {
		case !links.HasBackends(ref.GroupKind()):
		case c != nil:
			index.add(ref, c.after)
		default:
			index.add(ref, w.known[ref])
		}
	}
	return index
}

// indexLiveHosts returns the hosts that the objects of one list will serve.
func (w *world) indexLiveHosts(ctx context.Context, cache map[listKey]hostIndex, key listKey) (hostIndex, error) {
	if cache[key] != nil {
		return cache[key], nil
	}
	all, err := w.listAfter(ctx, key.kind, key.namespace)
	index := hostIndex{}
	for ref, body := range all {
		index.add(ref, body)
	}
	if err != nil {
		return index, err
	}
	cache[key] = index
	return index, nil
}

// hasBackend reports whether a Service of a host exists. An unreadable one counts.
func (w *world) hasBackend(ctx context.Context, h servedHost) bool {
	return slices.ContainsFunc(h.backends, func(ref object.Ref) bool {
		service, err := w.findBefore(ctx, ref)
		return service != nil || err != nil
	})
}

// describeLoss compares a host with all objects that will serve it, and returns "" if nothing is lost. An
// object of another kind has its class and certificate elsewhere.
func (h servedHost) describeLoss(later []servedHost) string {
	keepsClass := func(other servedHost) bool { return other.kind != h.kind || overlap(other.classes, h.classes) }
	keepsCertificate := func(other servedHost) bool { return other.kind != h.kind || other.hasCertificate }
	switch {
	case len(later) == 0:
		return "no longer serves " + h.name + ": it had the last rule for that host"
	case len(h.classes) > 0 && !slices.ContainsFunc(later, keepsClass):
		noun := "parent"
		if h.kind == "Ingress" {
			noun = "class"
		}
		return fmt.Sprintf("no longer serves %s through the %s %s", h.name, noun, h.classes[0])
	case h.hasCertificate && !slices.ContainsFunc(later, keepsCertificate):
		return "no longer has a certificate for " + h.name
	}
	return ""
}
