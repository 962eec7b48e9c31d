package planner

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/prune"
)

// countObjectsOfKind counts the objects of a definition. kept has the objects that an annotation
// protects from deletion.
func countObjectsOfKind(ctx context.Context, c Reader, o *plan.Object) (note string, kept []object.Ref) {
	group, _, _ := unstructured.NestedString(o.Live, "spec", "group")
	kind, _, _ := unstructured.NestedString(o.Live, "spec", "names", "kind")
	m, err := c.Mapping(ctx, schema.GroupKind{Group: group, Kind: kind}, "")
	if err != nil {
		return fmt.Sprintf("deleting it also deletes every %s; counting them failed: %v", kind, err), nil
	}
	objects, err := c.List(ctx, m, cluster.ListOptions{MetadataOnly: true})
	kept = findKeptByAnnotation(objects, m)
	switch {
	case err != nil:
		return fmt.Sprintf("deleting it also deletes every %s; counting them failed: %v", kind, err), nil
	case len(objects) == 1:
		return "deleting it also deletes 1 object of its kind", kept
	default:
		return fmt.Sprintf("deleting it also deletes %d objects of its kind", len(objects)), kept
	}
}

// recordedRefs returns the objects that the records of the run list.
func recordedRefs(out *plan.Plan) map[object.Ref]bool {
	refs := map[object.Ref]bool{}
	for _, m := range out.Manifests {
		if m.Record == nil {
			continue
		}
		for _, e := range m.Record.Entries {
			refs[e.Key.Ref()] = true
		}
	}
	return refs
}

// kindLister lists the kinds of a cluster. cluster.Client implements it.
type kindLister interface {
	NamespacedKinds(ctx context.Context) (kinds []cluster.Mapping, complete bool, err error)
}

// countObjectsInNamespace counts the objects in a namespace that no record of the run lists. It skips
// default objects and objects with a controller. kept has all objects, recorded or not, that an
// annotation protects from deletion.
func countObjectsInNamespace(ctx context.Context, p *Planner, o *plan.Object, ours map[object.Ref]bool) (note string, kept []object.Ref) {
	lister, ok := p.Cluster.(kindLister)
	if !ok {
		return "deleting it also deletes all objects in it", nil
	}
	kinds, complete, err := lister.NamespacedKinds(ctx)
	if err != nil {
		return "deleting it also deletes all objects in it; listing them failed: " + err.Error(), nil
	}
	counts := make([]int, len(kinds))
	unread := make([]bool, len(kinds))
	keeping := make([][]object.Ref, len(kinds))
	err = forEach(ctx, p.Concurrency, len(kinds), func(i int) error {
		objects, err := p.Cluster.List(ctx, kinds[i], cluster.ListOptions{Namespace: o.Ref.Name, MetadataOnly: true})
		unread[i] = err != nil // still count the other kinds
		counts[i], keeping[i] = countUntracked(objects, kinds[i], ours), findKeptByAnnotation(objects, kinds[i])
		return ctx.Err()
	})
	if err != nil {
		return "deleting it also deletes all objects in it; listing them failed: " + err.Error(), nil
	}
	return describeContents(counts, unread, complete), slices.Concat(keeping...)
}

// findKeptByAnnotation lists the objects of one kind that have an annotation against their deletion.
// Copies that a controller made of an annotated object don't count.
func findKeptByAnnotation(objects []*unstructured.Unstructured, m cluster.Mapping) []object.Ref {
	var out []object.Ref
	for _, o := range objects {
		if !hasController(o) && prune.DefaultAnnotations().Keep(prune.Candidate{Live: o.Object}) != nil {
			out = append(out, newRef(o, m))
		}
	}
	return out
}

func describeContents(counts []int, unread []bool, complete bool) string {
	total := 0
	for i, n := range counts {
		total += n
		complete = complete && !unread[i]
	}
	bound := ""
	if !complete {
		bound = "at least "
	}
	switch {
	case total == 0 && complete:
		return "it contains no untracked objects"
	case total == 0:
		return "deleting it also deletes all objects in it; found no untracked objects, but not all kinds could be read"
	case total == 1:
		return "deleting it also deletes " + bound + "1 untracked object"
	}
	return fmt.Sprintf("deleting it also deletes %s%d untracked objects", bound, total)
}

// countUntracked counts objects of one kind that no record of the run lists.
func countUntracked(objects []*unstructured.Unstructured, m cluster.Mapping, ours map[object.Ref]bool) int {
	n := 0
	for _, o := range objects {
		ref := newRef(o, m)
		if !ours[ref] && !isNamespaceDefault(ref) && !hasController(o) {
			n++
		}
	}
	return n
}

// isNamespaceDefault reports whether the cluster creates this object in every namespace.
func isNamespaceDefault(ref object.Ref) bool {
	switch (object.Ref{Group: ref.Group, Kind: ref.Kind}) {
	case object.Ref{Kind: "ServiceAccount"}:
		return ref.Name == "default"
	case object.Ref{Kind: "ConfigMap"}:
		return ref.Name == "kube-root-ca.crt"
	default:
		return false
	}
}

// hasController reports whether the object has a controller as its owner.
func hasController(o *unstructured.Unstructured) bool {
	for _, owner := range o.GetOwnerReferences() {
		if owner.Controller != nil && *owner.Controller {
			return true
		}
	}
	return false
}
