// Package order finds the order in which the objects of a run are written and deleted.
//
// [New] returns a [Graph]: each node lists the nodes that it waits for. The edges come
// from the kinds of the objects (kinds.go, pods.go, webhooks.go) and from the user's
// change rules (change_rules.go). [Graph.WithStages] adds the order of manifests and of their hooks,
// [Graph.WithLinks] the edges of a caller.
//
// Invariants:
//
//   - An object waits only for the objects that it needs. Waiting for readiness requires a specific
//     dependency between the two objects.
//   - The user's order overrides the built-in order. Only required edges stay: to the object's
//     namespace, its definition and the objects that its Pods need.
//   - Deletions come after everything else, in the reverse order. The exceptions are an object whose
//     successor needs its volume or an exclusive value, and one that governs others (handovers.go).
//   - A repeated dry run comes before the workloads of its manifest, unless it needs them (dry_runs.go).
//   - An edge passes on failures only if it is hard.
//   - Nodes that wait for each other are a [CycleError], before anything is written.
//   - The same input gives the same order. A graph has a few edges for each object.
package order
