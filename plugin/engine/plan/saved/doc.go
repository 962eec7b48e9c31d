// Package saved stores a plan in a file. A job can show a plan, and another job applies exactly
// this plan.
//
// # Responsibility
//
// A [File] has the masked report of a plan. It also identifies the cluster and has the flags that
// affect the plan. For every object it has three digests: of the built object, of the compared part
// of the live object, and of the request. [Make] returns the file of a plan. [Changes] compares a
// saved plan with a new one. Apply never sends anything from the file. It builds and plans again,
// and continues only if both plans are the same.
//
//	plan --save:   plan ─► Make ─► Write
//	apply --plan:  Read ─► flags ─► build and plan again ─► Make ─► Changes ─► continue if unchanged
//
// # Invariants
//
//   - The file contains no secret value. The report is masked. If an object has a masked value, its
//     digests have a key that isn't in the file, since a password could be guessed from a plain
//     hash. Without a key, such a plan can't be saved ([ErrNoKey]).
//   - A manipulated file can only make apply refuse the plan, never do something else. Its objects
//     are only compared, and other flags result in other digests.
//   - Values that a chart generates aren't bound, but their chart and its values are. Which fields are
//     generated never comes from the file.
//   - Changes of resourceVersion, status and readiness are ignored. Changes by others in fields that
//     the plan shows are not.
//
// Only Read and Write access files. All other functions are pure.
package saved
