// Package run performs one run, from files to record. The commands apply, rollback, destroy, diff
// and plan use it, and so do state sync, state adopt and packages install.
//
// # Flow
//
//	Source ─ Load ─► Loaded ─ Build ─► Built             source.go, build.go
//	                    └──── prepare ─► Prepared        adds the cluster and the records; prepare.go
//	                              └ Plan ─► Planned      plan.go
//	Source, Baseline ─ Compare ─► plan.Plan              two builds, no cluster; compare.go
//
//	PlanApply, PlanDestroy, PlanAdoption ─► Run          adds the reasons not to write; review.go
//	PlanRollback ─► Run                                  plans from a revision; rollback_to.go
//	Run.Show, and the caller asks Run.Question
//	Run.Execute: lock ─► apply and record ─► roll back   locks.go, apply.go, rollback.go
//
// Host provides streams, clock, environment and cluster. Display shows the plan and the progress.
//
// # Invariants
//
//   - Only Run.Execute writes. No step changes its Source.
//   - A run writes only while it holds the locks of its records. If another run has changed a record
//     since the plan was shown, the run plans again under the locks. It continues if the changes are
//     the same.
//   - All output goes through Host.Notify, Host.Out and Display.
//   - An *Error reports whether a run failed, was refused or was interrupted.
package run
