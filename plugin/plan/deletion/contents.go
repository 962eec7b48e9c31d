package deletion

import (
	"context"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// maxParallelLists limits the kinds of a Namespace that are listed at the same time.
const maxParallelLists = 16

// contents are the objects in a Namespace, or those of a definition.
type contents struct {
	notes []string
	// kept has the objects that an annotation protects, and recorded those of other manifests.
	kept     []object.Ref
	recorded map[string][]object.Ref
	// dependents are claims and the objects of other users.
	dependents []plan.Dependent
	// untracked counts the objects of users that no record lists.
	untracked int
	// objects is the content of a Namespace. isComplete is set if all kinds were listed.
	objects    map[object.Ref]*unstructured.Unstructured
	isComplete bool
}

// kindLister lists the kinds of a cluster. cluster.Client implements it.
type kindLister interface {
	NamespacedKinds(ctx context.Context) (kinds []cluster.Mapping, complete bool, err error)
}

// readContents looks into a Namespace or a definition. Other objects have no contents.
func (c *check) readContents(ctx context.Context, o *plan.Object) contents {
	switch {
	case !o.IsRemovedFromFiles():
	case kinds.IsDefinition(o.Ref):
		return c.readDefinition(ctx, o)
	case o.Ref.GroupKind() == namespaceKind:
		return c.readNamespace(ctx, o.Ref.Name)
	}
	return contents{}
}

func (c *check) readDefinition(ctx context.Context, o *plan.Object) (inside contents) {
	kind := kinds.ReadDefinition(o.Live).GroupKind
	objects, err := c.list(ctx, kind, "")
	if err != nil {
		return contents{notes: []string{fmt.Sprintf("deleting it also deletes every %s; counting them failed: %v", kind.Kind, err)}}
	}
	c.sort(ctx, &inside, kind, objects)
	inside.notes = []string{"deleting it also deletes " + wording.Count(len(objects), "object") + " of its kind"}
	return inside
}

func (c *check) readNamespace(ctx context.Context, name string) (inside contents) {
	const all = "deleting it also deletes all objects in it"
	lister, ok := c.Cluster.(kindLister)
	if !ok {
		return contents{notes: []string{all}}
	}
	served, complete, err := lister.NamespacedKinds(ctx)
	if err != nil {
		return contents{notes: []string{all + "; listing them failed: " + err.Error()}}
	}
	results := make([]listResult, len(served))
	var lists errgroup.Group
	lists.SetLimit(maxParallelLists)
	for i, m := range served {
		lists.Go(func() error {
			options := cluster.ListOptions{Namespace: name, MetadataOnly: m.GVK.GroupKind() != claimKind}
			results[i].objects, results[i].err = c.Cluster.List(ctx, m, options)
			return results[i].err // the other kinds are still counted
		})
	}
	complete = lists.Wait() == nil && complete
	var claims []*unstructured.Unstructured
	inside.objects, inside.isComplete = map[object.Ref]*unstructured.Unstructured{}, complete
	for i, m := range served {
		for _, u := range results[i].objects {
			inside.objects[object.Ref{Group: m.GVK.Group, Kind: m.GVK.Kind, Namespace: name, Name: u.GetName()}] = u
		}
		c.sort(ctx, &inside, m.GVK.GroupKind(), results[i].objects)
		if m.GVK.GroupKind() == claimKind {
			claims = slices.DeleteFunc(results[i].objects, isEphemeral)
		}
	}
	inside.notes = []string{describeUntracked(inside.untracked, complete)}
	if len(claims) > 0 {
		inside.notes = append(inside.notes, "deleting it also deletes "+describeClaims(claims))
	}
	return inside
}

// sort adds the objects of one kind to the contents.
func (c *check) sort(ctx context.Context, inside *contents, kind schema.GroupKind, objects []*unstructured.Unstructured) {
	for _, u := range objects {
		ref := object.Ref{Group: kind.Group, Kind: kind.Kind, Namespace: u.GetNamespace(), Name: u.GetName()}
		controlled := metav1.GetControllerOf(u) != nil // controllers also copy annotations
		if !controlled && prune.HasKeepMark(u.Object) {
			inside.kept = append(inside.kept, ref)
		}
		switch {
		case c.isRecorded(ref) || isMadeByCluster(ref):
			continue
		case controlled && (kind != claimKind || isEphemeral(u)):
			continue
		case controlled:
		case c.addRecorded(ctx, inside, ref):
		default:
			inside.untracked++
		}
		if kind != kinds.Pod {
			inside.dependents = append(inside.dependents, newDependent(u, kind))
		}
	}
}

// addRecorded adds an object if a manifest outside the run records it.
func (c *check) addRecorded(ctx context.Context, inside *contents, ref object.Ref) (added bool) {
	manifest, err := c.FindHolder(ctx, ref)
	if err != nil {
		c.noteUnchecked("the records of other manifests", err)
	}
	if manifest == "" {
		return false
	}
	if inside.recorded == nil {
		inside.recorded = map[string][]object.Ref{}
	}
	inside.recorded[manifest] = append(inside.recorded[manifest], ref)
	return true
}

// isRecorded reports whether a record of the run lists an object.
func (c *check) isRecorded(ref object.Ref) bool {
	return slices.ContainsFunc(c.plan.Manifests, func(m plan.Manifest) bool {
		if m.Record == nil {
			return false
		}
		_, listed := m.Record.Find(ref)
		return listed
	})
}

// isMadeByCluster reports whether the cluster creates an object without giving it an owner.
func isMadeByCluster(ref object.Ref) bool {
	switch ref.GroupKind().String() {
	case "ServiceAccount":
		return ref.Name == "default"
	case "ConfigMap":
		return ref.Name == "kube-root-ca.crt"
	case "Event", "Event.events.k8s.io", "Endpoints":
		return true
	}
	return false
}

func describeUntracked(count int, complete bool) string {
	switch {
	case count == 0 && complete:
		return "it contains no untracked objects"
	case count == 0:
		return "deleting it also deletes all objects in it; found no untracked objects, but not all kinds could be read"
	case complete:
		return "deleting it also deletes " + wording.Count(count, "untracked object")
	}
	return "deleting it also deletes at least " + wording.Count(count, "untracked object")
}

type listResult struct {
	objects []*unstructured.Unstructured
	err     error
}

// list returns complete claims, and only the metadata of other kinds.
func (c *check) list(ctx context.Context, kind schema.GroupKind, namespace string) ([]*unstructured.Unstructured, error) {
	m, err := c.Cluster.Mapping(ctx, kind, "")
	if err != nil {
		return nil, err
	}
	return c.Cluster.List(ctx, m, cluster.ListOptions{Namespace: namespace, MetadataOnly: kind != claimKind})
}
