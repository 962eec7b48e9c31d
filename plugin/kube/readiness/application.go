package readiness

import (
	"cmp"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// maxApplicationSilence is how long a run waits for a controller to start on an Application.
const maxApplicationSilence = 30 * time.Second

// applicationRule reads the status that Deckhouse and the packages controller write.
func applicationRule(live *unstructured.Unstructured) Verdict {
	state := fields.TextAt(live.Object, "status", "summary", "state")
	installed := FindCondition(live.Object, "Installed")
	main := cmp.Or(FindCondition(live.Object, "Ready"), installed) // a first installation has only Installed
	message := cmp.Or(fields.TextAt(live.Object, "status", "summary", "message"), main.Text())
	isOld := func(c Condition) bool { return c.ObservedGeneration > 0 && c.ObservedGeneration < live.GetGeneration() }
	hasCause := strings.HasSuffix(main.Reason, "Failed") ||
		main.Reason == "SettingsInvalid" ||
		main.Reason == "Degraded"
	found := FindCondition(live.Object, "VersionFound")
	switch {
	case main.Type == "", isOld(main) && isOld(cmp.Or(installed, main)):
		return notChecked("no controller has processed its latest spec", maxApplicationSilence)
	case fields.TextAt(live.Object, "spec", "maintenance") != "":
		return notChecked("it is in maintenance", 0)
	case found.Status == "False" && !isOld(found):
		return failed("after a fresh scan: " + found.Message)
	case found.Status == "Unknown":
		return waiting("its repository is being scanned for its version")
	case isOld(main):
		return waiting("the controller has started on its latest spec")
	case state == "Suspended":
		return notChecked(message, 0)
	case state == "Failed", hasCause && (state == "Degraded" || state == ""):
		return failed(message)
	case main.Status == "True" && (state == "Ready" || state == ""):
		return confirmApplied(live.Object, main)
	case kinds.ReadReason(main.Message) == kinds.ReasonNoWorkloads, isAppliedButUnscaled(live.Object):
		return notChecked("its package has no Deployments or StatefulSets", 0)
	case hasCause, main.Status == "True", main.Reason == "Pending": // a scan or a retry may still help
		return notChecked(message, maxApplicationSilence)
	}
	return waiting(message)
}

// confirmApplied checks that a ready state is about the spec. Deckhouse may still report on the earlier one.
func confirmApplied(body map[string]any, ready Condition) Verdict {
	version := fields.TextAt(body, "status", "currentVersion", "version")
	applied := fields.MapAt(body, "status", "lastAppliedConfiguration")
	if version != "" && version != kinds.ReadPackageVersion(body) && !kinds.UpdatesItself(body) {
		return notChecked("it still runs version "+version, maxApplicationSilence)
	}
	reportsOnlySettings := ready.ObservedGeneration == 0 && applied != nil
	if reportsOnlySettings && !object.Contains(applied, object.Field(body, "spec", "settings")) {
		return notChecked("it still runs with other settings", maxApplicationSilence)
	}
	return Verdict{State: Ready}
}

func notChecked(reason string, after time.Duration) Verdict {
	return Verdict{State: Waiting, Reason: reason, IsUnchecked: true, EndsAfter: after, Condition: reason}
}

func isAppliedButUnscaled(body map[string]any) bool {
	return FindCondition(body, "Scaled").Status == "Unknown" &&
		FindCondition(body, "ConfigurationApplied").Status == "True"
}
