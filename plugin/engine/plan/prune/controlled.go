package prune

import "fmt"

// Controlled keeps objects that a controller owns. The controller deletes them itself, or would
// recreate them.
type Controlled struct{}

// Name is "controlled".
func (Controlled) Name() string { return "controlled" }

// Keep looks for an owner that is marked as controller.
func (Controlled) Keep(c Candidate) *Kept {
	owners, _ := metadata(c)["ownerReferences"].([]any)
	for _, item := range owners {
		owner, _ := item.(map[string]any)
		controller, _ := owner["controller"].(bool)
		if controller {
			return &Kept{Reason: fmt.Sprintf("it is controlled by %v %v", owner["kind"], owner["name"])}
		}
	}
	return nil
}
