package prune

import "fmt"

// UnknownStrategy keeps objects with an unknown delete strategy. A misspelt "orphan" must not cause
// a deletion.
type UnknownStrategy struct{}

// Name is "unknown-strategy".
func (UnknownStrategy) Name() string { return "unknown-strategy" }

// Keep checks kapp's annotation. The Annotations filter handles "orphan" earlier.
func (UnknownStrategy) Keep(c Candidate) *Kept {
	const key = "kapp.k14s.io/delete-strategy"
	annotations, _ := metadata(c)["annotations"].(map[string]any)
	value, there := annotations[key]
	if !there || value == "" {
		return nil
	}
	return &Kept{
		Reason:  fmt.Sprintf("its annotation %s has an unknown value: wanted orphan or an empty value", key),
		Refused: true,
	}
}
