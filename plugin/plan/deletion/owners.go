package deletion

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// maxOwnerDepth limits a chain of owners, which may be a cycle.
const maxOwnerDepth = 8

var (
	podKind         = schema.GroupKind{Kind: "Pod"}
	claimKind       = schema.GroupKind{Kind: "PersistentVolumeClaim"}
	namespaceKind   = schema.GroupKind{Kind: "Namespace"}
	statefulSetKind = schema.GroupKind{Group: "apps", Kind: "StatefulSet"}
)

// lists lists each kind once for each namespace. It isn't safe for concurrent use.
type lists struct {
	cluster Reader
	done    map[listKey]listResult
}

type listKey struct {
	kind      schema.GroupKind
	namespace string
}

type listResult struct {
	objects []*unstructured.Unstructured
	err     error
}

func newLists(c Reader) *lists { return &lists{cluster: c, done: map[listKey]listResult{}} }

// list returns complete Pods and claims, and only the metadata of other kinds.
func (l *lists) list(ctx context.Context, kind schema.GroupKind, namespace string) ([]*unstructured.Unstructured, error) {
	key := listKey{kind, namespace}
	result, known := l.done[key]
	if !known {
		var m cluster.Mapping
		if m, result.err = l.cluster.Mapping(ctx, kind, ""); result.err == nil {
			options := cluster.ListOptions{MetadataOnly: kind != podKind && kind != claimKind}
			if m.Namespaced {
				options.Namespace = namespace
			}
			result.objects, result.err = l.cluster.List(ctx, m, options)
		}
		l.done[key] = result
	}
	return result.objects, result.err
}

// findOwner returns the owner that a reference names, or nil if it no longer exists.
func (l *lists) findOwner(ctx context.Context, namespace string, ref metav1.OwnerReference) (*unstructured.Unstructured, error) {
	all, err := l.list(ctx, schema.FromAPIVersionAndKind(ref.APIVersion, ref.Kind).GroupKind(), namespace)
	if i := slices.IndexFunc(all, func(u *unstructured.Unstructured) bool { return u.GetUID() == ref.UID }); i >= 0 {
		return all[i], nil
	}
	return nil, err
}

// ancestry follows the owners of objects upward to the objects of a plan.
type ancestry struct {
	lists *lists
	// planned are the objects at which a chain ends. stays has the other objects of the plan, whose
	// owners aren't read.
	planned map[types.UID]*plan.Object
	stays   map[types.UID]bool
}

func newAncestry(l *lists, p *plan.Plan, planned map[types.UID]*plan.Object) ancestry {
	a := ancestry{lists: l, planned: planned, stays: map[types.UID]bool{}}
	for _, o := range slices.Concat(p.Objects, p.Omitted) {
		a.stays[o.UID] = planned[o.UID] == nil && len((&unstructured.Unstructured{Object: o.Live}).GetOwnerReferences()) == 0
	}
	return a
}

// findRoots returns the planned objects at which the chains of an object's owners end. gone is false
// if the object has no owner, or if a chain ends elsewhere. An owner that no longer exists counts as
// gone, because the cluster then deletes its dependents.
func (a ancestry) findRoots(ctx context.Context, u *unstructured.Unstructured, depth int) (roots []*plan.Object, gone bool, err error) {
	refs := u.GetOwnerReferences()
	if len(refs) == 0 || depth == maxOwnerDepth {
		return nil, false, nil
	}
	for _, ref := range refs {
		if o := a.planned[ref.UID]; o != nil {
			roots = append(roots, o)
			continue
		}
		if a.stays[ref.UID] {
			return nil, false, nil
		}
		owner, err := a.lists.findOwner(ctx, u.GetNamespace(), ref)
		if err != nil {
			return nil, false, err
		}
		if owner == nil {
			continue
		}
		above, gone, err := a.findRoots(ctx, owner, depth+1)
		if !gone {
			return nil, false, err
		}
		roots = append(roots, above...)
	}
	return roots, true, nil
}
