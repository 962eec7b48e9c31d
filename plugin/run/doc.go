// Package run performs one run, from files to record. The commands apply, destroy, diff and plan
// use it, and so do state sync, state adopt and packages install.
//
// # Flow
//
//	Source ─ Load ─► Loaded ─ Build ─► Built             source.go, build.go
//	                    └──── Prepare ─► Prepared        adds the cluster and the records; prepare.go
//	                              └ Plan ─► Planned      plan.go
//
//	Apply, Destroy, Adopt: plan ─► review ─► lock ─► apply and record ─► roll back
//	                       run.go  review.go locks.go apply.go           rollback.go
//
// Each step of the first part returns a value and writes nothing. The second part is one method,
// writingRun.run. Apply, Destroy and Adopt only differ in their plan.
//
// Host provides streams, clock, environment and cluster. Display shows the plan and the progress,
// and asks for confirmation.
//
// # Invariants
//
//   - Nothing is written before Display has shown the plan and the user has confirmed it, or
//     Options.Agreed is set.
//   - A run writes only while it holds the locks of its records. If another run has changed a record
//     since the plan was shown, the run plans again under the locks. It continues if the changes are
//     the same.
//   - All output goes through Host.Notify, Host.Out and Display.
//   - An *Error reports whether a run failed, was refused or was interrupted.
package run
