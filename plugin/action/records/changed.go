package records

import "fmt"

// ChangedError reports that another run wrote a record between the plan and the
// lock of this run.
type ChangedError struct {
	Manifest string
	// IsExpected is set if the command itself may have made the change.
	IsExpected bool
}

// Error names the manifest and tells the user to run the command again.
func (e *ChangedError) Error() string {
	return fmt.Sprintf("the record of manifest %s changed since the diff, so nothing was applied: run the command again",
		e.Manifest)
}
