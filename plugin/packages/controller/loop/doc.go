// Package loop finds chains of hook runs that an application's own writes cause, and slows them down.
//
// # Flow
//
//	hook or apply ──writes──► Ledger ──change of a watched object──► Chain of the next run
//	Chain that is too long ──► Brake holds the new values or the run ──Tick──► released
//
// A run continues a chain if the application has caused all its triggers. It has caused a change if
// the object has the resource version of one of its writes, or belongs to a rollout that it started.
//
// # Invariants
//
//   - A schedule or a change from outside starts a new chain, and is never held.
//   - A change of unknown origin counts as a change from outside.
//   - Held triggers are never lost, and keep their order. They wait outside the queues, so they delay
//     no other hook.
//   - The package does no IO, and has neither locks nor a clock.
package loop
