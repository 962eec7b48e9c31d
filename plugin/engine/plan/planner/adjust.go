package planner

import "context"

// adjustSteps returns the steps that may change the operation that decide chose, in order. Each
// step is in a file adjust_*.go.
//
// Before these steps, an object is refused by Input.Refused (draft.go), blocked because it is being
// deleted (object.go), or refused by a conflict (decide.go). The later steps are in complete.go.
func adjustSteps() []step {
	return []step{
		markUnverified,      // the server can't judge the dry-run, so the local decision stands
		blockRejected,       // blocked or failed: the server refuses the update
		blockHeadless,       // blocked: the server would ignore that a Service needs an address
		recreateBlocked,     // replaced: it is blocked, and the user allows a replacement
		refuseClaimed,       // refused: it is new to the record, and another manifest tracks it
		checkUnknownRecord,  // refused: a record in another namespace may track it
		skipOlderDefinition, // skipped: it is a definition of others that would lose fields in use
		applyUpdateStrategy, // skipped or replaced: its annotation asks for that
		refuseForeign,       // refused: the policy finds another owner, such as an application
		refuseOtherRelease,  // refused: a chart would change the values of another Helm release
		respectEnvironments, // refused: another environment has it, and they never had it equal
		refuseTakenOver,     // refused: it is recorded, but another manifest took it over
		markOverwritten,     // an effect: it changes the values of an object that no record has
	}
}

func adjustOp(ctx context.Context, s *subject) error { return runSteps(ctx, s, adjustSteps()) }
