package kinds

import (
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// The kinds of others that have to do with data.
var (
	ArgoApplication    = schema.GroupKind{Group: "argoproj.io", Kind: "Application"}
	ArgoApplicationSet = schema.GroupKind{Group: "argoproj.io", Kind: "ApplicationSet"}
	VolumeSnapshot     = schema.GroupKind{Group: "snapshot.storage.k8s.io", Kind: "VolumeSnapshot"}
	zalandoPostgres    = schema.GroupKind{Group: "acid.zalan.do", Kind: "postgresql"}
)

// argoFinalizer may have the suffix /background or /foreground.
const argoFinalizer = "resources-finalizer.argocd.argoproj.io"

// claimFinalizer matches names such as percona.com/delete-pxc-pvc.
var claimFinalizer = regexp.MustCompile(`(?i)(^|[^a-z])(pvcs?|persistentvolumeclaims?)($|[^a-z])`)

// DataDeleter is a controller that deletes other objects together with one, although they have no owner reference.
type DataDeleter struct {
	// Action continues "deleting it can make". HowToKeep continues "To keep them,".
	Action, HowToKeep string
	// Claims are the PVCs in the object's status. It may lack some.
	Claims []object.Ref
}

// FindDataDeleter returns the controller that may delete data together with a live object. It only reads that object.
func FindDataDeleter(live map[string]any) (deleter DataDeleter, found bool) {
	kind := object.RefOf(live).GroupKind()
	finalizers := (&unstructured.Unstructured{Object: live}).GetFinalizers()
	switch {
	case IsBuiltIn(kind.Group):
		return DataDeleter{}, false
	case kind == HelmRelease || kind == FluxKustomization:
		return DataDeleter{"Flux delete the objects that it installed", "suspend it first", listFluxClaims(live)}, deletesInventory(live)
	case kind == ArgoApplication:
		const action = "Argo CD delete the objects that it installed"
		return DataDeleter{action, "first remove its finalizer " + argoFinalizer, listArgoClaims(live)}, slices.ContainsFunc(finalizers, isArgoFinalizer)
	case kind == zalandoPostgres:
		return DataDeleter{"its operator delete the PVCs of the database", "leave it in the cluster", nil}, true
	}
	i := slices.IndexFunc(finalizers, claimFinalizer.MatchString)
	if i < 0 {
		return DataDeleter{}, false
	}
	return NewOperatorDeleter(finalizers[i], nil), true
}

// NewOperatorDeleter describes an operator that may delete PVCs while it handles its finalizer.
func NewOperatorDeleter(finalizer string, claims []object.Ref) DataDeleter {
	return DataDeleter{"its operator delete its PVCs", "first remove its finalizer " + finalizer, claims}
}

// NewApplicationSetDeleter describes an ApplicationSet whose Applications have the cascading finalizer.
func NewApplicationSetDeleter(claims []object.Ref) DataDeleter {
	return DataDeleter{
		Action: "Argo CD delete the objects of its Applications",
		HowToKeep: "first apply spec.syncPolicy.preserveResourcesOnDeletion: true, and remove the finalizer " + argoFinalizer +
			" from its template and its Applications",
		Claims: claims,
	}
}

func deletesInventory(flux map[string]any) bool {
	policy := fields.TextAt(flux, "spec", "deletionPolicy")
	switch {
	case IsSuspended(flux):
		return false
	case object.RefOf(flux).GroupKind() == HelmRelease:
		return true
	case policy == "" || policy == "MirrorPrune":
		return object.Field(flux, "spec", "prune") == true
	}
	return policy != "Orphan"
}

// listFluxClaims finds none for a HelmRelease of an older Flux.
func listFluxClaims(flux map[string]any) (claims []object.Ref) {
	for _, entry := range fields.MapsAt(fields.MapAt(flux, "status", "inventory"), "entries") {
		// An ID has the form NAMESPACE_NAME_GROUP_KIND.
		location, isClaim := strings.CutSuffix(fields.TextAt(entry, "id"), "__"+PersistentVolumeClaim.Kind)
		if isClaim {
			namespace, name, _ := strings.Cut(location, "_")
			claims = append(claims, NewClaimRef(namespace, name))
		}
	}
	return claims
}

func isArgoFinalizer(name string) bool { return strings.HasPrefix(name, argoFinalizer) }

func listArgoClaims(application map[string]any) (claims []object.Ref) {
	for _, ref := range ListArgoResources(application) {
		if ref.GroupKind() == PersistentVolumeClaim {
			claims = append(claims, ref)
		}
	}
	return claims
}
