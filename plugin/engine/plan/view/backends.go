package view

import (
	"maps"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// Backend is a Pod or a Service as a selector sees it.
type Backend struct {
	Labels labels.Set
	Spec   map[string]any
	// Ports has names and numbers.
	Ports              sets.Set[string]
	IsReady, IsRunning bool
	// Source is the change of its workload, or nil.
	Source *Change
}

// NewBackend reads a Pod, the template of one, or a Service. body may be nil.
func NewBackend(body map[string]any) Backend {
	spec := fields.MapAt(body, "spec")
	return Backend{
		Labels: kinds.ReadLabels(fields.MapAt(body, "metadata", "labels")),
		Spec:   spec,
		Ports:  links.ListPorts(spec),
	}
}

// Matches reports whether a selector finds it.
func (b Backend) Matches(selector labels.Set) bool {
	return labels.SelectorFromValidatedSet(selector).Matches(b.Labels)
}

// Backends are Pods by their labels.
type Backends struct{ Index kinds.LabelIndex[Backend] }

// NewBackends indexes Pods.
func NewBackends(all ...Backend) (b Backends) {
	for _, one := range all {
		b.Index.Add(one.Labels, one)
	}
	return b
}

// Find returns the Pods that the selector of a Service matches. An empty one matches none.
func (b Backends) Find(selector labels.Set) []Backend {
	if len(selector) == 0 {
		return nil
	}
	return b.Index.Find(labels.SelectorFromValidatedSet(selector))
}

// PredictBackends returns the Pods of a namespace now and after all rollouts. New Pods count as ready.
func (v *View) PredictBackends(namespace string, pods []Pod) (Backends, Backends) {
	var now, later []Backend
	for _, p := range pods {
		b := NewBackend(p.Object)
		c := v.FindChange(p.Owner)
		b.IsReady = readiness.IsPodReady(p.Object)
		b.IsRunning = p.IsRunning()
		b.Source = c
		now = append(now, b)
		switch {
		case c != nil && c.Is(kinds.Pod) && c.IsEdit():
			b.Labels = NewBackend(c.After).Labels
			later = append(later, b)
		case !c.EndsAllPods():
			later = append(later, b)
		case c.CountPodsAfter() > 0:
			later = append(later, b.Replace(c))
		}
	}
	for _, c := range v.GroupWorkloadChanges()[namespace] {
		if c.StartsPods() {
			later = append(later, ListNewBackends(c)...)
		}
	}
	return NewBackends(now...), NewBackends(later...)
}

// Replace returns the Pod of the new template. It keeps the labels and ports that controllers and
// webhooks have added.
func (b Backend) Replace(c *Change) Backend {
	if kinds.Template(c.Ref, c.After) == nil { // a Rollout with the template of another workload
		b.Source = c
		return b
	}
	before := NewBackend(kinds.Template(c.Ref, c.Before))
	after := NewBackend(kinds.Template(c.Ref, c.After))
	added := maps.Clone(b.Labels)
	maps.DeleteFunc(added, func(key, _ string) bool {
		return before.Labels.Has(key) || key == "pod-template-hash" || key == "controller-revision-hash"
	})
	return Backend{
		Labels:    labels.Merge(added, after.Labels),
		Spec:      after.Spec,
		Ports:     b.Ports.Difference(before.Ports).Union(after.Ports),
		IsReady:   true,
		IsRunning: true,
		Source:    c,
	}
}

// ListNewBackends returns the new Pods of a workload that differ in their labels.
func ListNewBackends(c *Change) []Backend {
	b := NewBackend(kinds.Template(c.Ref, c.After))
	b.IsReady = true
	b.IsRunning = true
	b.Source = c
	if !c.Is(kinds.StatefulSet) {
		return slices.Repeat([]Backend{b}, min(c.CountPodsAfter(), 1))
	}
	var out []Backend
	for _, ordinal := range kinds.ListOrdinals(c.After) {
		b.Labels = labels.Merge(b.Labels, labels.Set{
			"statefulset.kubernetes.io/pod-name": c.Ref.Name + "-" + strconv.Itoa(ordinal),
			"apps.kubernetes.io/pod-index":       strconv.Itoa(ordinal),
		})
		out = append(out, b)
	}
	return out
}

// ReadSelector is empty for a Service whose endpoints don't come from Pods.
func ReadSelector(service map[string]any) labels.Set {
	return ListExactLabels(links.FindSelector(object.Ref{Kind: kinds.Service.Kind}, service))
}

// ListExactLabels returns the labels for which a selector, which may be nil, allows one value.
func ListExactLabels(selector labels.Selector) labels.Set {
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

// SelectBackends returns the Pods that get the traffic of a Service.
func SelectBackends(service map[string]any, all Backends) []Backend {
	takesUnready := object.Field(service, "spec", "publishNotReadyAddresses") == true
	return slices.DeleteFunc(all.Find(ReadSelector(service)), func(b Backend) bool {
		return !b.IsReady && (!takesUnready || !b.IsRunning)
	})
}
