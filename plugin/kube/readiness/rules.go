package readiness

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// builtInRule returns the rule of a kind; nil for a kind that kstatus judges correctly.
func builtInRule(kind schema.GroupKind) func(*unstructured.Unstructured) Verdict {
	switch kind {
	case kinds.PersistentVolumeClaim:
		return claimRule
	case kinds.Application:
		return applicationRule
	case kinds.Pod:
		return podRule
	case kinds.CustomResourceDefinition:
		return byKstatus
	case kinds.APIService:
		return apiServiceRule
	case kinds.DaemonSet:
		return daemonSetRule
	case deploymentKind():
		return deploymentRule
	case kinds.ReplicaSet:
		return observedFirst
	case kinds.StatefulSet:
		return statefulSetRule
	case kinds.Job:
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
