package status

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// maxMessage limits messages, in bytes, to keep Applications small.
const maxMessage = 4 << 10

// shorten truncates a long message without splitting a character.
func shorten(message string) string {
	if len(message) <= maxMessage {
		return message
	}
	return strings.ToValidUTF8(message[:maxMessage], "") + " …"
}

// judge builds one Presentation.
type judge struct {
	in       Internal
	reported Reported
	phase    Phase
	derived  []metav1.Condition
	// why is the reason why the instance isn't ready, or nil if it is ready.
	why *finding
	// held means that there is no new information, so the conditions stay unchanged.
	held bool
}

func (j *judge) setCondition(external string, status metav1.ConditionStatus, reason, message string) {
	c := metav1.Condition{
		Type:               external,
		Status:             status,
		Reason:             reason,
		Message:            shorten(message),
		ObservedGeneration: j.reported.Generation,
		LastTransitionTime: metav1.NewTime(j.reported.Now),
	}
	old := j.reported.get(external)
	if old != nil && old.Status == status {
		c.LastTransitionTime = old.LastTransitionTime
	}
	j.derived = append(j.derived, c)
}

func (j *judge) isTrue(external string) { j.setCondition(external, metav1.ConditionTrue, external, "") }

func (j *judge) isFalse(external string, f *finding) {
	j.setCondition(external, metav1.ConditionFalse, f.reason, f.message)
}

func (j *judge) isUnknown(external string, f *finding) {
	j.setCondition(external, metav1.ConditionUnknown, f.reason, f.message)
}

// keepCondition copies the current condition, if there is one.
func (j *judge) keepCondition(external string) bool {
	old := j.reported.get(external)
	if old != nil {
		j.derived = append(j.derived, *old)
	}
	return old != nil
}

// conditions returns the new conditions in order.
func (j *judge) conditions() []metav1.Condition {
	places := append(conditionOrder(), ExternalVersionFound)
	slices.SortStableFunc(j.derived, func(a, b metav1.Condition) int {
		return slices.Index(places, a.Type) - slices.Index(places, b.Type)
	})
	return j.derived
}

// reportDeleting sets all conditions to False.
func (j *judge) reportDeleting() {
	j.why = &finding{reason: ExternalDeleting, message: pendingDeletions(j.in)}
	f := findBlocker(j.in, installPipeline())
	if f != nil && f.failed {
		j.why.message = f.message
		j.why.failed = true
	}
	for _, external := range conditionOrder() {
		j.isFalse(external, j.why)
	}
}

// reportSuspended reports an application that is uninstalled until its requirements are met.
func (j *judge) reportSuspended() {
	j.why = newFinding(j.in.Get(RequirementsMet))
	waits := pendingDeletions(j.in)
	if waits != "" {
		j.why.message += "; " + waits
	}
	j.isFalse(ExternalInstalled, j.why)
	for _, external := range []string{ExternalConfigurationApplied, ExternalScaled, ExternalManaged} {
		j.isUnknown(external, j.why)
	}
	j.isFalse(ExternalReady, j.why)
}

// install reports only Installed until it is True.
func (j *judge) install() {
	j.why = findBlocker(j.in, installPipeline())
	if j.why == nil {
		j.why = findPendingStep(j.in, installPipeline())
	}
	if j.why == nil {
		j.why = explainWorkloads(j.in)
	}
	if j.why != nil {
		j.isFalse(ExternalInstalled, j.why)
		return
	}
	j.isTrue(ExternalInstalled)
	j.phase = PhaseReconcile
	j.why = explainReadiness(j.in)
	j.setReadiness()
}

// reportInstalled reports an installed application, which may be updating.
func (j *judge) reportInstalled() {
	j.isTrue(ExternalInstalled)
	j.why = j.findObstacle()
	if j.phase == PhaseReconcile && j.why != nil && !j.why.failed && j.isSilent() {
		j.keepConditions()
		return
	}
	j.setReadiness()
}

// setReadiness sets all conditions except Installed, according to j.why.
func (j *judge) setReadiness() {
	j.update()
	j.setConfiguration()
	j.reportScaled()
	j.reportManaged()
	if j.why == nil {
		j.isTrue(ExternalReady)
	} else {
		j.isFalse(ExternalReady, j.why)
	}
}

// findObstacle returns the reason why an installed instance isn't ready, or nil.
func (j *judge) findObstacle() *finding {
	pipeline := updatePipeline()
	if j.phase == PhaseReconcile {
		pipeline = append(reconcileChain(), Configured)
	}
	if f := findBlocker(j.in, pipeline); f != nil {
		return f
	}
	if f := findPendingStep(j.in, pipeline); f != nil {
		return f
	}
	if j.phase == PhaseUpdate {
		// The internal conditions are still about the previous version.
		return &finding{
			reason:  ExternalReconciling,
			message: "version " + j.reported.WantedVersion + " has not been processed yet",
		}
	}
	if f := explainWorkloads(j.in); f != nil {
		return f
	}
	return explainReadiness(j.in)
}

// isSilent reports whether the runtime hasn't reported on the manifests yet, as after a
// restart of the controller. Then the existing conditions are the best information.
func (j *judge) isSilent() bool {
	if j.in.Get(HooksProcessed).Reason == ReasonHooksPending {
		return false
	}
	awaitsHooks := j.in.Get(IsReady).Reason == ReasonNotAsked || j.in.Get(HooksProcessed).Reason == ReasonNotAsked
	scaled := j.in.Get(Scaled)
	awaitsWorkloads := j.in.Is(ManifestsApplied) && scaled.Status == metav1.ConditionUnknown && scaled.Reason == ""
	return awaitsHooks || awaitsWorkloads || j.in.Get(ManifestsApplied).Status == metav1.ConditionUnknown
}

// keepConditions keeps the existing conditions.
func (j *judge) keepConditions() {
	j.held = true
	for _, external := range conditionOrder()[1:] {
		if !j.keepCondition(external) && external != ExternalUpdateInstalled {
			j.isUnknown(external, j.why)
		}
	}
	if j.reported.isTrue(ExternalReady) {
		j.why = nil
	}
}

// update reports the last change of the version, if there was one.
func (j *judge) update() {
	switch {
	case j.phase == PhaseUpdate:
		j.isFalse(ExternalUpdateInstalled, j.why)
	case j.in.Failed(UpdateAllowed):
		j.isFalse(ExternalUpdateInstalled, newFinding(j.in.Get(UpdateAllowed)))
	case j.reported.get(ExternalUpdateInstalled) == nil:
	case j.in.Is(ManifestsApplied) || j.reported.isTrue(ExternalUpdateInstalled):
		j.isTrue(ExternalUpdateInstalled)
	default:
		j.keepCondition(ExternalUpdateInstalled)
	}
}

func (j *judge) setConfiguration() {
	f := findBlocker(j.in, []Type{ReadyOnFilesystem, Loaded})
	if f != nil && f.failed {
		j.isUnknown(ExternalConfigurationApplied, f)
		return
	}
	f = findBlocker(j.in, append(configPipeline(), ValuesSettled))
	if f == nil {
		f = findPendingStep(j.in, configPipeline())
	}
	if f == nil && j.phase == PhaseUpdate {
		f = j.why
	}
	if f == nil {
		j.isTrue(ExternalConfigurationApplied)
		return
	}
	j.isFalse(ExternalConfigurationApplied, f)
}

func (j *judge) reportScaled() {
	f := explainWorkloads(j.in)
	switch {
	case f == nil:
		j.isTrue(ExternalScaled)
	case j.in.Get(Scaled).Status == metav1.ConditionFalse:
		j.isFalse(ExternalScaled, f)
	default:
		j.isUnknown(ExternalScaled, f)
	}
}

func (j *judge) reportManaged() {
	f := findBlocker(j.in, reconcileChain())
	if f == nil {
		f = findPendingStep(j.in, reconcileChain())
	}
	if f == nil && j.in.Is(MaintenanceMode) {
		f = &finding{reason: j.in.Get(MaintenanceMode).Reason}
	}
	if f == nil {
		f = explainWorkloads(j.in)
	}
	if f == nil {
		j.isTrue(ExternalManaged)
		return
	}
	j.isFalse(ExternalManaged, f)
}
