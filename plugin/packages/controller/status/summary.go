package status

import (
	"cmp"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/manual"
)

// summary returns the state, the reason and a tip for the user.
func (j *judge) summary() api.Summary {
	if j.in.Failed(ValuesSettled) && (j.why == nil || !j.why.failed) {
		j.why = newFinding(j.in.Get(ValuesSettled))
	}
	c := j.in.Get(UpdateAllowed)
	if j.why == nil && c.Reason == ReasonIncompatibleSettings {
		return api.Summary{
			State:   api.StateReady,
			Message: shorten(c.Message),
			Tip:     suggestNextStep(j.phase, newFinding(c), j.reported.Name),
		}
	}
	if j.why == nil && j.in.Failed(UpdateAllowed) {
		j.phase = PhaseUpdate
		j.why = newFinding(j.in.Get(UpdateAllowed))
	}
	if j.why == nil && j.phase == PhaseReconcile {
		return api.Summary{State: api.StateReady}
	}
	why := j.why
	if why == nil {
		why = &finding{reason: ExternalReconciling, message: "the state is not known yet"}
	}
	state := toState(j.phase, why)
	return api.Summary{
		State:   state,
		Message: j.message(state, why),
		Tip:     suggestNextStep(j.phase, why, j.reported.Name),
	}
}

// toState maps a phase and a reason to a state.
func toState(phase Phase, f *finding) api.State {
	switch phase {
	case PhaseDeleting:
		return api.StateDeleting
	case PhaseSuspended:
		return api.StateSuspended
	case PhaseInstall:
		if f.failed && f.reason != ExternalRequirementsUnmet && f.reason != ReasonValuesNotSettled {
			return api.StateFailed
		}
		return api.StatePending
	case PhaseUpdate:
		switch f.reason {
		case ExternalHookFailed, ExternalHookInitializationFailed, ExternalManifestsApplyFailed:
			return api.StateFailed
		}
		return api.StateUpdating
	case PhaseReconcile:
		if f.reason == ReasonSettingsChanged {
			return api.StateConfiguring
		}
		if f.reason == ExternalApplyingManifests {
			return api.StateUpdating // in progress, not a failure
		}
		isAboutHooks := f.internal == IsReady || f.internal == HooksProcessed
		if isAboutHooks && !f.failed {
			return api.StateUpdating
		}
	}
	return api.StateDegraded
}

func (j *judge) message(state api.State, f *finding) string {
	head := truncateMessage(j.phase, state, f)
	if j.phase == PhaseUpdate {
		kept := ""
		if state == api.StateUpdating && j.reported.CurrentVersion != "" {
			kept = fmt.Sprintf(", and the objects of %s are kept", j.reported.CurrentVersion)
		}
		head = fmt.Sprintf("Version %s is not installed yet%s. %s", j.reported.WantedVersion, kept, head)
	}
	text := cmp.Or(f.brief, f.message)
	if text == "" && truncateMessage("", "", f) == unknownHead {
		text = f.reason
	}
	if text == "" {
		return head
	}
	return head + ": " + shorten(text)
}

// truncateMessage returns the beginning of a message.
func truncateMessage(phase Phase, state api.State, f *finding) string {
	switch f.reason {
	case ExternalPending, ReasonWaitingWindow:
		return "Waiting"
	case ReasonIncompatibleVersion:
		return "The package forbids this change"
	case ReasonValuesNotSettled:
		return "The application doesn't settle"
	case ReasonSettingsChanged:
		return "New settings are being applied"
	case ExternalRequirementsUnmet:
		if phase == PhaseSuspended {
			return "The application is uninstalled because its requirements are no longer met"
		}
		return "The requirements are not met"
	case ExternalDownloadFailed:
		return "The package could not be downloaded"
	case ExternalLoadFromFilesystemFailed:
		return "The package could not be loaded"
	case ExternalSettingsInvalid:
		return "The settings are not valid"
	case ExternalHookInitializationFailed:
		return "The hooks could not be started"
	case ExternalHookFailed:
		return "A hook failed"
	case ExternalApplyingManifests:
		return "The objects are being applied"
	case ExternalManifestsApplyFailed:
		return "The objects could not be applied"
	case ExternalDegraded:
		return "Some workloads are unhealthy"
	case ExternalDeleting:
		return "The application is being removed"
	case ExternalReconciling:
		if f.internal == IsReady && f.failed {
			return "The application reports that it is not ready"
		}
		if state == api.StateDegraded {
			return "Some workloads are not available"
		}
		return "Work is in progress"
	}
	return unknownHead
}

// unknownHead is for unknown reasons.
const unknownHead = "The application is not ready"

// InterpreterTip is the advice for ReasonInterpreterNotFound.
const InterpreterTip = `The controller's image lacks this interpreter. Build an image that has it, and run "kubectl tazuna packages install" again with --image. ` +
	"For a local controller, install the interpreter on its machine. See " + manual.ImageForHooks

// FilterTip is the advice for ReasonFilterFailed.
const FilterTip = "Correct or delete the named object, or change the hook's jqFilter so that it accepts the object."

// suggestNextStep returns what the user can do about the named application.
func suggestNextStep(phase Phase, f *finding, name string) string {
	if f.tip != "" {
		return f.tip
	}
	command := func(words string) string { return `"kubectl tazuna packages ` + words + " " + name + `"` }
	switch f.reason {
	case ExternalPending:
		return `Check spec.packageName, packageVersion and packageRepositoryName. "kubectl get applicationpackageversions" lists the available versions.`
	case ExternalRequirementsUnmet:
		if phase == PhaseSuspended {
			return "Meet the requirements to reinstall the application with the same settings. Its orphan resources and kept volumes still exist."
		}
		return "Enable the required modules, update the cluster, or choose another version of the package."
	case ExternalDownloadFailed:
		return `Check that the registry is reachable and has this version: "kubectl describe packagerepository".`
	case ExternalLoadFromFilesystemFailed:
		return `The package is invalid. Check it with "kubectl tazuna packages lint DIR", or choose another version.`
	case ExternalSettingsInvalid:
		return `Correct spec.settings. To see the schema, run "kubectl get applicationpackageversions -o yaml".`
	case ExternalHookInitializationFailed, ExternalHookFailed:
		return "Fix the error that the hook reports. The hook is retried. To see its input, run " + command("snapshots") + "."
	case ReasonWaitingWindow:
		return "Wait, or set the annotation " + api.AnnotationApplyNow + " to that version."
	case ReasonValuesNotSettled:
		return "Fix the hook, so that it writes the same values and objects when nothing else changes. To see its changes, run " + command("follow") + "."
	case ReasonIncompatibleSettings:
		return "Change spec.settings so that the new version accepts them. If the installed version refuses that, set spec.packageVersion in the same change."
	case ReasonIncompatibleVersion:
		return "Set another spec.packageVersion. status.update.plan lists the steps of an upgrade."
	case ExternalApplyingManifests, ReasonSettingsChanged:
		return "To see what the apply waits for, run " + command("explain") + "."
	case ExternalManifestsApplyFailed:
		return "To see the cause, run " + command("explain") + ". The apply is retried."
	case ExternalDegraded:
		return "To see the cause, run " + command("explain") + "."
	case ExternalDeleting:
		if f.failed {
			return "Fix the cause of the error. To see when the removal is retried, run " + command("queue") + "."
		}
		return "Wait. To see the current step, run " + command("queue") + "."
	case ExternalReconciling:
		if f.internal == IsReady && f.failed {
			return "Fix the cause that the readiness hook reports. The hook runs again regularly."
		}
		return "To see what the application waits for, run " + command("explain") + "."
	}
	return "Check " + command("dump") + " and the controller's log."
}
