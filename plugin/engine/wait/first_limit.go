package wait

import (
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// timeLimit is one of the limits that may end a wait.
type timeLimit struct {
	name   string
	start  time.Time
	length time.Duration
}

func (l timeLimit) end() time.Time { return l.start.Add(l.length) }

// describeFirstLimit names the limit that ends the wait for a subject if its fault stays.
func (s *subject) describeFirstLimit(faultSince time.Time) string {
	limits := []timeLimit{
		{"the timeout", s.begun, s.findTimeout()},
		{"the --run-timeout", s.config.Started, s.config.RunTimeout},
		s.findOwnDeadline(),
		{"the default limit", faultSince, s.findFaultLimit()},
	}
	limits = slices.DeleteFunc(limits, func(l timeLimit) bool { return l.length <= 0 })
	first := slices.MinFunc(limits, func(a, b timeLimit) int { return a.end().Compare(b.end()) })
	return first.name + " of " + first.length.String()
}

// findOwnDeadline returns the deadline at which Kubernetes fails an object. Its length is 0 if there is none.
func (s *subject) findOwnDeadline() timeLimit {
	if s.judge.isRuledByUser(s.latest) {
		return timeLimit{}
	}
	live := s.latest.Object
	field := "activeDeadlineSeconds"
	start := object.Field(live, "status", "startTime")
	if s.Planned.Ref.GroupKind() != kinds.Job && s.Planned.Ref.GroupKind() != kinds.Pod {
		field = "progressDeadlineSeconds"
		start = readLastProgress(live)
		if readiness.FindCondition(live, "Progressing").Reason == "NewReplicaSetAvailable" { // the rollout is over
			return timeLimit{}
		}
	}
	seconds, _ := object.Field(live, "spec", field).(int64)
	return timeLimit{name: "its " + field, start: parseTimeOr(start, s.begun), length: time.Duration(seconds) * time.Second}
}

// readLastProgress returns the time from which the deadline of a rollout counts, or nil.
func readLastProgress(live map[string]any) any {
	conditions, _ := object.Field(live, "status", "conditions").([]any)
	for _, c := range conditions {
		if object.Field(c, "type") == "Progressing" {
			return object.Field(c, "lastUpdateTime")
		}
	}
	return nil
}

func parseTimeOr(value any, fallback time.Time) time.Time {
	text, _ := value.(string)
	parsed, err := time.Parse(time.RFC3339, text)
	if err != nil {
		return fallback
	}
	return parsed
}
