// Package report makes the masked, versioned and serialisable form of a plan. Every view, document
// and saved plan is made from it.
//
//	plan.Plan ─ New ─→ Plan ─ Narrow ─→ the selected objects ─→ printers
//
// Invariants:
//
//   - A report has no secret value, unless its masker shows secrets.
//   - The values of the differences come from the masked bodies, so the two can't contradict each
//     other.
//   - The summary and [Plan.Differs] only cover the objects of the report.
package report
