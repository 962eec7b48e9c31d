// Package apply executes a plan: it orders, writes and records its objects. Package wait decides when they are ready.
//
// # Responsibility
//
// [Executor.Run] takes a [plan.Plan] and its [order.Graph] and returns a [Result]. It decides
// when an object is written and with which preconditions, what an error means, whether to try
// again, what may be deleted and what is recorded. The plan decides
// what is written. This package never compares objects itself.
//
// # Flow
//
//	write-ahead of the records
//	  └ queue ─→ attempt (one server-side apply) ─→ applied ─→ the waiter ────→ ready
//	      ↑         │ the object has changed: plan it again                        │
//	      │         │ temporary error: try later                                   │
//	      └── dependants start ←───────────────────────────────────────────────────┘
//	  └ confirmation ─→ deletions ─→ confirmation
//	save of the records
//
// One goroutine, the loop in run.go, owns the state of the run and sends all events. Attempts
// run beside it. They report back by posting a function to the loop, so the package
// needs no locks. An object that has to wait (for another attempt, or for the end of a deletion)
// doesn't count against the limit of concurrent attempts.
//
// The run schedules the nodes, and leaves the rest to its parts:
//
//   - recorder writes the records, and ending decides what they say about a manifest.
//   - deleter starts and ends deletions.
//   - exchanger restores the objects of a failed exchange, and the governors.
//   - reporter sends the events, and explainer masks their texts.
//   - stallFinder and ownedChecker add warnings.
//
// An attempt only has the scope, which any goroutine may use. wait.go hands each object to the waiter, and turns its reports into outcomes.
// retry.go decides about a single error. The guards of deletions are in package prune.
//
// # Invariants
//
//   - Nothing is written that the plan didn't show. A write requires the uid and the
//     resourceVersion that the plan has seen. If they are out of date, the object is planned
//     again, and only the same change is written.
//   - A create never overwrites fields of other managers. An update does so only if the plan
//     requires it.
//   - An object that fails or is refused stops only the objects that depend on it by a hard edge.
//     An object whose new Pods keep failing fails early, unless other work is underway. With [wait.FailIfStuck], it stops the run.
//   - Before the first deletion and before its end, the run lets the waiter confirm everything that it has
//     set in motion (confirm.go). So an object may wait or fail after it was ready.
//   - A workload that a reloader restarts is awaited like a written one, also outside the plan (reloads.go).
//   - A failure below a ready object is a warning, and changes no outcome (owned.go).
//   - Deletions start after every write and every wait has succeeded. They require the uid, and
//     the version that the guards have seen. A workload that stops before its successor only needs that nothing
//     has failed so far, and that the successor passes a dry run.
//   - The current holder of an exclusive value is written or deleted directly before its next holder, or when the
//     next holder reports the collision. If the next holder fails, [Executor.Restore] returns the current holder,
//     also while the run stops. The current holder stays in its record until then (exchange.go).
//   - [Executor.Restore] also returns a Deployment that the planner has given the strategy Recreate, if its new Pod
//     can't pull its image and has started no container.
//   - A governor, such as a quota, is deleted before the objects that it governs are written. If the run fails,
//     [Executor.Restore] creates it again (governors.go).
//   - A deletion ends after the Pods that write to a PVC, and after the dependents that an operator of the run must finalize.
//   - The Secrets that stay with a PVC get their mark before any deletion (kept_secrets.go).
//   - A write whose answer was lost counts as written.
//   - A run that can't go on names the steps that it holds back (stall.go).
//   - No other write starts before the write-ahead was saved, after the context has ended, or while the
//     lock of the manifest may be lost.
//   - The records are saved however the run ends. If that fails, the result reports it, and the next
//     run continues from the write-ahead. An interrupt shortens the save.
//   - If a run ends while it waits for an object, the record marks it. The next run continues to
//     wait, and fails if the object does, even if it has nothing to write.
//   - Nothing is printed. Texts in events and results contain no secret values.
package apply
