package readiness

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

const (
	// argoRecovery outlasts the three minutes after which Argo CD compares again.
	argoRecovery = 5 * time.Minute
	// argoSyncDelay is how long Argo CD may take to start an automatic sync.
	argoSyncDelay = 10 * time.Second
)

// ArgoApplication is the rule for an Application of Argo CD. Its status has no generation. Instead, each part names the
// source that it is about.
func ArgoApplication(live *unstructured.Unstructured) (Verdict, bool) {
	if live.GroupVersionKind().GroupKind() != kinds.ArgoApplication {
		return Verdict{}, false
	}
	if IsSilent(live) {
		return Silence(), true
	}
	verdict := readArgoStatus(live.Object).judge()
	verdict.Source = FromTable
	verdict.KnowsSpec = true
	return verdict, true
}

// argoStatus has the facts about the current source of an Application.
type argoStatus struct {
	isCompared, isAutomatic bool
	sync, health            string
	// phase and message are those of the operation. They are empty if it was for another source.
	phase, message string
	// isSyncing is set from the request for an operation until Argo CD has compared its result.
	isSyncing bool
	// failure quotes a condition, and unhealthy an object.
	failure, unhealthy string
}

func (s argoStatus) judge() Verdict {
	reason := s.describe()
	isAtRest := s.health == "Healthy" || s.health == "Missing"
	switch {
	case s.isCompared && !s.isSyncing && (s.phase == "Failed" || s.phase == "Error"):
		return failed(reason)
	case s.failure != "", s.isCompared && s.health == "Degraded":
		return Verdict{Reason: reason, EndsAfter: argoRecovery, Condition: "failure"}
	case !s.isCompared:
		return waiting("Argo CD hasn't compared the current source yet")
	case s.health == "Suspended":
		return Verdict{Reason: reason, IsPaused: true}
	case s.isSyncing:
		return waiting(reason)
	case s.health == "Healthy" && (s.sync == "Synced" || s.phase == "Succeeded"): // some objects stay out of sync
		return Verdict{State: Ready}
	case s.sync == "OutOfSync" && isAtRest && !s.isAutomatic:
		return Verdict{Reason: reason + "; it has no automatic sync", IsPaused: true}
	case s.sync == "OutOfSync" && isAtRest && s.phase == "":
		return Verdict{Reason: reason + "; no sync has started, as in a closed sync window", IsPaused: true, EndsAfter: argoSyncDelay, Condition: "no sync"}
	}
	return waiting(reason)
}

func (s argoStatus) describe() string {
	parts := []string{cmp.Or(s.sync, "Unknown") + " and " + cmp.Or(s.health, "Unknown"), s.unhealthy}
	if s.phase != "" && s.phase != "Succeeded" {
		parts = append(parts, joinTexts("operation "+s.phase, s.message))
	}
	if s.message == "" || !strings.Contains(s.failure, s.message) {
		parts = append(parts, s.failure)
	}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), "; ")
}

func readArgoStatus(application map[string]any) argoStatus {
	spec := fields.MapAt(application, "spec")
	status := fields.MapAt(application, "status")
	sync := fields.MapAt(status, "sync")
	compared := fields.MapAt(sync, "comparedTo")
	destination := kinds.WithoutArgoDefaults(spec["destination"], nil)
	s := argoStatus{
		isCompared:  compared == nil || (hasArgoSources(compared, spec) && (destination == nil || object.Contains(compared["destination"], destination))),
		isAutomatic: kinds.HasAutomaticSync(application),
		sync:        fields.TextAt(sync, "status"),
		health:      fields.TextAt(status, "health", "status"),
		isSyncing:   application["operation"] != nil,
		unhealthy:   describeUnhealthy(status),
	}
	operation := fields.MapAt(status, "operationState")
	result := fields.MapAt(operation, "syncResult")
	if result == nil || (hasArgoSources(result, spec) && hasArgoRevisions(result, sync)) {
		s.phase = fields.TextAt(operation, "phase")
		s.message = fields.TextAt(operation, "message")
		// Both times are in UTC, so their texts have the same order.
		isResultUnseen := s.sync != "Synced" && fields.TextAt(status, "reconciledAt") < fields.TextAt(operation, "finishedAt")
		s.isSyncing = s.isSyncing || s.phase == "Running" || (s.phase == "Succeeded" && isResultUnseen)
	}
	for _, c := range Conditions(application) {
		if strings.HasSuffix(c.Type, "Error") {
			s.failure = joinTexts(c.Type, c.Message)
		}
	}
	return s
}

// hasArgoSources reports whether a part of the status names the sources of the spec. A hydrated Application has none.
func hasArgoSources(part, spec map[string]any) bool {
	key := "source"
	if len(fields.MapsAt(spec, "sources")) > 0 {
		key = "sources"
	}
	// Argo CD writes its status with a merge patch, which drops the nulls of valuesObject.
	read := func(from map[string]any) any {
		return kinds.WithoutArgoDefaults(object.DropNulls(map[string]any{key: from[key]}, nil)[key], nil)
	}
	return spec[key] == nil || object.Equal(read(part), read(spec))
}

// hasArgoRevisions is false if a branch has moved since an operation.
func hasArgoRevisions(result, sync map[string]any) bool {
	differs := func(key string) bool {
		isKnown := result[key] != nil && result[key] != "" && sync[key] != nil && sync[key] != ""
		return isKnown && !object.Equal(result[key], sync[key])
	}
	return !differs("revision") && !differs("revisions")
}

// describeUnhealthy quotes one object, and prefers a degraded one. Argo CD 3 omits their health by default.
func describeUnhealthy(status map[string]any) (text string) {
	for _, r := range fields.MapsAt(status, "resources") {
		health := fields.TextAt(r, "health", "status")
		if health == "" || health == "Healthy" || (text != "" && health != "Degraded") {
			continue
		}
		text = joinTexts(fields.TextAt(r, "kind")+" "+fields.TextAt(r, "name")+" is "+health, fields.TextAt(r, "health", "message"))
	}
	return text
}
