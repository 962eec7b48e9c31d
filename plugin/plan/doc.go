// Package plan holds the data of a plan: its objects, their operations and their differences. It
// sends no requests and decides nothing.
//
// Flow:
//
//	desired objects ─┐                 ┌─ report.New ─→ printers, saved plans
//	records ─────────┼─ planner ─→ Plan┤
//	live objects ────┘                 └─ order.ForPlan ─→ apply
//
// Invariants:
//
//   - Plan holds bodies and secrets and can't be marshalled. Package report makes its masked,
//     versioned, serialisable form. Printers may only use that form.
//   - Only [Object.SetOp] changes an operation. It drops the requests that the operation doesn't
//     send.
//   - [Change] defines when two plans of an object are the same.
package plan
