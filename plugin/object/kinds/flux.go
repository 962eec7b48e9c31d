package kinds

import (
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// The kinds with which Flux installs other objects.
var (
	HelmRelease       = schema.GroupKind{Group: "helm.toolkit.fluxcd.io", Kind: "HelmRelease"}
	FluxKustomization = schema.GroupKind{Group: "kustomize.toolkit.fluxcd.io", Kind: "Kustomization"}
)

// IsSuspended reports whether Flux leaves the objects of a HelmRelease or a Kustomization alone.
func IsSuspended(body map[string]any) bool { return object.Field(body, "spec", "suspend") == true }

// DeletesInventory reports whether Flux deletes the installed objects together with this object. They have no
// owner reference.
func DeletesInventory(body map[string]any) bool {
	switch object.RefOf(body).GroupKind() {
	case HelmRelease:
		return !IsSuspended(body)
	case FluxKustomization:
		policy := fields.TextAt(body, "spec", "deletionPolicy")
		if policy == "" || policy == "MirrorPrune" {
			return !IsSuspended(body) && object.Field(body, "spec", "prune") == true
		}
		return !IsSuspended(body) && policy != "Orphan"
	default:
		return false
	}
}

// ListInventoryClaims returns the PVCs in the status of a HelmRelease or a Kustomization. An older Flux gives a
// HelmRelease no inventory.
func ListInventoryClaims(body map[string]any) (claims []object.Ref) {
	for _, entry := range fields.MapsAt(fields.MapAt(body, "status", "inventory"), "entries") {
		// An ID has the form NAMESPACE_NAME_GROUP_KIND.
		location, isClaim := strings.CutSuffix(fields.TextAt(entry, "id"), "__"+PersistentVolumeClaim.Kind)
		if isClaim {
			namespace, name, _ := strings.Cut(location, "_")
			claims = append(claims, object.Ref{Kind: PersistentVolumeClaim.Kind, Namespace: namespace, Name: name})
		}
	}
	return claims
}
