package release

import (
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/nelm"
)

// explainForeign returns why the release must not write an existing object, or "". Like helm install, a
// release refuses the objects of others.
func (id identity) explainForeign(o *plan.Object, r nelm.Rules) string {
	deletes := o.Op == plan.OpReplace ||
		r.Deletes(nelm.BeforeCreation) ||
		r.Deletes(nelm.Succeeded) ||
		r.Deletes(nelm.Failed)
	if r.Ownership == nelm.Anyone && !r.Hook && !deletes {
		return "" // the package declares it as shared
	}
	live := object.Object{Body: o.Live}
	release := live.Annotation(helm.ReleaseNameAnnotation)
	namespace := live.Annotation(helm.ReleaseNamespaceAnnotation)
	ours := release == id.name && namespace == id.namespace
	tool, mark := prune.TakenOver{Manager: fieldManager}.Owner(prune.Candidate{
		Live:  o.Live,
		Entry: prune.Entry{Marks: id.marks()},
	})
	switch {
	case release != "" && !ours:
		return fmt.Sprintf("it exists and belongs to release %s: give one of the two objects another name", release)
	case tool != "" && (!ours || o.Op.Writes() || deletes):
		return fmt.Sprintf("it exists and belongs to %s (%s): remove it there, or give it another name", tool, mark)
	case ours, id.hasApplied(live), r.Hook && live.Annotation(helm.HookAnnotation) != "":
		return ""
	}
	return fmt.Sprintf("it exists and doesn't belong to the application: delete it, or hand it over with the annotations %s=%s and %s=%s",
		helm.ReleaseNameAnnotation, id.name, helm.ReleaseNamespaceAnnotation, id.namespace)
}

// hasApplied reports whether the application has applied an object that lacks the annotations of its
// release. Hooks and shared objects never have them.
func (id identity) hasApplied(live object.Object) bool {
	u := live.Unstructured()
	instance := u.GetLabels()[api.LabelInstance]
	if instance != "" && instance != id.instance {
		return false
	}
	return slices.ContainsFunc(u.GetManagedFields(), func(e metav1.ManagedFieldsEntry) bool {
		return e.Manager == fieldManager
	})
}

// ownerGuards keep the objects that another release, a manifest or another tool has taken over.
func (id identity) ownerGuards() []prune.Filter {
	return []prune.Filter{prune.OtherOwner{Own: id.marks()}, prune.TakenOver{Manager: fieldManager}}
}
