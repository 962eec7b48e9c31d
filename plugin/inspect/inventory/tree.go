package inventory

import (
	"cmp"
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/inspect/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Tree holds objects by the UID of their owners.
type Tree map[types.UID][]*unstructured.Unstructured

// ReadTree lists all objects of the namespaces. unread names the kinds that couldn't be listed.
func ReadTree(ctx context.Context, c *cluster.Client, namespaces []string) (t Tree, unread []string, err error) {
	served, complete, err := c.NamespacedKinds(ctx)
	if !complete {
		unread = append(unread, "kinds of unavailable API groups")
	}
	t = Tree{}
	applications := map[object.Ref]types.UID{}
	members := map[object.Ref][]*unstructured.Unstructured{}
	for _, m := range served {
		for _, namespace := range namespaces {
			if m.GVK.Kind == "Event" || m.GVK.Kind == "Endpoints" { // they have no owners
				break
			}
			found, err := c.List(ctx, m, cluster.ListOptions{Namespace: namespace, MetadataOnly: !m.HasStatus()})
			if apierrors.IsForbidden(err) {
				unread = append(unread, m.GVK.Kind)
			} else if err != nil {
				return nil, nil, err
			}
			for _, u := range found {
				u.SetGroupVersionKind(m.GVK)
				ref := object.RefOf(u.Object)
				if kinds.IsApplication(ref) {
					applications[ref] = u.GetUID()
				} else if app, found := kinds.FindApplication(u); found && len(u.GetOwnerReferences()) == 0 {
					members[app] = append(members[app], u)
				}
				for _, owner := range u.GetOwnerReferences() {
					t[owner.UID] = append(t[owner.UID], u)
				}
			}
		}
	}
	for app, uid := range applications {
		t[uid] = append(t[uid], members[app]...)
	}
	return t, slices.Compact(unread), err
}

// Below lists the dependents of an object, each followed by its own. The caller adds the masked reason of a Pod.
func (t Tree) Below(owner types.UID) []facts.Dependent {
	var all []facts.Dependent
	seen := map[types.UID]bool{owner: true}
	var walk func(types.UID, int)
	walk = func(owner types.UID, depth int) {
		slices.SortFunc(t[owner], func(a, b *unstructured.Unstructured) int {
			return cmp.Or(cmp.Compare(a.GetKind(), b.GetKind()), cmp.Compare(a.GetName(), b.GetName()))
		})
		for _, u := range t[owner] {
			if !seen[u.GetUID()] {
				seen[u.GetUID()] = true
				status := Judge(state.Entry{}, Found{Object: u}, rules.Judge{}).Status // its reason isn't masked
				d := facts.Dependent{Depth: depth, Kind: u.GetKind(), Name: u.GetName(), Status: status}
				if u.GroupVersionKind().GroupKind() == kinds.Pod {
					d.PodFacts = &facts.PodFacts{Live: u, Created: u.GetCreationTimestamp().Time}
					d.Node = fields.TextAt(u.Object, "spec", "nodeName")
					d.Restarts = readiness.Pod{Unstructured: u}.CountRestarts()
				}
				all = append(all, d)
				walk(u.GetUID(), depth+1)
			}
		}
	}
	walk(owner, 1)
	return all
}
