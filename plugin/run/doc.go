// Package run performs one run, from files to record. The commands apply, rollback, destroy, diff
// and plan use it, and so do state sync, state adopt and packages install.
//
// # Flow
//
//	prepare         files ─► targets, records and built objects    prepare.go, targets.go
//	Prepared.plan   ─► a plan                                      plan.go
//	Run.start       adds effects, and the reasons not to write     run.go, obstacles.go
//	                the caller shows Run.Plan, and asks Run.Question
//	Run.write       lock, write, judge, record                     write.go
//
// plan and write each list all their steps. rollback.go, destroy.go and adopt.go only replace prepare.
//
// # Invariants
//
//   - Only Run.Execute writes.
//   - A run writes only while it holds the locks of its records. If another run has changed a record
//     since the plan was shown, the run plans again under the locks. It continues if the changes are
//     the same.
//   - Another run can stop an apply, but only while it waits for its objects (interrupt.go).
//   - The package prints nothing. Its facts are in the plan, in the calls of an Observer and in the Result.
//   - A rollback only succeeds if a new comparison finds no difference (prove.go).
package run
