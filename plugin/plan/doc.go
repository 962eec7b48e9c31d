// Package plan decides what a run would change. It compares the desired (D), last-applied (A) and
// live (L) state of each object, and gives every difference a verdict.
//
// Flow:
//
//	desired objects ─┐
//	records ─────────┼─ Planner.Plan ─→ Plan ─→ Report ─→ printers
//	live (one LIST   │     │
//	per kind) ───────┘     └ dry-run, only for objects that may differ
//
// Package compare lists the fields that differ and who owns them. table.go gives each
// of them a verdict, and decide.go turns the verdicts of one object into one operation.
// create.go plans new objects, which package check compares with the schema of their kind.
// Package order finds the order of the objects, and the guards of package prune keep
// objects from being deleted. All of these are pure functions. The methods of Planner ask
// the cluster, and only read: lists, gets, schemas and server-side dry-runs.
//
// An object that exists is written with one server-side apply. In two cases that isn't enough,
// and the plan has a Patch instead (patch.go):
//
//   - The run takes over fields of kubectl, Helm or kapp. An apply would leave their defaults
//     behind.
//   - The server refuses the apply because of a field that isn't in the files. obstacles.go checks
//     whether that field is a default or drift, which can be removed.
//
// The patch has the whole new content, see merge.go, and the fields of other managers stay in it.
//
// Invariants:
//
//   - Plan holds bodies and secrets and can't be marshalled. Report is its masked, versioned,
//     serialisable form. Printers may only use Report.
//   - An object only counts as removed if a record lists it.
//   - An unchanged object needs no request of its own.
//   - Operation, differences and text come from the same values, so they can't
//     contradict each other.
//   - Fields outside the files and the last apply are never compared, shown or changed. The
//     exceptions are fields that the dry-run changes, and fields that make the server refuse the
//     desired values.
package plan
