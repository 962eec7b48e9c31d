package prune

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// Annotations keeps objects that an annotation protects. Like Helm and kapp, the tool stops
// tracking them.
type Annotations struct {
	// Values maps annotations to the values that keep an object. An annotation may hold several
	// comma-separated values. Case and surrounding spaces are ignored.
	Values map[string][]string
}

// fluxPrune may also be a label.
const fluxPrune = "kustomize.toolkit.fluxcd.io/prune"

// DefaultAnnotations returns the filter for the marks of Helm, Nelm, kapp, Flux, Argo CD and the original tazuna.
func DefaultAnnotations() Annotations {
	return Annotations{Values: map[string][]string{
		helm.ResourcePolicyAnnotation:        {"keep"},
		"kapp.k14s.io/delete-strategy":       {"orphan"},
		"werf.io/resource-policy":            {"keep", "skip-delete"},
		"werf.io/ownership":                  {"anyone"},
		"tazuna.pepabo.com/prevent-deletion": {"true"},
		fluxPrune:                            {"disabled"},
		"argocd.argoproj.io/sync-options":    {"prune=false", "delete=false", "prune=confirm", "delete=confirm"},
	}}
}

// Name is "keep-annotation".
func (Annotations) Name() string { return "keep-annotation" }

// Keep looks for the annotations.
func (f Annotations) Keep(c Candidate) *Kept {
	annotations, _ := metadata(c)["annotations"].(map[string]any)
	for key, keepValues := range f.Values {
		text, _ := annotations[key].(string)
		if key == fluxPrune && text == "" {
			text, _ = object.Field(metadata(c), "labels", key).(string)
		}
		for _, value := range strings.Split(strings.ToLower(text), ",") {
			value = strings.TrimSpace(value)
			if slices.Contains(keepValues, value) {
				return Forget(fmt.Sprintf("has the annotation %s: %s, so it is kept and dropped from the record",
					key, value))
			}
		}
	}
	return nil
}

// IsKeepMark reports whether an annotation or label can protect an object of a manifest or of a package from deletion.
func IsKeepMark(key string) bool {
	return DefaultAnnotations().Values[key] != nil
}

// HasKeepMark reports whether a mark protects a live object from deletion.
func HasKeepMark(live map[string]any) bool {
	return DefaultAnnotations().Keep(Candidate{Live: live}) != nil
}

// FindDeletingApplication returns the Application whose controller may delete a live object. Only
// Helm's mark stops the controller's removal of orphans.
func FindDeletingApplication(live map[string]any) (app object.Ref, found bool) {
	u := &unstructured.Unstructured{Object: live}
	app, found = kinds.FindApplication(u)
	return app, found && strings.TrimSpace(u.GetAnnotations()[helm.ResourcePolicyAnnotation]) != "keep"
}
