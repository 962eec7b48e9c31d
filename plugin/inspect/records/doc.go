// Package records reads the records that package target selects. It also has the commands that build no
// manifests: status, history, and the state commands that read or repair a record.
//
// # Flow
//
//	input.Source ─ Find ─► Set ─► Set.Read, Set.Status, Set.FollowStatus, Set.Revisions, Set.CompareRevisions
//	input.Loaded ─ NewLookup ─► Lookup.Find ─► target, record ─ Lookup.Rewrite, Rename, Migrate, Forget ─► record
//
// # Invariants
//
//   - A record is only written under its lock, and only if it is unchanged since it was read.
//   - No object is deleted.
package records
