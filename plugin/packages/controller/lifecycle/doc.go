// Package lifecycle has the rules of a run: one table of state and event, in rules.go. It also
// tracks the running operations.
//
// # Flow
//
//	previous and current Desired ──Decide──► events
//	events ──Machine.Handle──► the next state, and actions for the runtime
//	action ──Operations.Update/Reconcile/Suspend/Remove──► a context for its tasks
//
// There are three operations. An update loads a version and then configures and applies it.
// A reconciliation configures and applies the loaded version. A removal uninstalls the
// application.
//
// # Invariants
//
//   - Decide depends only on its arguments. Desired holds only what it compares.
//   - Only a change of the spec or a deletion cancels an apply. Other events wait for its end.
//   - While a run can't succeed, missing objects of the installed version are restored.
//   - A new update cancels the running update and reconciliation. A new reconciliation
//     cancels only the running reconciliation. A removal cancels both and is final: no
//     other operation starts after it, and a second removal joins the first.
//   - A context is canceled with a CanceledError. It names the reason, such as "update
//     superseded", and errors.Is matches it with context.Canceled.
package lifecycle
