// Package inspect reads records together with their live objects, for status, history and the state commands that
// only read. It builds no manifests and writes nothing.
//
// # Flow
//
//	input.Source ─ Find ─► Set ─► Set.Read, Set.Status, Set.FollowStatus, Set.Revisions, Set.CompareRevisions
package inspect
