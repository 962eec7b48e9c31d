package planner

import (
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// checkOwners refuses a write that adds an owner reference, if none of the object's owners exists. Kubernetes would then
// delete the object. An export has such references once its owner is deleted or recreated.
func checkOwners(ctx context.Context, d *Draft, o *plan.Object) (string, plan.Findings, error) {
	if !addsOwner(o) {
		return "", nil, nil
	}
	owners := readOwners(o.PredictResult())
	var readErr error
	for _, owner := range owners {
		isKept, err := d.keepsDependent(ctx, o.Ref.Namespace, owner)
		if isKept {
			return "", nil, nil
		}
		if err != nil {
			readErr = err
		}
	}
	if readErr != nil {
		return "", plan.Findings{plan.NotChecked(plan.TypeOwnership,
			"not checked: whether the owner of %s exists. Kubernetes deletes an object without one: %v", o.Ref.Brief(), readErr).About(o.Ref)}, nil
	}
	if len(owners) == 0 { // admission has removed them
		return "", nil, nil
	}
	return describeMissingOwner(o, owners[0]), nil, nil
}

func readOwners(body map[string]any) []metav1.OwnerReference {
	return (&unstructured.Unstructured{Object: body}).GetOwnerReferences()
}

// addsOwner reports whether a write sends an owner reference that is new to the object.
func addsOwner(o *plan.Object) bool {
	return slices.ContainsFunc(readOwners(o.Request.Send), func(sent metav1.OwnerReference) bool {
		isSame := func(live metav1.OwnerReference) bool { return live.UID == sent.UID }
		return o.Op == plan.OpReplace || !slices.ContainsFunc(readOwners(o.Live), isSame)
	})
}

// keepsDependent reports whether the garbage collector spares an object in a namespace because of one reference.
func (d *Draft) keepsDependent(ctx context.Context, namespace string, owner metav1.OwnerReference) (bool, error) {
	kind := schema.FromAPIVersionAndKind(owner.APIVersion, owner.Kind).GroupKind()
	mapping, err := d.planner.Cluster.Mapping(ctx, kind, "")
	if err == nil && mapping.Namespaced && namespace == "" { // it can't resolve such a reference, and deletes nothing
		return true, nil
	}
	found, err := d.Pods.FindOwner(ctx, namespace, owner)
	if cluster.JudgeRead(err) != cluster.ReadAnswered {
		return false, err
	}
	return found != nil && found.GetName() == owner.Name, nil
}

func describeMissingOwner(o *plan.Object, owner metav1.OwnerReference) string {
	text := fmt.Sprintf("Kubernetes would delete it, because its owner %s %s doesn't exist with that uid.\nRemove metadata.ownerReferences",
		owner.Kind, owner.Name)
	if position := o.Desired.Position(object.Path{"metadata", "ownerReferences"}); position != "" {
		text += " at " + position
	}
	return o.Scrub(text)
}
