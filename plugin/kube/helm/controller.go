package helm

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// FluxManager is the field manager with which Flux writes a release and its objects.
const FluxManager = "helm-controller"

// The labels with which Flux names the HelmRelease of an object.
const (
	FluxNameLabel      = "helm.toolkit.fluxcd.io/name"
	FluxNamespaceLabel = "helm.toolkit.fluxcd.io/namespace"
)

// Controller is a program that keeps a release as one of its objects describes it. It would undo a command of Helm.
type Controller struct {
	Exists, IsFlux bool
	// Kind, Namespace and Name identify that object. They are empty if it is unknown.
	Kind, Namespace, Name string
}

// FindFlux returns the HelmRelease that the labels of an object name. It is zero without these labels.
func FindFlux(body map[string]any) Controller {
	name, _ := object.Field(body, "metadata", "labels", FluxNameLabel).(string)
	namespace, _ := object.Field(body, "metadata", "labels", FluxNamespaceLabel).(string)
	if name == "" {
		return Controller{}
	}
	return Controller{Exists: true, IsFlux: true, Kind: "HelmRelease", Namespace: namespace, Name: name}
}

// AddLabels gives a rendered object the labels that the controller adds.
func (c Controller) AddLabels(body map[string]any) {
	if c.IsFlux {
		u := unstructured.Unstructured{Object: body}
		u.SetLabels(labels.Merge(u.GetLabels(), labels.Set{FluxNameLabel: c.Name, FluxNamespaceLabel: c.Namespace}))
	}
}

// RemoveLabels undoes AddLabels.
func (c Controller) RemoveLabels(body map[string]any) {
	if !c.IsFlux {
		return
	}
	u := unstructured.Unstructured{Object: body}
	rest := u.GetLabels()
	delete(rest, FluxNameLabel)
	delete(rest, FluxNamespaceLabel)
	if len(rest) == 0 {
		rest = nil // it removes the field
	}
	u.SetLabels(rest)
}

// String names the controller as the subject of a sentence. It is empty if there is none.
func (c Controller) String() string {
	switch {
	case !c.Exists:
		return ""
	case c.IsFlux:
		return "Flux's HelmRelease " + c.Namespace + "/" + c.Name
	case c.Name != "":
		return c.Kind + " " + c.Namespace + "/" + c.Name
	default:
		return "a controller such as Flux"
	}
}
