package status

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// External conditions, as in Application.status.conditions.
const (
	// ExternalInstalled means that the application is installed.
	ExternalInstalled = "Installed"
	// ExternalUpdateInstalled means that the last change of the version is complete.
	ExternalUpdateInstalled = "UpdateInstalled"
	// ExternalConfigurationApplied means that the settings are applied.
	ExternalConfigurationApplied = "ConfigurationApplied"
	// ExternalScaled means that the workloads have all their replicas.
	ExternalScaled = "Scaled"
	// ExternalManaged means that the controller keeps the objects up to date.
	ExternalManaged = "Managed"
	// ExternalReady means that the application can be used.
	ExternalReady = "Ready"
	// ExternalVersionFound only exists while the version is missing. It is Unknown during a fresh scan of the
	// repository, and False after it. Deckhouse doesn't have it.
	ExternalVersionFound = "VersionFound"
)

// Reasons of external conditions. A condition that is True has its type as the reason.
const (
	ExternalPending                  = "Pending"
	ExternalRequirementsUnmet        = "RequirementsUnmet"
	ExternalDownloadFailed           = "DownloadFailed"
	ExternalLoadFromFilesystemFailed = "LoadFromFilesystemFailed"
	ExternalSettingsInvalid          = "SettingsInvalid"
	ExternalHookInitializationFailed = "HookInitializationFailed"
	ExternalHookFailed               = "HookFailed"
	ExternalApplyingManifests        = "ApplyingManifests"
	ExternalManifestsApplyFailed     = "ManifestsApplyFailed"
	ExternalReconciling              = "Reconciling"
	ExternalDegraded                 = "Degraded"
	ExternalDeleting                 = "Deleting"
)

// Reported is the current state of the Application object.
type Reported struct {
	// Name is NAMESPACE.INSTANCE, for the commands in tips.
	Name       string
	Conditions []metav1.Condition
	// WantedVersion is the target version. CurrentVersion is the version in
	// status.currentVersion, already updated with the last commit. It is "" if nothing was
	// ever applied.
	WantedVersion, CurrentVersion string
	// Deleting reports whether the Application is being deleted.
	Deleting bool
	// Generation is the generation of the Application. Now is the transition time for
	// conditions that change.
	Generation int64
	Now        time.Time
}

// Phase is the current activity of an instance.
type Phase string

// The phases of instances.
const (
	PhaseInstall   Phase = "install"
	PhaseUpdate    Phase = "update"
	PhaseReconcile Phase = "reconcile"
	PhaseSuspended Phase = "suspended"
	PhaseDeleting  Phase = "deleting"
)

// Presentation is the status to show to users.
type Presentation struct {
	Phase      Phase
	Conditions []metav1.Condition
	Summary    api.Summary
}

// Judge derives the status of an Application from the reports of the runtime.
func Judge(in Internal, reported Reported) Presentation {
	j := &judge{in: in, reported: reported, phase: findPhase(in, reported)}
	if j.phase != PhaseDeleting && j.phase != PhaseSuspended {
		j.in = keepApplyError(in, reported)
	}
	switch j.phase {
	case PhaseDeleting:
		j.reportDeleting()
	case PhaseSuspended:
		j.reportSuspended()
	case PhaseInstall:
		j.install()
	case PhaseUpdate, PhaseReconcile:
		j.reportInstalled()
	}
	c := in.Get(Pending)
	if c.VersionFound != "" && j.phase != PhaseDeleting {
		j.setCondition(ExternalVersionFound, c.VersionFound, c.Reason, c.Message)
	}
	return Presentation{Phase: j.phase, Conditions: j.conditions(), Summary: j.summary()}
}

// keepApplyError adds the error of an apply that an earlier process has reported. It stays until
// this process has a result of its own, or the spec changes.
func keepApplyError(in Internal, reported Reported) Internal {
	if in.Applied != nil || in.Is(ManifestsApplied) || in.Failed(ManifestsApplied) {
		return in
	}
	for _, c := range reported.Conditions {
		if c.Reason == ExternalManifestsApplyFailed && c.ObservedGeneration == reported.Generation {
			in.Conditions = slices.Clone(in.Conditions)
			in.set(False(ManifestsApplied, c.Reason, c.Message))
			break
		}
	}
	return in
}

// findPhase returns the phase of an instance. An instance was installed before if it has the
// condition or a current version. The condition alone isn't enough, because it becomes
// False when the instance is suspended.
func findPhase(in Internal, reported Reported) Phase {
	installed := reported.isTrue(ExternalInstalled)
	switch {
	case reported.Deleting:
		return PhaseDeleting
	case in.Failed(RequirementsMet) && (installed || reported.CurrentVersion != ""):
		return PhaseSuspended
	case !installed:
		return PhaseInstall
	case reported.WantedVersion != reported.CurrentVersion && !in.Failed(UpdateAllowed):
		return PhaseUpdate
	}
	return PhaseReconcile
}

func (t Reported) get(external string) *metav1.Condition {
	for i := range t.Conditions {
		if t.Conditions[i].Type == external {
			return &t.Conditions[i]
		}
	}
	return nil
}

func (t Reported) isTrue(external string) bool {
	c := t.get(external)
	return c != nil && c.Status == metav1.ConditionTrue
}

// conditionOrder lists the external conditions in the order of the status.
func conditionOrder() []string {
	return []string{
		ExternalInstalled, ExternalUpdateInstalled, ExternalConfigurationApplied, ExternalScaled, ExternalManaged, ExternalReady,
	}
}

// UpdateHasStarted reports whether the conditions of an Application show an update in progress.
func UpdateHasStarted(conditions []metav1.Condition) bool {
	c := Reported{Conditions: conditions}.get(ExternalUpdateInstalled)
	waits := []string{ExternalPending, ExternalRequirementsUnmet, ReasonWaitingWindow, ReasonIncompatibleVersion, ReasonIncompatibleSettings}
	return c != nil && c.Status == metav1.ConditionFalse && !slices.Contains(waits, c.Reason)
}
