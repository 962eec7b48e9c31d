package preflight

import (
	"context"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// usualArgoNamespace has the Applications of most installations.
const usualArgoNamespace = "argocd"

// CheckArgo reports the Applications of Argo CD that would undo a takeover. adopts is --adopt. A plan that takes no
// object from Argo CD causes no request.
func CheckArgo(ctx context.Context, client *cluster.Client, commands shell.Builder, p *plan.Plan, adopts bool) (found plan.Findings) {
	taken := slice.Filter(p.Objects, func(o *plan.Object) bool {
		return !o.IsRemovedFromFiles() && (o.Ownership.Untracked || (adopts && o.Op.Writes())) && isOfArgo(o)
	})
	if len(taken) == 0 {
		return nil
	}
	applications, err := listArgoApplications(ctx, client)
	if err != nil {
		manifest := taken[0].Manifest
		f := plan.NotChecked(failon.TypeActiveArgo, "manifest %s: not checked: whether Argo CD still syncs its objects: %v", manifest, err)
		f.HasFailed = adopts && cluster.IsFailedRead(err)
		return plan.Findings{f.In(manifest)}
	}
	for _, application := range slice.Filter(applications, syncsByItself) {
		synced := slice.Filter(taken, func(o *plan.Object) bool { return isOfApplication(o, application) })
		if len(synced) == 0 {
			continue
		}
		describe := plan.Caution
		if adopts || slices.ContainsFunc(synced, func(o *plan.Object) bool { return o.Op.Writes() && len(o.Differences) > 0 }) {
			describe = plan.Warning
		}
		stop := commands.Kubectl("annotate", "applications.argoproj.io", application.GetName(), "-n", application.GetNamespace(), kinds.ArgoSkipAnnotation+"=true")
		found.Add(describe(failon.TypeActiveArgo, "manifest %s: Application %s/%s still syncs its objects, and will undo the takeover. %s: %s",
			synced[0].Manifest, application.GetNamespace(), application.GetName(), adviseStop(application), stop).In(synced[0].Manifest))
	}
	return found
}

// adviseStop names the owner of a generated Application, which would remove the annotation that stops it.
func adviseStop(application *unstructured.Unstructured) string {
	owner := metav1.GetControllerOfNoCopy(application)
	if owner == nil || owner.Kind != kinds.ArgoApplicationSet.Kind {
		return "Before you apply, stop it"
	}
	return fmt.Sprintf("ApplicationSet %s owns it. Before you apply, add %s to spec.preservedFields.annotations of that set, and then stop it",
		owner.Name, kinds.ArgoSkipAnnotation)
}

// isOfArgo also knows the objects of Argo CD 2, which tracks them by a label that many charts have.
func isOfArgo(o *plan.Object) bool {
	live := unstructured.Unstructured{Object: o.Live}
	for _, entry := range live.GetManagedFields() {
		if entry.Manager == kinds.ArgoManager {
			return true
		}
	}
	return readArgoMark(o) != ""
}

// readArgoMark returns the Application that tracks an object, as NAME or NAMESPACE_NAME. It may be empty.
func readArgoMark(o *plan.Object) string {
	live := unstructured.Unstructured{Object: o.Live}
	if name, _, isTracked := strings.Cut(live.GetAnnotations()[kinds.ArgoTrackingAnnotation], ":"); isTracked {
		return name
	}
	return live.GetLabels()[kinds.ArgoTrackingLabel]
}

// isOfApplication doesn't rely on the status alone, since another Application may have such an object in another cluster.
func isOfApplication(o *plan.Object, application *unstructured.Unstructured) bool {
	resources := kinds.ListArgoResources(application.Object)
	isListed := slices.Contains(resources, o.Ref)
	mark := readArgoMark(o)
	if mark == "" {
		mark = (&unstructured.Unstructured{Object: o.Live}).GetLabels()["app.kubernetes.io/instance"]
	}
	isNamed := mark == application.GetName() || mark == application.GetNamespace()+"_"+application.GetName()
	return isNamed && (isListed || len(resources) == 0)
}

func syncsByItself(application *unstructured.Unstructured) bool {
	return kinds.HasAutomaticSync(application.Object) && application.GetAnnotations()[kinds.ArgoSkipAnnotation] != "true"
}

func listArgoApplications(ctx context.Context, client *cluster.Client) ([]*unstructured.Unstructured, error) {
	m, err := client.Mapping(ctx, kinds.ArgoApplication, "")
	if err != nil {
		return nil, err
	}
	all, err := client.List(ctx, m, cluster.ListOptions{})
	if apierrors.IsForbidden(err) {
		return client.List(ctx, m, cluster.ListOptions{Namespace: usualArgoNamespace})
	}
	return all, err
}
