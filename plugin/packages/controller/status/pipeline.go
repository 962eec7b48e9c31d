package status

import (
	"cmp"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// Pipelines list internal conditions in the order in which they become True.
func installPipeline() []Type {
	return []Type{RequirementsMet, ReadyOnFilesystem, Loaded, Configured, HooksProcessed, ManifestsApplied}
}

func updatePipeline() []Type { return installPipeline()[1:] }

func configPipeline() []Type { return []Type{Configured, HooksProcessed, ManifestsApplied} }

// reconcileChain lists the conditions that must stay True. A summary names the first one
// that isn't.
func reconcileChain() []Type {
	return []Type{ReadyOnFilesystem, Loaded, HooksProcessed, ManifestsApplied}
}

// finding is the reason why an external condition isn't True.
type finding struct {
	reason, message string
	// brief is Condition.Brief.
	brief string
	// tip replaces the usual advice for the reason.
	tip string
	// internal is the internal condition that caused it, or "".
	internal Type
	// failed distinguishes a failure from work in progress.
	failed bool
}

// findBlocker returns the first failed condition of a pipeline, or nil. Pending and an unknown
// requirement come before all others. An apply in progress isn't a failure.
func findBlocker(in Internal, pipeline []Type) *finding {
	if c := in.Get(Pending); c.Status == metav1.ConditionTrue {
		return &finding{reason: ExternalPending, message: findMessage(c), tip: c.Tip, internal: Pending}
	}
	if c := in.Get(RequirementsMet); c.Status == metav1.ConditionUnknown && c.Message != "" {
		return &finding{reason: ExternalRequirementsUnmet, message: findMessage(c), internal: RequirementsMet}
	}
	for _, t := range pipeline {
		if in.Failed(t) {
			return newFinding(in.Get(t))
		}
	}
	return nil
}

// newFinding returns the finding for a condition that is False.
func newFinding(c Condition) *finding {
	f := &finding{reason: externalReason(c), message: findMessage(c), brief: c.Brief, internal: c.Type, failed: true}
	if c.Reason == ReasonInterpreterNotFound {
		f.tip = InterpreterTip
	}
	if c.Reason == ReasonFilterFailed {
		f.tip = FilterTip
	}
	return f
}

// findPendingStep returns the first step that a pipeline hasn't completed, or nil.
func findPendingStep(in Internal, pipeline []Type) *finding {
	if in.Get(Configured).Reason == ReasonSettingsChanged {
		return &finding{reason: ReasonSettingsChanged, internal: Configured}
	}
	c := in.Get(ManifestsApplied)
	if c.IsApplying() {
		return &finding{reason: ExternalApplyingManifests, message: c.Message, internal: ManifestsApplied}
	}
	for _, t := range pipeline {
		if !in.Is(t) {
			message := cmp.Or(in.Get(t).Message, "waiting for condition "+string(t))
			return &finding{reason: ExternalReconciling, message: message, internal: t}
		}
	}
	return nil
}

// explainWorkloads returns the reason why Scaled isn't True, or nil.
func explainWorkloads(in Internal) *finding {
	c := in.Get(Scaled)
	switch c.Status {
	case metav1.ConditionTrue:
		return nil
	case metav1.ConditionFalse:
		return &finding{
			reason:   externalReason(c),
			message:  findMessage(c),
			internal: Scaled,
			failed:   c.Reason == ReasonDegraded,
		}
	case metav1.ConditionUnknown:
	}
	message := findMessage(c)
	if message == "" {
		message = "the state of the Deployments and StatefulSets is not known yet"
	}
	return &finding{reason: ExternalReconciling, message: message, internal: Scaled}
}

// explainReadiness returns the reason why the package's readiness programs don't report ready. It returns
// nil if the programs report ready or the package has no such programs.
func explainReadiness(in Internal) *finding {
	c := in.Get(IsReady)
	if c.Status == metav1.ConditionTrue || c.Reason == "" {
		return nil
	}
	return &finding{
		reason:   ExternalReconciling,
		message:  c.Message,
		internal: IsReady,
		failed:   c.Status == metav1.ConditionFalse,
	}
}

// pendingDeletions names the objects that an uninstall waits for, or "".
func pendingDeletions(in Internal) string {
	c := in.Get(ManifestsApplied)
	if c.Reason == ReasonUninstalling {
		return c.Message
	}
	return ""
}

func externalReason(c Condition) string {
	switch c.Type {
	case Pending:
		return ExternalPending
	case RequirementsMet:
		return ExternalRequirementsUnmet
	case ReadyOnFilesystem:
		return ExternalDownloadFailed
	case Loaded:
		return ExternalLoadFromFilesystemFailed
	case Configured:
		return ExternalSettingsInvalid
	case HooksProcessed:
		if c.Reason == ReasonHookInitializationFailed || c.Reason == ReasonSyncHookFailed {
			return ExternalHookInitializationFailed
		}
		return ExternalHookFailed
	case ManifestsApplied:
		if c.IsApplying() {
			return ExternalApplyingManifests
		}
		return ExternalManifestsApplyFailed
	case Scaled:
		if c.Reason == ReasonDegraded {
			return ExternalDegraded
		}
		return ExternalReconciling
	case IsReady:
		return ExternalReconciling
	case UpdateAllowed, ValuesSettled:
		return c.Reason
	case MaintenanceMode:
	}
	return string(c.Type)
}

// findMessage returns the message. It adds the internal reason if that is more specific.
func findMessage(c Condition) string {
	switch {
	case c.Message == "":
		return c.Reason
	case c.Reason == "" || c.Reason == externalReason(c):
		return c.Message
	}
	return kinds.JoinReason(c.Reason, c.Message)
}
