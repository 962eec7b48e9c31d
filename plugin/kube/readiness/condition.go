package readiness

import "time"

// Condition is an entry of status.conditions.
type Condition struct {
	Type, Status, Reason, Message string
	ObservedGeneration            int64
	// Changed is the lastTransitionTime, or zero.
	Changed time.Time
}

// Text joins reason and message.
func (c Condition) Text() string {
	switch {
	case c.Message == "":
		return c.Reason
	case c.Reason == "":
		return c.Message
	default:
		return c.Reason + ": " + c.Message
	}
}

// Conditions reads status.conditions and skips malformed entries.
func Conditions(body map[string]any) []Condition {
	status, _ := body["status"].(map[string]any)
	list, _ := status["conditions"].([]any)
	out := make([]Condition, 0, len(list))
	for _, item := range list {
		m, ok := item.(map[string]any)
		if !ok {
			continue
		}
		text := func(key string) string { s, _ := m[key].(string); return s }
		c := Condition{Type: text("type"), Status: text("status"), Reason: text("reason"), Message: text("message")}
		c.ObservedGeneration, _ = m["observedGeneration"].(int64)
		c.Changed, _ = time.Parse(time.RFC3339, text("lastTransitionTime")) // zero if it can't be read
		out = append(out, c)
	}
	return out
}

// FindCondition finds a condition by its type; zero if the object doesn't have it.
func FindCondition(body map[string]any, conditionType string) Condition {
	for _, c := range Conditions(body) {
		if c.Type == conditionType {
			return c
		}
	}
	return Condition{}
}
