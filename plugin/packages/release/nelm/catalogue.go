package nelm

import (
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
)

// The supported annotations.
const (
	WeightAnnotation          = "werf.io/weight"
	DeployOnAnnotation        = "werf.io/deploy-on"
	OwnershipAnnotation       = "werf.io/ownership"
	DeletePolicyAnnotation    = "werf.io/delete-policy"
	ResourcePolicyAnnotation  = "werf.io/resource-policy"
	PropagationAnnotation     = "werf.io/delete-propagation"
	TerminationModeAnnotation = "werf.io/track-termination-mode"
	FailModeAnnotation        = "werf.io/fail-mode"
	FailuresAllowedAnnotation = "werf.io/failures-allowed-per-replica"
	NoActivityAnnotation      = "werf.io/no-activity-timeout"
	ReplicasAnnotation        = "werf.io/replicas-on-creation"
	SensitiveAnnotation       = "werf.io/sensitive"
	SensitivePathsAnnotation  = "werf.io/sensitive-paths"

	deployDependencyPrefix = "werf.io/deploy-dependency-"
	deleteDependencyPrefix = "werf.io/delete-dependency-"
	probesPrefix           = "werf.io/ignore-readiness-probe-fails-for-"
	externalSuffix         = ".external-dependency.werf.io"
	dependencySuffix       = ".dependency.werf.io"
	referenceForm          = "APIVERSION:KIND[:NAMESPACE]:NAME"
)

// Entry describes an annotation.
type Entry struct {
	// Name is the name of the annotation. A * stands for a part that the author chooses.
	Name string
	// Without is the reason why the annotation has no effect, or "" if it has one.
	Without string
	// IsObsolete is set if it only acts here, since Deckhouse's version of Nelm ignores it.
	IsObsolete bool
}

const noLogs = "Pod logs aren't collected, as in Deckhouse"

const onlyInDeckhouse = "it only acts in Deckhouse"

// Catalogue lists all known annotations. docs/packages/format.md explains their values.
func Catalogue() []Entry {
	return []Entry{
		{Name: WeightAnnotation},
		{Name: deployDependencyPrefix + "*"},
		{Name: deleteDependencyPrefix + "*"},
		{Name: "*" + externalSuffix + "/resource", IsObsolete: true},
		{Name: "*" + externalSuffix + "/namespace", IsObsolete: true},
		{Name: "*" + externalSuffix + "/name", IsObsolete: true},
		{Name: "*" + externalSuffix, IsObsolete: true},
		{Name: "*" + dependencySuffix, IsObsolete: true},
		{Name: OwnershipAnnotation},
		{Name: DeployOnAnnotation},
		{Name: DeletePolicyAnnotation},
		{Name: ResourcePolicyAnnotation},
		{Name: helm.ResourcePolicyAnnotation},
		{Name: PropagationAnnotation},
		{Name: TerminationModeAnnotation},
		{Name: FailModeAnnotation},
		{Name: FailuresAllowedAnnotation},
		{Name: NoActivityAnnotation},
		{Name: probesPrefix + "*", Without: "failed readiness probes never count as failures"},
		{Name: ReplicasAnnotation},
		{Name: SensitiveAnnotation},
		{Name: SensitivePathsAnnotation},
		{Name: helm.HookAnnotation},
		{Name: helm.HookWeightAnnotation},
		{Name: helm.DeletePolicyAnnotation},
		{Name: "werf.io/triggers-release", Without: onlyInDeckhouse},
		{Name: "werf.io/delete-on", Without: onlyInDeckhouse},
		{Name: "werf.io/show-service-messages", Without: "failure messages always include events"},
		{Name: "werf.io/log-regex", Without: noLogs},
		{Name: "werf.io/log-regex-for-*", Without: noLogs},
		{Name: "werf.io/log-regex-skip", Without: noLogs},
		{Name: "werf.io/log-regex-skip-for-*", Without: noLogs},
		{Name: "werf.io/skip-logs", Without: noLogs},
		{Name: "werf.io/skip-logs-for-containers", Without: noLogs},
		{Name: "werf.io/show-logs-only-for-containers", Without: noLogs},
		{Name: "werf.io/show-logs-only-for-number-of-replicas", Without: noLogs},
	}
}

// isKnown reports whether an annotation is in the catalogue.
func isKnown(key string) bool { _, ok := findEntry(key); return ok }

// isNelms reports whether an annotation has a domain of Nelm.
func isNelms(key string) bool {
	domain, _, _ := strings.Cut(key, "/")
	return domain == "werf.io" || strings.HasSuffix(domain, ".werf.io")
}
