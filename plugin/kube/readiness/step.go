package readiness

// Step is a step on the way to a ready object or application.
type Step struct {
	Name string `json:"name"`
	// State is done, failed, underway or waiting.
	State string `json:"state"`
}
