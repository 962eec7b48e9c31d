// Package inspect reads records together with their live objects, for status, history and the state commands that
// only read. It builds no manifests and writes nothing.
//
// # Flow
//
//	input.Source ─ Find ─► Set ─► Set.Read, Set.Status, Set.FollowStatus, Set.Revisions, Set.CompareRevisions
//
// A Set reads from a Source. FindInHelm gives it Helm's releases in place of records, and the rest is the same.
//
// The packages of engine/diagnose find the causes and the warnings.
//
// # Packages below
//
//	helmrecords  Helm's releases as records and histories
package inspect
