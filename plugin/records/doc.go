// Package records has the commands on records that build no manifests: status, history, and the
// state commands that read or repair a record.
//
// # Flow
//
//	run.Source ─ Find ─► Set ─► Set.Read, Set.Status, Set.FollowStatus, Set.Revisions, Set.CompareRevisions
//	record ─ Forget ─► record
//
// # Invariants
//
//   - A record is only written under its lock, and only if it is unchanged since it was read.
//   - No object is deleted.
package records
