package kinds

import (
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// The kinds with which Flux installs other objects.
var (
	HelmRelease       = schema.GroupKind{Group: "helm.toolkit.fluxcd.io", Kind: "HelmRelease"}
	FluxKustomization = schema.GroupKind{Group: "kustomize.toolkit.fluxcd.io", Kind: "Kustomization"}
)

// IsSuspended reports whether Flux leaves the objects of a HelmRelease or a Kustomization alone.
func IsSuspended(body map[string]any) bool { return object.Field(body, "spec", "suspend") == true }
