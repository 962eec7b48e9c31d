// Package records finds and reads the records that a command means. Package targeting makes the decision, and this
// package gives it the facts from the cluster. Every command uses it. Package edit changes records without a run.
//
// # Flow
//
//	input.Loaded ─ NewLookup ─► Lookup.Find ─► target, record
//	                            Lookup.FindAll ─► the targets of a command that reads
//
// # Invariants
//
//   - A Lookup changes no record.
//   - Without a chosen namespace of records, it may use an existing record in the namespace of -n (typed_namespace.go).
//   - It reads each record once, until Refresh is called.
package records
