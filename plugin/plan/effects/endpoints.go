package effects

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// backend is a Pod or a Service as a selector sees it.
type backend struct {
	labels labels.Set
	spec   map[string]any
	// ports has names and numbers.
	ports          sets.Set[string]
	ready, running bool
	// source is the change of its workload, or nil.
	source *change
}

func newBackend(body map[string]any) backend {
	spec := fields.MapAt(body, "spec")
	return backend{
		labels: kinds.ReadLabels(fields.MapAt(body, "metadata", "labels")),
		spec:   spec,
		ports:  links.ListPorts(spec),
	}
}

// findLostEndpoints reports the Services that have ready Pods, and lose all of them or a port.
func findLostEndpoints(ctx context.Context, w *world) []finding {
	if w.comparesFiles {
		return w.findUnmatchedServices()
	}
	var out []finding
	namespaces, suspects := w.groupByNamespace(func(c *change) bool { return mayLoseEndpoints(c) || movesPorts(c) })
	for _, namespace := range namespaces {
		services, err := w.listBefore(ctx, kinds.Service, namespace)
		var pods []pod
		if len(services) > 0 {
			var podsErr error
			pods, podsErr = w.listPods(ctx, namespace)
			if podsErr != nil {
				pods = nil
				err = podsErr
			}
		}
		for _, c := range suspects[namespace] {
			if err != nil && mayLoseEndpoints(c) {
				out = append(out, notChecked(c.Ref, "lost endpoints", err))
			}
		}
		now, later := w.predictBackends(namespace, pods)
		for _, ref := range sortRefs(services) {
			out = append(out, w.checkService(ref, services[ref], now, later)...)
		}
	}
	return out
}

func mayLoseEndpoints(c *change) bool {
	if c.is(kinds.Service) {
		return c.isEdit() &&
			(c.differsAt("spec", "selector") || !listTargetNames(c.before).IsSuperset(listTargetNames(c.after)))
	}
	if !runsContinuously(c.Ref) || c.countPodsBefore() == 0 {
		return false
	}
	before := newBackend(kinds.Template(c.Ref, c.before))
	after := newBackend(kinds.Template(c.Ref, c.after))
	return c.countPodsAfter() == 0 || !after.matches(before.labels) ||
		slices.ContainsFunc(before.ports.Difference(after.ports).UnsortedList(), func(port string) bool { return !links.IsNumber(port) })
}

func listTargetNames(service map[string]any) sets.Set[string] {
	names := sets.New[string]()
	for _, port := range fields.MapsAt(fields.MapAt(service, "spec"), "ports") {
		names.Insert(fields.TextAt(port, "targetPort"))
	}
	return names.Delete("")
}

func (b backend) matches(selector labels.Set) bool {
	return labels.SelectorFromValidatedSet(selector).Matches(b.labels)
}

// predictBackends returns the Pods of a namespace now and after all rollouts. New Pods count as ready.
func (w *world) predictBackends(namespace string, pods []pod) (backends, backends) {
	var now, later []backend
	for _, p := range pods {
		b := newBackend(p.body)
		c := w.changed[p.owner]
		b.ready = readiness.IsPodReady(p.body)
		b.running = p.isRunning()
		b.source = c
		now = append(now, b)
		switch {
		case c != nil && c.is(kinds.Pod) && c.isEdit():
			b.labels = newBackend(c.after).labels
			later = append(later, b)
		case !c.endsAllPods():
			later = append(later, b)
		case c.countPodsAfter() > 0:
			later = append(later, b.replace(c))
		}
	}
	for _, c := range w.workloadChanges[namespace] {
		if c.startsPods() {
			later = append(later, listNewBackends(c)...)
		}
	}
	return newBackends(now...), newBackends(later...)
}

// replace returns the Pod of the new template. It keeps the labels and ports that controllers and
// webhooks have added.
func (b backend) replace(c *change) backend {
	if kinds.Template(c.Ref, c.after) == nil { // a Rollout with the template of another workload
		b.source = c
		return b
	}
	before := newBackend(kinds.Template(c.Ref, c.before))
	after := newBackend(kinds.Template(c.Ref, c.after))
	added := maps.Clone(b.labels)
	maps.DeleteFunc(added, func(key, _ string) bool {
		return before.labels.Has(key) || key == "pod-template-hash" || key == "controller-revision-hash"
	})
	return backend{labels.Merge(added, after.labels), after.spec, b.ports.Difference(before.ports).Union(after.ports), true, true, c}
}

func listNewBackends(c *change) []backend {
	b := newBackend(kinds.Template(c.Ref, c.after))
	b.ready = true
	b.running = true
	b.source = c
	if !c.is(kinds.StatefulSet) {
		return slices.Repeat([]backend{b}, min(c.countPodsAfter(), 1))
	}
	var out []backend
	for _, ordinal := range kinds.ListOrdinals(c.after) {
		b.labels = labels.Merge(b.labels, labels.Set{
			"statefulset.kubernetes.io/pod-name": c.Ref.Name + "-" + strconv.Itoa(ordinal), "apps.kubernetes.io/pod-index": strconv.Itoa(ordinal),
		})
		out = append(out, b)
	}
	return out
}

// readSelector is empty for a Service whose endpoints don't come from Pods.
func readSelector(service map[string]any) labels.Set {
	return listExactLabels(links.FindSelector(newRef(kinds.Service, "", ""), service))
}

// listExactLabels returns the labels for which a selector, which may be nil, allows one value.
func listExactLabels(selector labels.Selector) labels.Set {
	if selector == nil {
		return nil
	}
	exact := labels.Set{}
	requirements, _ := selector.Requirements()
	for _, r := range requirements {
		if value, isExact := selector.RequiresExactMatch(r.Key()); isExact {
			exact[r.Key()] = value
		}
	}
	return exact
}

// selectBackends returns the Pods that get the traffic of a Service.
func selectBackends(service map[string]any, all backends) []backend {
	takesUnready := object.Field(service, "spec", "publishNotReadyAddresses") == true
	return slices.DeleteFunc(all.find(readSelector(service)), func(b backend) bool {
		return !b.ready && (!takesUnready || !b.running)
	})
}

func (w *world) checkService(ref object.Ref, before map[string]any, now, later backends) []finding {
	after := before
	own := w.changed[ref]
	if own != nil {
		after = own.after
	}
	served := selectBackends(before, now)
	selector := readSelector(after)
	if len(served) == 0 || len(selector) == 0 {
		return nil
	}
	first := selectBackends(after, now)
	last := selectBackends(after, later)
	var text string
	report := warn
	all := describeAll(len(served), "ready Pod")
	switch {
	case len(last) == 0 && w.mayOperatorLabel(ref.Namespace, selector, served[0]):
	case len(last) == 0 && w.mayLabelItself(selector, served[0]):
		report = inform
		text = fmt.Sprintf("loses %s until a new Pod labels itself with %s", all, findUnmatched(selector, later))
	case len(last) == 0 && len(later.find(selector)) > 0:
		text = fmt.Sprintf("loses %s: no Pod with %s is ready", all, selector)
	case len(last) == 0:
		text = fmt.Sprintf("loses %s: no Pod will have %s", all, findUnmatched(selector, later))
		if len(first) == 0 {
			text = fmt.Sprintf("loses %s: no Pod has %s", all, findUnmatched(selector, later))
		}
	case own != nil && own.Handover.AwaitsPodsOf(ref) && slices.ContainsFunc(served, backend.staysForHandover):
		text = describeLostPorts(before, after, served, last, last)
	case len(first) == 0:
		text = fmt.Sprintf("loses %s until the rollout has a ready Pod with %s",
			all, findUnmatched(selector, newBackends(served...))) + explainEarlyMove(own)
	default:
		text = cmp.Or(describeLostPorts(before, after, served, first, last), describeMovedPorts(before, after, first, last))
	}
	if text == "" {
		return nil
	}
	f := report(ref, "%s", text).causedBy(listCauses(own, served)...)
	f.quoted = before
	return []finding{f}
}

// listCauses returns the change of a Service, or else the changes of its workloads.
func listCauses(service *change, served []backend) []*change {
	if service != nil && (mayLoseEndpoints(service) || movesPorts(service)) {
		return []*change{service}
	}
	var causes []*change
	seen := map[*change]bool{nil: true}
	for _, b := range served {
		if !seen[b.source] {
			causes = append(causes, b.source)
			seen[b.source] = true
		}
	}
	return causes
}

// findUnmatched returns the labels of a selector that no Pod has, or else the whole selector.
func findUnmatched(selector labels.Set, pods backends) labels.Set {
	unmatched := maps.Clone(selector)
	maps.DeleteFunc(unmatched, func(key, value string) bool { return pods.index.Has(key, value) })
	if len(unmatched) == 0 {
		return selector
	}
	return unmatched
}

// mayOperatorLabel reports whether the plan writes a custom resource with all values that a selector
// newly asks for. Its operator probably gives them to its Pods.
func (w *world) mayOperatorLabel(namespace string, selector labels.Set, served backend) bool {
	values := slices.Collect(maps.Values(findUnmatched(selector, newBackends(served))))
	return slices.ContainsFunc(w.creators.index().findByName(object.Ref{
		Namespace: namespace,
		Name:      slices.Max(values),
	}), func(ref object.Ref) bool {
		c := w.changed[ref]
		isUnknown := func(value string) bool { return value != ref.Name && !mentions(c.after["spec"], value) }
		return c != nil && ref.Namespace == namespace && mayHaveOperator(ref) && !slices.ContainsFunc(values, isUnknown)
	})
}

// mayLabelItself reports whether a selector only asks for additional labels, and the Pods restart
// with the right to change Pods. Leaders often mark themselves in this way.
func (w *world) mayLabelItself(selector labels.Set, served backend) bool {
	c := served.source
	if c == nil || !c.startsPods() {
		return false
	}
	lacksUnmatchedKeys := !slices.ContainsFunc(slices.Collect(maps.Keys(findUnmatched(selector, newBackends(served)))), served.labels.Has)
	if !lacksUnmatchedKeys {
		return false
	}
	account := readAccount(c.Ref, kinds.PodSpec(c.Ref, c.after))
	pods := newRef(kinds.Pod, c.Ref.Namespace, "")
	return w.creators.isGranted(account, "patch", pods) || w.creators.isGranted(account, "update", pods)
}

// describeLostPorts names the ports that work now, and whose named target port will be missing.
func describeLostPorts(before, after map[string]any, served, first, last []backend) string {
	resolves := func(port map[string]any, pods []backend) bool {
		name := fields.TextAt(port, "targetPort")
		return name == "" || slices.ContainsFunc(pods, func(b backend) bool { return b.ports.Has(name) })
	}
	var lost []string
	for _, port := range fields.MapsAt(fields.MapAt(after, "spec"), "ports") {
		worked := slices.ContainsFunc(fields.MapsAt(fields.MapAt(before, "spec"), "ports"), func(old map[string]any) bool {
			return (object.Equal(old["port"], port["port"]) || old["name"] == port["name"]) && resolves(old, served)
		})
		switch {
		case worked && !resolves(port, last):
			lost = append(lost, fmt.Sprintf("port %v: no Pod will have a port named %s",
				port["port"], port["targetPort"]))
		case worked && !resolves(port, first):
			lost = append(lost, fmt.Sprintf("port %v until the rollout has a ready Pod with a port named %s",
				port["port"], port["targetPort"]))
		}
	}
	if len(lost) == 0 {
		return ""
	}
	return "loses " + wording.List(lost, maxNames)
}
