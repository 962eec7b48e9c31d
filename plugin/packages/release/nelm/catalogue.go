package nelm

import (
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/helm"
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
	// Values describes the valid values, Effect what they do.
	Values, Effect string
	// Without is the reason why the annotation has no effect, or "" if it has one.
	Without string
}

const noLogs = "Pod logs aren't collected, as in Deckhouse"

// Catalogue lists all known annotations.
func Catalogue() []Entry {
	return []Entry{
		{
			Name:   WeightAnnotation,
			Values: "whole number (0)",
			Effect: "applies lower weights of a stage first; overrides helm.sh/hook-weight",
		},
		{
			Name:   deployDependencyPrefix + "*",
			Values: "state=ready|present[,name=][,namespace=][,kind=][,group=][,version=]",
			Effect: "applies these objects of the same stage first, and ignores the weight",
		},
		{
			Name:   deleteDependencyPrefix + "*",
			Values: "state=absent[,name=][,namespace=][,kind=][,group=][,version=]",
			Effect: "deletes these objects of the release first",
		},
		{
			Name:   "*" + externalSuffix + "/resource",
			Values: "KIND[.VERSION.GROUP]/NAME",
			Effect: "waits until this object outside the release exists",
		},
		{Name: "*" + externalSuffix + "/namespace", Values: "namespace (the release's)", Effect: "the namespace of the external object"},
		{Name: "*" + externalSuffix + "/name", Values: "name", Effect: "the name of the external object, if /resource has only the kind"},
		{Name: "*" + externalSuffix, Values: referenceForm, Effect: "an external dependency in one annotation; ignores the weight"},
		{Name: "*" + dependencySuffix, Values: referenceForm, Effect: "a deploy dependency with state=present"},
		{Name: OwnershipAnnotation, Values: "release, anyone", Effect: "with anyone, the object isn't deleted with the release"},
		{
			Name:   DeployOnAnnotation,
			Values: "list of [pre-|post-]install, upgrade, rollback, delete or uninstall (install,upgrade,rollback)",
			Effect: "the actions and stages that apply the object",
		},
		{
			Name:   DeletePolicyAnnotation,
			Values: "list of before-creation, before-creation-if-immutable (of Jobs), succeeded, failed",
			Effect: "when to delete the object; overrides helm.sh/hook-delete-policy",
		},
		{
			Name:   ResourcePolicyAnnotation,
			Values: "list of skip-create, skip-update, skip-recreate, skip-delete, keep",
			Effect: "the operations to skip for the object",
		},
		{Name: helm.ResourcePolicyAnnotation, Values: "keep", Effect: "never deletes the object, not even as an orphan"},
		{
			Name:   PropagationAnnotation,
			Values: "Foreground, Background, Orphan (Foreground)",
			Effect: "the propagation policy for its deletion",
		},
		{
			Name:   TerminationModeAnnotation,
			Values: "WaitUntilResourceReady, NonBlocking (WaitUntilResourceReady)",
			Effect: "whether the apply waits for the object",
		},
		{
			Name:   FailModeAnnotation,
			Values: "FailWholeDeployProcessImmediately, IgnoreAndContinueDeployProcess, HopeUntilEndOfDeployProcess (FailWholeDeployProcessImmediately)",
			Effect: "whether the apply continues after the object has failed",
		},
		{
			Name:   FailuresAllowedAnnotation,
			Values: "whole number (1 for Deployments, StatefulSets and DaemonSets; 0 for Jobs and Pods)",
			Effect: "how often containers of a replica may fail",
		},
		{
			Name:   NoActivityAnnotation,
			Values: "duration (4m; no limit for workloads, Jobs and Pods)",
			Effect: "how long the object may show no activity",
		},
		{Name: probesPrefix + "*", Values: "duration", Without: "failed readiness probes never count as failures"},
		{Name: ReplicasAnnotation, Values: "whole number", Effect: "sets spec.replicas at creation, and never changes it later"},
		{Name: SensitiveAnnotation, Values: "true, false", Effect: "hides the values of the object in all output"},
		{Name: SensitivePathsAnnotation, Values: "list of JSONPaths", Effect: "hides the values at these paths in all output"},
		{
			Name:   helm.HookAnnotation,
			Values: "list of events",
			Effect: "applies the object at these events, in a separate stage, with the ownership anyone",
		},
		{Name: helm.HookWeightAnnotation, Values: "whole number (0)", Effect: "same as " + WeightAnnotation},
		{
			Name:   helm.DeletePolicyAnnotation,
			Values: "list of before-hook-creation, hook-succeeded, hook-failed (before-hook-creation)",
			Effect: "same as " + DeletePolicyAnnotation,
		},
		{Name: "werf.io/show-service-messages", Values: "true, false", Without: "failure messages always include events"},
		{Name: "werf.io/log-regex", Values: "regular expression", Without: noLogs},
		{Name: "werf.io/log-regex-for-*", Values: "regular expression", Without: noLogs},
		{Name: "werf.io/log-regex-skip", Values: "regular expression", Without: noLogs},
		{Name: "werf.io/log-regex-skip-for-*", Values: "regular expression", Without: noLogs},
		{Name: "werf.io/skip-logs", Values: "true, false", Without: noLogs},
		{Name: "werf.io/skip-logs-for-containers", Values: "list of containers", Without: noLogs},
		{Name: "werf.io/show-logs-only-for-containers", Values: "list of containers", Without: noLogs},
		{Name: "werf.io/show-logs-only-for-number-of-replicas", Values: "whole number", Without: noLogs},
	}
}

// isKnown reports whether an annotation is in the catalogue.
func isKnown(key string) bool { _, ok := findEntry(key); return ok }

// isNelms reports whether an annotation has a domain of Nelm.
func isNelms(key string) bool {
	domain, _, _ := strings.Cut(key, "/")
	return domain == "werf.io" || strings.HasSuffix(domain, ".werf.io")
}
