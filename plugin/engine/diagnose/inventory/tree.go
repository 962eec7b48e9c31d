package inventory

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// ReadTree lists all objects of the namespaces. unread names the kinds that the user may not list.
func ReadTree(ctx context.Context, reader *pods.Reader, namespaces []string) (tree pods.Tree, unread []string, err error) {
	served, isComplete, err := reader.ListAllKinds(ctx)
	if err != nil {
		return tree, nil, err
	}
	if !isComplete {
		unread = append(unread, "kinds of unavailable API groups")
	}
	tree = reader.Narrow().ReadTree(ctx, namespaces, served, schema.GroupKind{})
	for _, kind := range tree.ListUnread() {
		if cluster.IsFailedRead(tree.Unread[kind]) && slices.Contains(served, kind) {
			return tree, nil, tree.Unread[kind]
		}
		unread = append(unread, kind.Kind)
	}
	return tree, slices.Compact(unread), nil
}

// ListDependents lists owned objects, each followed by its own. The caller adds the masked reason of a Pod.
func ListDependents(owned []pods.Owned, depth int) (all []facts.Dependent) {
	for _, o := range owned {
		u := o.Unstructured
		status := Judge(state.Entry{}, Found{Object: u}, rules.Judge{}).Status // its reason isn't masked
		d := facts.Dependent{Depth: depth, Kind: u.GetKind(), Name: u.GetName(), Status: status}
		if u.GroupVersionKind().GroupKind() == kinds.Pod {
			d.PodFacts = &facts.PodFacts{Live: u, Created: u.GetCreationTimestamp().Time}
			d.Node = fields.TextAt(u.Object, "spec", "nodeName")
			d.Restarts = readiness.Pod{Unstructured: u}.CountRestarts()
		}
		all = append(all, d)
		all = append(all, ListDependents(o.Dependents, depth+1)...)
	}
	return all
}
