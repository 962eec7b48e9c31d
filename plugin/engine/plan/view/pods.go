package view

import (
	"context"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// Counted says which Pods a question is about.
type Counted int

const (
	// Active Pods are neither terminating nor finished. Pending ones count.
	Active Counted = iota
	// Ready Pods are active, and get the traffic of their Services.
	Ready
	// Unfinished Pods may still run, and hold their volumes. Terminating ones count.
	Unfinished
	// ActiveOrFailed Pods may show trouble. Evicted ones count.
	ActiveOrFailed
	// HoldingClaims Pods block the deletion of a PVC. They have a node, and may have finished. Terminating ones
	// only count if they have a finalizer, since the others end by themselves.
	HoldingClaims
)

func (c Counted) has(pod map[string]any) bool {
	switch c {
	case Ready:
		return !kinds.HasEnded(pod) && readiness.IsPodReady(pod)
	case Unfinished:
		return !kinds.HasFinished(pod)
	case ActiveOrFailed:
		return object.Field(pod, "metadata", "deletionTimestamp") == nil && fields.TextAt(pod, "status", "phase") != "Succeeded"
	case HoldingClaims:
		isLeaving := object.Field(pod, "metadata", "deletionTimestamp") != nil && object.Field(pod, "metadata", "finalizers") == nil
		return fields.TextAt(pod, "spec", "nodeName") != "" && !isLeaving
	default:
		return !kinds.HasEnded(pod)
	}
}

// Pod is a live Pod.
type Pod struct {
	*unstructured.Unstructured
	Ref object.Ref
	// Owner is the workload of the Pod, or the Pod itself.
	Owner object.Ref
}

// IsRunning reports whether a Pod has started.
func (p Pod) IsRunning() bool { return fields.TextAt(p.Object, "status", "phase") == "Running" }

// User is a Pod with its links to one object.
type User struct {
	Pod
	Links []links.Link
}

type podKey struct {
	listKey
	counted Counted
}

// podIndex has the Pods of one podKey, sorted.
type podIndex struct {
	all         []Pod
	byLabel     func() *kinds.LabelIndex[Pod]
	byUsed      func() map[object.Ref][]User
	byDirectory func() map[string][]Pod
}

// ListPods returns the Pods of a namespace, sorted. An empty namespace means all namespaces.
func (v *View) ListPods(ctx context.Context, namespace string, counted Counted) ([]Pod, error) {
	index, err := v.indexPods(ctx, namespace, counted)
	return index.all, err
}

// NewPods returns the counted Pods of a list, sorted.
func NewPods(listed []*unstructured.Unstructured, counted Counted) []Pod {
	return newPodIndex(toBodies(kinds.Pod, listed), counted).all
}

// ListSettingUsers is a cheaper ListPods. It may leave out the Pods that refer to no changed ConfigMap or Secret.
func (v *View) ListSettingUsers(ctx context.Context, namespace string, counted Counted) ([]Pod, error) {
	key := newListKey(kinds.Pod, namespace)
	key.isOfSettings = true
	index, err := v.indexList(ctx, key, counted)
	return index.all, err
}

func isUpdate(o *plan.Object) bool { return o != nil && o.Op == plan.OpUpdate }

// IsSetting reports whether an object is a ConfigMap or a Secret.
func IsSetting(ref object.Ref) bool {
	return ref.GroupKind() == kinds.ConfigMap || ref.GroupKind() == kinds.Secret
}

func (v *View) listChangedSettings(namespace string) []string {
	names := sets.New[string]()
	for _, kind := range []schema.GroupKind{kinds.ConfigMap, kinds.Secret} {
		for _, c := range v.ListChangesOf(kind, namespace) {
			names.Insert(c.Ref.Name)
		}
	}
	return sets.List(names)
}

// FindUsers returns the Pods that refer to an object.
func (v *View) FindUsers(ctx context.Context, used object.Ref, counted Counted) ([]User, error) {
	key := newListKey(kinds.Pod, used.Namespace)
	key.isOfSettings = IsSetting(used) && isUpdate(v.changed()[used])
	index, err := v.indexList(ctx, key, counted)
	return index.byUsed()[used], err
}

// FindWriters returns the Pods that write to a directory outside of themselves.
func (v *View) FindWriters(ctx context.Context, namespace, directory string, counted Counted) ([]Pod, error) {
	index, err := v.indexPods(ctx, namespace, counted)
	return index.byDirectory()[directory], err
}

// FindSelected returns the Pods that a Service selects. It sends no request if service is nil or has no selector.
func (v *View) FindSelected(ctx context.Context, ref object.Ref, service map[string]any, counted Counted) ([]Pod, error) {
	selector := links.FindSelector(ref, service)
	if selector == nil {
		return nil, nil
	}
	index, err := v.indexPods(ctx, ref.Namespace, counted)
	return index.byLabel().Find(selector), err
}

func (v *View) indexPods(ctx context.Context, namespace string, counted Counted) (*podIndex, error) {
	return v.indexList(ctx, newListKey(kinds.Pod, namespace), counted)
}

func (v *View) indexList(ctx context.Context, key listKey, counted Counted) (*podIndex, error) {
	index, err := v.pods.Get(podKey{key, counted}, func() (*podIndex, error) {
		all, err := v.list(ctx, key)
		return newPodIndex(all, counted), err
	})
	v.noteGap(err)
	return index, err
}

func newPodIndex(bodies Bodies, counted Counted) *podIndex {
	var all []Pod
	for ref, body := range bodies {
		if counted.has(body) {
			u := &unstructured.Unstructured{Object: body}
			all = append(all, Pod{Unstructured: u, Ref: ref, Owner: kinds.GuessOwner(u)})
		}
	}
	slices.SortFunc(all, func(a, b Pod) int { return object.CompareRefs(a.Ref, b.Ref) })
	return &podIndex{
		all:         all,
		byLabel:     sync.OnceValue(func() *kinds.LabelIndex[Pod] { return indexLabels(all) }),
		byUsed:      sync.OnceValue(func() map[object.Ref][]User { return indexUsers(all) }),
		byDirectory: sync.OnceValue(func() map[string][]Pod { return indexDirectories(all) }),
	}
}

func indexLabels(all []Pod) *kinds.LabelIndex[Pod] {
	index := &kinds.LabelIndex[Pod]{}
	for _, p := range all {
		index.Add(p.GetLabels(), p)
	}
	return index
}

func indexUsers(all []Pod) map[object.Ref][]User {
	index := map[object.Ref][]User{}
	for _, p := range all {
		byTarget := map[object.Ref][]links.Link{}
		for _, l := range links.FindInPod(p.Object) {
			byTarget[l.Target] = append(byTarget[l.Target], l)
		}
		for target, found := range byTarget {
			index[target] = append(index[target], User{Pod: p, Links: found})
		}
	}
	return index
}

func indexDirectories(all []Pod) map[string][]Pod {
	index := map[string][]Pod{}
	for _, p := range all {
		for _, directory := range kinds.ListWrittenDirectories(kinds.PodSpec(p.Ref, p.Object)) {
			index[directory] = append(index[directory], p)
		}
	}
	return index
}
