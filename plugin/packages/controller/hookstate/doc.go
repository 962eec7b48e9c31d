// Package hookstate keeps one state for each hook and binding of an application. It computes the
// conditions and warnings about hooks from these states.
//
// # Flow
//
//	runs, filters, progress of the apply ──► States ──► Conditions ──► status.Store
//	                                            └─────► Report, LastRuns, Warnings ──► dump, explain
//
// # Invariants
//
//   - The failure of an event or a schedule lasts until its queue has run that binding
//     successfully. Other hooks, other bindings, synchronizations and applies don't end it.
//   - The failure of a filter lasts until the filter accepts all selected objects.
//   - HooksProcessed is never True while a binding that may not fail has a failure, or while a
//     changed release waits for its afterHelm hooks.
//   - After a change of the settings, earlier failures wait for their retry. HooksProcessed is
//     Unknown until then, because a client would take False for the outcome of its change.
//   - The package does no IO and has no locks. The caller masks all texts.
package hookstate
