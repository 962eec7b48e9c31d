package readiness

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// builtInRule returns the rule of a kind; nil for a kind that kstatus judges correctly.
func builtInRule(kind schema.GroupKind) func(*unstructured.Unstructured) Verdict {
	switch kind {
	case schema.GroupKind{Kind: "PersistentVolumeClaim"}:
		return claimRule
	case kinds.Application:
		return applicationRule
	case kinds.Pod:
		return podRule
	case kinds.CustomResourceDefinition:
		return byKstatus
	case schema.GroupKind{Group: "apiregistration.k8s.io", Kind: "APIService"}:
		return apiServiceRule
	case schema.GroupKind{Group: "apps", Kind: "DaemonSet"}:
		return daemonSetRule
	case deploymentKind():
		return deploymentRule
	case schema.GroupKind{Group: "apps", Kind: "ReplicaSet"}:
		return observedFirst
	case schema.GroupKind{Group: "apps", Kind: "StatefulSet"}:
		return statefulSetRule
	case schema.GroupKind{Group: "batch", Kind: "Job"}:
		return jobRule
	case schema.GroupKind{Group: "kappctrl.k14s.io", Kind: "App"},
		schema.GroupKind{Group: "packaging.carvel.dev", Kind: "PackageInstall"},
		schema.GroupKind{Group: "packaging.carvel.dev", Kind: "PackageRepository"}:
		return carvelRule
	default:
		return nil
	}
}

// NeedsStatus reports whether the readiness of a kind is in its status. Objects of the
// other kinds are ready as soon as they exist, so their metadata is enough.
func NeedsStatus(kind schema.GroupKind) bool {
	return !kinds.IsBuiltIn(kind.Group) || builtInRule(kind) != nil
}
