package pods

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Tree has objects by their owners. It is the only way to follow owner references downwards.
type Tree struct {
	branches []*branch
	// Unread has the error of each kind that couldn't be listed.
	Unread map[schema.GroupKind]error
}

// Owned is an object with the objects that it owns.
type Owned struct {
	*unstructured.Unstructured
	Dependents []Owned
}

// branch has the objects of one kind and namespace.
type branch struct {
	byOwner map[types.UID][]*unstructured.Unstructured
	// byApplication has the objects without an owner reference that have the label of an Application.
	byApplication map[object.Ref][]*unstructured.Unstructured
	ownerKinds    sets.Set[schema.GroupKind]
}

type branchKey struct {
	links.Scope
	// isLink is set for a kind that only connects a workload with its Pods. Its metadata is enough.
	isLink bool
}

// ReadTree lists kinds in namespaces. It then lists the kinds of their owners, until the chains end or reach the kind
// top. So it finds the Pods of a custom resource without knowing the kinds in between. It doesn't look for the
// owners of Pods that are ready without a restart.
func (r *Reader) ReadTree(ctx context.Context, namespaces []string, wanted []schema.GroupKind, top schema.GroupKind) Tree {
	tree := Tree{Unread: map[schema.GroupKind]error{}}
	seen := sets.New[links.Scope]()
	var due []branchKey
	add := func(kind schema.GroupKind, namespace string, isLink bool) {
		scope := links.Scope{Kind: kind, Namespace: namespace}
		if !seen.Has(scope) {
			seen.Insert(scope)
			due = append(due, branchKey{Scope: scope, isLink: isLink})
		}
	}
	for _, namespace := range namespaces {
		for _, kind := range wanted {
			add(kind, namespace, false)
		}
	}
	for len(due) > 0 {
		keys := due
		due = nil
		branches := make([]*branch, len(keys))
		errs := cluster.TryEach(keys, func(i int, key branchKey) (err error) {
			branches[i], err = r.readBranch(ctx, key)
			return err
		})
		for i, key := range keys {
			if errs[i] != nil {
				tree.Unread[key.Kind] = errs[i]
			}
			tree.branches = append(tree.branches, branches[i])
			for kind := range branches[i].ownerKinds.Clone().Delete(top) {
				add(kind, key.Namespace, kind == kinds.ReplicaSet)
			}
		}
	}
	tree.branches = slice.Filter(tree.branches, func(b *branch) bool { return len(b.byOwner)+len(b.byApplication) > 0 })
	return tree
}

func (r *Reader) readBranch(ctx context.Context, key branchKey) (*branch, error) {
	return r.branches.Get(key, func() (*branch, error) {
		items, err := r.listBranch(ctx, key)
		return newBranch(items), err
	})
}

func (r *Reader) listBranch(ctx context.Context, key branchKey) ([]*unstructured.Unstructured, error) {
	findMapping := func() (cluster.Mapping, error) { return r.findMapping(ctx, key.Kind) }
	m, err := findMapping()
	if err != nil || !m.Namespaced {
		return nil, dropAnswer(err)
	}
	hasStatus := m.HasStatus() || readiness.NeedsStatus(key.Kind)
	return r.listServed(ctx, cluster.ListOptions{Namespace: key.Namespace, MetadataOnly: key.isLink || !hasStatus}, findMapping)
}

func newBranch(items []*unstructured.Unstructured) *branch {
	b := &branch{
		byOwner:       map[types.UID][]*unstructured.Unstructured{},
		byApplication: map[object.Ref][]*unstructured.Unstructured{},
		ownerKinds:    sets.New[schema.GroupKind](),
	}
	for _, u := range items {
		owners := u.GetOwnerReferences()
		app, isMember := kinds.FindApplication(u)
		if isMember && len(owners) == 0 && !kinds.IsApplication(object.RefOf(u.Object)) {
			b.byApplication[app] = append(b.byApplication[app], u)
		}
		for _, owner := range owners {
			b.byOwner[owner.UID] = append(b.byOwner[owner.UID], u)
			if !isUntroubledPod(u) {
				b.ownerKinds.Insert(schema.FromAPIVersionAndKind(owner.APIVersion, owner.Kind).GroupKind())
			}
		}
	}
	return b
}

func isUntroubledPod(u *unstructured.Unstructured) bool {
	if u.GroupVersionKind().GroupKind() != kinds.Pod {
		return false
	}
	hasSucceeded := fields.TextAt(u.Object, "status", "phase") == "Succeeded"
	return hasSucceeded || (readiness.IsPodReady(u.Object) && readiness.Pod{Unstructured: u}.CountRestarts() == 0)
}

// ListOwned returns the objects that an object owns, sorted by kind and name. Each object appears once.
func (t Tree) ListOwned(owner *unstructured.Unstructured) []Owned {
	return t.listUnseen(owner, sets.New(owner.GetUID()))
}

func (t Tree) listUnseen(owner *unstructured.Unstructured, seen sets.Set[types.UID]) (all []Owned) {
	uid := owner.GetUID()
	ref := object.RefOf(owner.Object)
	var items []*unstructured.Unstructured
	for _, b := range t.branches {
		items = append(items, b.byOwner[uid]...)
		items = append(items, b.byApplication[ref]...)
	}
	slices.SortFunc(items, func(a, b *unstructured.Unstructured) int {
		return cmp.Or(cmp.Compare(a.GetKind(), b.GetKind()), cmp.Compare(a.GetName(), b.GetName()))
	})
	for _, u := range items {
		if !seen.Has(u.GetUID()) {
			seen.Insert(u.GetUID())
			all = append(all, Owned{Unstructured: u, Dependents: t.listUnseen(u, seen)})
		}
	}
	return all
}

// ListPods returns the Pods among some objects and their dependents.
func ListPods(all []Owned) (found []readiness.Pod) {
	for _, o := range all {
		if o.GroupVersionKind().GroupKind() == kinds.Pod {
			found = append(found, readiness.Pod{Unstructured: o.Unstructured})
		}
		found = append(found, ListPods(o.Dependents)...)
	}
	return found
}

// ListUnread returns the keys of Unread, sorted.
func (t Tree) ListUnread() []schema.GroupKind {
	return slices.SortedFunc(maps.Keys(t.Unread), func(a, b schema.GroupKind) int { return cmp.Compare(a.String(), b.String()) })
}
