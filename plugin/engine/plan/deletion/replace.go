package deletion

import (
	"bytes"
	"context"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// orphanStatefulSets replaces StatefulSets by orphaning, so that their claims stay. The new
// StatefulSet adopts the Pods if it can use them. Otherwise they are deleted after the orphaning.
func orphanStatefulSets(ctx context.Context, c *check) {
	for _, o := range c.plan.Objects {
		if o.Op != plan.OpReplace || o.Ref.GroupKind() != kinds.StatefulSet || o.Strategy.Propagation != "" {
			continue
		}
		if canAdoptPods(o) {
			o.Strategy.Propagation = metav1.DeletePropagationOrphan
			o.AddFinding(plan.Note(plan.TypeDeletion,
				"its Pods and PVCs stay, and the new StatefulSet adopts them"))
			continue
		}
		pods, err := c.Pods.List(ctx, o.Ref.Namespace, "")
		if err != nil { // its Pods would block the new ones, so the cluster deletes them
			c.reportUnknown(o, "the Pods of "+o.Ref.String(), err)
			continue
		}
		for _, pod := range newMembers(kinds.Pod, pods) {
			owner := metav1.GetControllerOf(pod)
			if owner != nil && owner.UID == o.UID {
				o.Loss.Dependents = append(o.Loss.Dependents, newDependent(pod))
			}
		}
		o.Strategy.Propagation = metav1.DeletePropagationOrphan
		o.AddFinding(plan.Note(plan.TypeDeletion,
			"its PVCs stay. Its Pods (%d) are deleted after it, because the selector or serviceName changes",
			len(o.Loss.Dependents)))
	}
}

func canAdoptPods(o *plan.Object) bool {
	was := fields.MapAt(o.Live, "spec")
	is := fields.MapAt(o.Request.Send, "spec")
	return object.Equal(was["selector"], is["selector"]) &&
		fields.TextAt(was, "serviceName") == fields.TextAt(is, "serviceName")
}

// noteLostFields names the fields that other managers have added to a replaced object.
func noteLostFields(_ context.Context, c *check) {
	for _, o := range c.plan.Objects {
		if o.Op != plan.OpReplace {
			continue
		}
		for _, entry := range (&unstructured.Unstructured{Object: o.Live}).GetManagedFields() {
			if entry.Manager == c.FieldManager || entry.Manager == "kube-controller-manager" || entry.Subresource == "status" {
				continue
			}
			lost := findLostFields(entry, o.Request.Send)
			if len(lost) > 0 {
				o.AddFinding(plan.Note(plan.TypeDeletion, "the new object loses the fields of manager %s: %s",
					entry.Manager, wording.List(lost, maxNames)))
			}
		}
	}
}

// findLostFields returns the outermost paths of a manager that the new object lacks. They have no
// values.
func findLostFields(entry metav1.ManagedFieldsEntry, next map[string]any) []string {
	owned := fieldpath.NewSet()
	lost := sets.New[string]()
	if entry.FieldsV1 == nil || owned.FromJSON(bytes.NewReader(entry.FieldsV1.GetRawBytes())) != nil {
		return nil
	}
	for path := range owned.Leaves().All() {
		if i := slices.IndexFunc(path, func(e fieldpath.PathElement) bool { return e.Value != nil }); i >= 0 {
			path = path[:i]
		}
		if fields.Lookup(next, path).OK {
			continue
		}
		// The name of a list item or a key tells more than the missing list or mapping around it.
		if i := lastKeyedItem(path); i >= 0 && !fields.Lookup(next, path[:i+1]).OK {
			path = path[:i+1]
		}
		lost.Insert(strings.TrimPrefix(path.String(), "."))
	}
	return sets.List(lost)
}

func lastKeyedItem(path fieldpath.Path) int {
	for i, element := range slices.Backward(path) {
		if element.Key != nil {
			return i
		}
	}
	return -1
}
