// Package edit changes records without applying manifests. It renames, migrates, locks and forgets them.
//
// # Flow
//
//	records.Lookup, record ─ Rewrite, Rename, Migrate, Forget ─► record, history, labels of the objects
//
// # Invariants
//
//   - The entries of a record are only written under its lock, and only if they are unchanged since they were read.
//   - No recorded object is deleted.
package edit
