// Package health determines whether the workloads of an application are running. The
// workloads are its Deployments and StatefulSets, found by the label
// health.deckhouse.io/package.
//
// Flow:
//
//	two watches of the whole cluster, or of each configured namespace, shared by all
//	applications (follow.Pool)
//	   └ Judge, for each workload ─→ Sum, for each application ─→ Monitor.Report
//
// Invariants:
//
//   - A verdict depends only on the current objects, not on the time.
//   - The Monitor stores only verdicts, and the workloads that aren't ready.
//   - The Monitor reports on an application only while it is watched: first at once, then
//     on each change.
//   - Nothing is written to the cluster.
package health
