// Package inspect reads records together with their live objects, for status, history and the state commands that
// only read. It builds no manifests and writes nothing.
//
// # Flow
//
//	input.Source ─ Find ─► Set ─► Set.Read, Set.Status, Set.FollowStatus, Set.Revisions, Set.CompareRevisions
//
// A Set reads from a Source. FindInHelm gives it Helm's releases in place of records, and the rest is the same.
//
// # Packages below
//
//	helmrecords Helm's releases as records and histories
//	inventory   the live objects of a record, and the objects that it could adopt
//	cause       why an object isn't ready: its events, its worst Pod, the log, and the next step
//	difference  what differs from when a workload was ready, and the step that repairs it
//	owned       the trouble among the objects that an object owns
//	warnings    the trouble of ready objects
//	facts       the status and the drift of objects as plain data, for the printers
//	logs        selects and follows the logs of the Pods that recorded objects own
package inspect
