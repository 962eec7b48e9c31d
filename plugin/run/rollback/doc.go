// Package rollback decides what objects return to: after a failed atomic run, and for the command
// rollback. Package run applies the resulting plan like any other. The package doesn't access the
// cluster, and no desired object contains a hash.
//
// Both ways have a Restoration, which reveals and masks secret values, and both end with ListRemaining.
//
// # To a revision
//
//	revisions ─ Timeline.ListDestinations ─► Destination                       destination.go
//	live objects ─ Destination.Restore ─► Restoration: objects for the planner restore.go, restore_values.go
//	                                 fields that follow a Secret              certificates.go, checksums.go
//	plan ─ LeaveUnwritable, Announce, Check ─► notes, and reasons to refuse   review.go
//
// These invariants hold:
//
//   - Secret values come from the live object that has them. Earlier ones need Destination.RestoresSecrets.
//     Without it, a Secret with other values isn't written.
//   - An existing CustomResourceDefinition isn't deleted, and gets at most an earlier caBundle.
//   - If a selected object has lost a value, the whole rollback is refused.
//
// # After a failed atomic run
//
//	plan of the run ─────┐
//	written objects ─────┼─ Run.Rollback ─► Rollback: desired objects for planner.Planner, and losses
//	records from before ─┘                     │
//	                                           └ Rollback.Restrict: removes other objects from the new plan
//
// These invariants hold:
//
//   - An object returns to its recorded state from before the run. Changes that others had made to
//     the live object are not restored.
//   - The writes of interrupted runs just before it count as its own (interrupted.go).
//   - Only objects that the run has written are changed. An object that the run has created is
//     deleted if it had no record, unless a guard against deletions keeps it.
//   - The rollback doesn't wait for objects that weren't ready before the run.
//   - A record has some values only as hashes. They are restored from the live object before the
//     run, from the desired one or from the kept values, if these have the same hashes. Otherwise the
//     object is reported as lost.
package rollback
