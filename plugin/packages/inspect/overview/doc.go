// Package overview describes the state of one application: which step it has reached, what it
// waits for, and what the user can do next.
//
// # Data flow
//
//	Application (cluster) ────────┐
//	Instance, Queues, Node (debug) ┼─ Of ─► report.Overview ─ Explain ─► report.Explanation
//	Events (cluster) ─────────────┘
//
// # Invariants
//
//   - All functions are pure. They do no IO, and the caller passes the time.
//   - Everything except the Application may be missing. The overview then lists the missing inputs
//     in Overview.Without, and doesn't guess.
//   - The inputs are already masked: by the controller's debug server, and by the caller for
//     events.
//   - An Explanation always has one thing to do next, even for unexpected states.
package overview
