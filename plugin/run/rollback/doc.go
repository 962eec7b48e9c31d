// Package rollback plans the rollback of a failed atomic run.
//
// # Flow
//
//	plan of the run ─────┐
//	written objects ─────┼─ Run.Rollback ─► Rollback: desired objects for planner.Planner, and losses
//	records from before ─┘                     │
//	                                           └ Rollback.Restrict: removes other objects from the new plan
//
// Package run then applies the new plan like any other.
//
// # Invariants
//
//   - The package doesn't access the cluster.
//   - An object returns to its recorded state from before the run. Changes that others had made to
//     the live object are not restored.
//   - Only objects that the run has written are changed. An object that the run has created is
//     deleted if it had no record, unless a guard against deletions keeps it.
//   - The rollback doesn't wait for objects that weren't ready before the run.
//   - A record has some values only as hashes. They are restored from the live object before the
//     run, or from the desired one, if its values have the same hashes. Otherwise the object is
//     reported as lost.
package rollback
