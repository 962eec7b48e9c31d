// Package run performs one run, from files to record. The commands apply, rollback, destroy, diff
// and plan use it, and so do state sync, state adopt and packages install.
//
// # Types of runs
//
// Each type holds its own facts. Its methods plan and write list its steps.
//
//	Apply      files ─► buildAndPlan, as for diff                    apply.go, rebuilds.go, plan.go
//	Rollback   history ─► a revision ─► restorePlanner.plan          rollback.go, rollback_choice.go, restore.go
//	undo       a failed Apply ─► its start ─► restorePlanner.plan    atomic.go, restore.go
//	Destroy    records ─► deletions and their hooks                  destroy.go
//	Adopt      the live objects of another tool                      adopt.go
//
// HelmUpgrade only plans: it predicts a run of Helm (helm_upgrade*.go).
//
// # Shared steps
//
// Each step holds the one before it. None asks which type of run has called it.
//
//	connection ─► manifestSet ─► objectPlan ─► pendingRun ─► writer ─► transaction
//	                   │             │
//	               builtFiles ─► releaseInputs ─► ReleasePlan          (only for diff and apply)
//
//	connection    the client, the loaded file, and the address of each record   manifest_set.go
//	manifestSet   the records and the desired objects of one plan               manifest_set.go
//	builtFiles    the facts of the build that has rendered those objects        prepare.go
//	releaseInputs all that the planner needs, with the takeovers from Helm      release_inputs.go
//	objectPlan    the planner's result for a list of rules, and its review      compare.go, rule_lists.go
//	ReleasePlan   the same with the warnings about the user's files             plan.go
//	pendingRun    the effects, and the obstacles of package obstacle            pending_run.go, obstacles.go
//	              the caller shows Run.Plan, and asks Run.Question
//	writer        locks the records, and writes the objects                     writer.go, locks.go
//	transaction   gives the facts of the run to the journal                     transaction.go, intent.go
//	amender       stores facts in records that the run hasn't written           amendments.go
//
// # Packages below
//
//	preflight   the checks before a run, which checks.go calls
//	journal     stores the intent of a run, and later its result
//	releases    the steps that concern the releases of charts
//	helmcheck   decides what Helm will fail on, for HelmUpgrade
//	hooks       runs the hooks of charts
//	images      finds the deployed overrides of --image and --set
//	filetest    runs the tests of a tazuna.yaml
//	rollback    decides what objects return to
//	unchanged   remembers the objects that an earlier run found unchanged
//
// # Invariants
//
//   - Only Run.Execute and Apply.StoreRejection write.
//   - An apply with a refused creation or update writes no object. No operation changes after the question.
//   - An apply that drops an override without a change stores that in the record, but adds no revision
//     (amendments.go).
//   - A run writes only while it holds the locks of its records. If another run has changed a record
//     since the plan was shown, the run plans again under the locks. It continues if the changes are
//     the same.
//   - A run that creates, adopts or removes an object has built all manifests of its file. Any other may use the
//     records of the unselected manifests instead (unselected.go).
//   - Another run can stop an apply, but only while it waits for its objects (apply_interrupt.go).
//   - The package prints nothing. Its facts are in the plan, in the calls of an Observer and in the Result.
//   - A rollback only succeeds if a new comparison finds no difference.
package run
