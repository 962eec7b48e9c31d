// Package snapshot decides which objects a kubernetes binding selects, which fields a snapshot
// keeps, and which changes trigger the hook.
//
// A watch or files provide objects and deletions. Each binding has a Tracker, which receives
// them. The Tracker returns a Change if the hook has to run, and a Snapshot whenever a hook
// runs.
//
// Invariants:
//
//   - A Snapshot is sorted by namespace and name. It has an entry for every object that the
//     binding selects, even if the result of the filter is {} or null.
//   - A modified object triggers the hook only if the result of the filter has changed. Without
//     a filter, the whole object counts. So a hook that changes the objects it watches doesn't
//     trigger itself endlessly.
//   - If a filter fails on an object, the result is an *Error with the name of the object.
//     Until the filter succeeds again, the binding has no snapshot. The Tracker continues, and
//     triggers the hook when the filter succeeds on the object.
//   - A Tracker stores one entry for each object, however often the object changes.
package snapshot
