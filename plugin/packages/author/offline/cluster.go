package offline

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/confine"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/output"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/snapshot"
)

// Cluster stores objects in memory. Several goroutines may use it.
type Cluster struct {
	set *hook.Set

	mu       sync.Mutex
	objects  map[object.Ref]map[string]any
	recorded map[string]map[string]snapshot.Snapshot // hook → binding; nil without a recording
	steps    []Step
}

var (
	_ hook.Source = (*Cluster)(nil)
	_ hook.Sink   = (*Cluster)(nil)
)

// Step is one completed operation.
type Step struct {
	Operation output.Operation
	// Before and After are the object before and after the operation. Each is nil if the object
	// didn't exist. They are the same map if nothing changed.
	Before, After map[string]any
}

// New returns a cluster with the given objects, for the hooks of a set.
func New(set *hook.Set, objects []map[string]any) *Cluster {
	c := &Cluster{set: set, objects: map[object.Ref]map[string]any{}}
	for _, body := range objects {
		c.objects[object.RefOf(body)] = body
	}
	return c
}

// Snapshot returns the recorded snapshot of a binding. Without a recording, it takes the
// snapshot from the objects.
func (c *Cluster) Snapshot(ctx context.Context, id, name string) (snapshot.Snapshot, error) {
	k, err := c.binding(id, name)
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.recorded != nil {
		taken, ok := c.recorded[id][name]
		if !ok {
			return nil, fmt.Errorf("binding %q of hook %s: the recording has no snapshot for this binding", name, id)
		}
		return taken, nil
	}
	return snapshot.Take(ctx, k, c.listForBinding(k))
}

func (c *Cluster) binding(id, name string) (*binding.Kubernetes, error) {
	h := cmp.Or(c.set.Find(id), c.set.FindReady(id))
	if h == nil {
		return nil, fmt.Errorf("there is no hook %q", id)
	}
	k := h.Config.FindKubernetes(name)
	if k == nil {
		return nil, fmt.Errorf("hook %s has no kubernetes binding %q", id, name)
	}
	return k, nil
}

// listForBinding lists the objects with the kind of a binding, sorted by reference.
func (c *Cluster) listForBinding(k *binding.Kubernetes) []map[string]any {
	var bodies []map[string]any
	for _, ref := range c.refs() {
		body := c.objects[ref]
		if isKind(body, k.APIVersion, k.Kind) && c.inChosenNamespace(k, ref.Namespace) {
			bodies = append(bodies, body)
		}
	}
	return bodies
}

func (c *Cluster) refs() []object.Ref {
	refs := make([]object.Ref, 0, len(c.objects))
	for ref := range c.objects {
		refs = append(refs, ref)
	}
	slices.SortFunc(refs, object.CompareRefs)
	return refs
}

// inChosenNamespace reports whether the labels of a namespace match the binding. It returns
// true if the binding doesn't select namespaces by labels.
func (c *Cluster) inChosenNamespace(k *binding.Kubernetes, namespace string) bool {
	if k.NamespaceLabels == nil || slices.Contains(k.Namespaces, namespace) {
		return true
	}
	body, ok := c.objects[object.Ref{Kind: "Namespace", Name: namespace}]
	if !ok {
		return false
	}
	metadata, _ := body["metadata"].(map[string]any)
	all, _ := metadata["labels"].(map[string]any)
	set := labels.Set{}
	for key, value := range all {
		set[key], _ = value.(string)
	}
	return k.NamespaceLabels.Matches(set)
}

// Do applies an operation to the objects.
func (c *Cluster) Do(ctx context.Context, o output.Operation) error {
	if err := c.checkReach(o); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	ref, live := c.find(o)
	next, err := o.Effect(ctx, live)
	if err != nil {
		return err
	}
	if next == nil {
		delete(c.objects, ref)
	} else {
		c.objects[object.RefOf(next)] = next
	}
	c.steps = append(c.steps, Step{Operation: o, Before: live, After: next})
	return nil
}

// checkReach returns an error for operations that a controller would reject.
func (c *Cluster) checkReach(o output.Operation) error {
	if !o.Confined || c.set.Space == nil {
		return nil
	}
	gv, _ := schema.ParseGroupVersion(o.APIVersion) // already parsed with the operation
	ofCluster, err := c.set.Space.ClusterScoped(gv.WithKind(o.Kind).GroupKind(), gv.Version)
	if ofCluster {
		err = confine.HookError{}
	}
	return err
}

// find returns the object of an operation. The kind may be written in any valid form.
func (c *Cluster) find(o output.Operation) (object.Ref, map[string]any) {
	for _, ref := range c.refs() {
		body := c.objects[ref]
		if ref.Name == o.Name && ref.Namespace == o.Namespace && isGroupKind(body, o.APIVersion, o.Kind) {
			return ref, body
		}
	}
	return object.Ref{}, nil
}

// Steps lists the completed operations in their order.
func (c *Cluster) Steps() []Step {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.steps)
}

// Objects lists the current objects by kind, namespace and name.
func (c *Cluster) Objects() []map[string]any {
	c.mu.Lock()
	defer c.mu.Unlock()
	all := make([]map[string]any, 0, len(c.objects))
	for _, ref := range c.refs() {
		all = append(all, c.objects[ref])
	}
	return all
}
