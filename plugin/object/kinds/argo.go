package kinds

import (
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// The marks that Argo CD writes on the objects of an Application, and its field manager.
const (
	ArgoTrackingAnnotation = "argocd.argoproj.io/tracking-id"
	ArgoTrackingLabel      = "argocd.argoproj.io/instance"
	ArgoManager            = "argocd-controller"
	// ArgoSkipAnnotation makes Argo CD ignore an Application.
	ArgoSkipAnnotation = "argocd.argoproj.io/skip-reconcile"
)

// HasAutomaticSync reports whether the spec of an Application lets Argo CD write its objects unasked.
func HasAutomaticSync(application map[string]any) bool {
	automated, isSet := object.Field(application, "spec", "syncPolicy", "automated").(map[string]any)
	return isSet && automated["enabled"] != false
}

// ListArgoResources returns the objects in the status of an Application.
func ListArgoResources(application map[string]any) (all []object.Ref) {
	for _, r := range fields.MapsAt(fields.MapAt(application, "status"), "resources") {
		all = append(all, object.Ref{
			Group:     fields.TextAt(r, "group"),
			Kind:      fields.TextAt(r, "kind"),
			Namespace: fields.TextAt(r, "namespace"),
			Name:      fields.TextAt(r, "name"),
		})
	}
	return all
}

// argoOptions mean nothing if they are empty. Others, such as automated, do.
var argoOptions = strings.Fields(`directory helm jsonnet kustomize syncPolicy`)

// WithoutArgoDefaults returns a part of an Application's spec without the defaults that the same part of live lacks.
// Argo CD removes them when it writes an Application. live may be nil.
func WithoutArgoDefaults(value, live any) any {
	switch value := value.(type) {
	case []any:
		liveItems, _ := live.([]any)
		items := slices.Clone(value)
		for i := range items {
			var liveItem any
			if i < len(liveItems) {
				liveItem = liveItems[i]
			}
			items[i] = WithoutArgoDefaults(items[i], liveItem)
		}
		return items
	case map[string]any:
		liveFields, _ := live.(map[string]any)
		kept := maps.Clone(value)
		for key := range value {
			if key != "valuesObject" { // it has the user's data
				kept[key] = WithoutArgoDefaults(value[key], liveFields[key])
			}
			if _, isLive := liveFields[key]; !isLive && isArgoDefault(key, kept[key]) {
				delete(kept, key)
			}
		}
		return kept
	}
	return value
}

func isArgoDefault(key string, value any) bool {
	switch value := value.(type) {
	case bool:
		return !value && key != "enabled" // the only switch that is on by default
	case int64:
		return value == 0 && key == "limit" // of retries
	case string:
		return value == ""
	case []any:
		return len(value) == 0
	case map[string]any:
		return len(value) == 0 && slices.Contains(argoOptions, key)
	}
	return value == nil
}
