// Package live connects the hooks of an instance with a cluster. It keeps the snapshots of
// their kubernetes bindings, triggers hooks when objects change or a schedule is due, and
// carries out the operations of hooks on objects.
//
// # Data flow
//
//	hook.Set ─ Monitor.Start ─► one follow.Following for each binding and namespace
//	                             └─► snapshot.Tracker ─► hook.Pending ─► Events
//	                                        ▲
//	hook.Runner ── Monitor.Snapshot ────────┘   (Monitor is a hook.Source)
//	output.Operation ── Sink.Do ──► cluster     (Sink is a hook.Sink)
//	hook.Timetable ── Monitor.Arm ──► hook.Pending ─► Events
//
// # Lifecycle of a Monitor
//
//  1. Start watches the objects of every binding and waits until they are known. It returns an
//     error if the server doesn't serve a kind yet, for example because its
//     CustomResourceDefinition is applied later. The caller then calls Start again, which
//     retries only the failed bindings.
//  2. Objects that exist at the start don't trigger hooks. The caller passes them to
//     the hooks in a synchronization run.
//  3. Arm lets changes and schedules trigger hooks, beginning with the changes since Start.
//  4. Stop ends everything.
//
// # Invariants
//
//   - All users of the same objects share one watch. It ends with the last user.
//   - Snapshot returns the current objects, or an error as long as they aren't known.
//   - Events is never called after Stop has returned. It must return quickly, and it must not
//     stop the Monitor.
//   - If a filter fails on an object, the Monitor reports it (FilterChanged), and Snapshot
//     returns an error. The watch continues.
//   - The server evaluates label selectors, and the name if there is only one. snapshot.Selects
//     evaluates all other selectors.
//   - FindExcluded lists only the kind of a binding, in the namespaces that the binding watches.
//   - Sink writes only what the operation contains, through cluster.Client. The operation has
//     the namespace of the instance (output.Operation.Scope).
//   - Hooks that are confined to a namespace can neither read nor change cluster-scoped
//     objects. This package checks that with the kind that the cluster has for the name in the
//     hook's configuration.
package live
