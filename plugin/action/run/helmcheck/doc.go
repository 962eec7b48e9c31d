// Package helmcheck decides what helm upgrade --install will fail on, for diff --from helm
// (docs/guides/keep-helm.md). Package run reads the facts.
//
//	release.go         a pending release, the chart's kubeVersion, a missing namespace
//	apis.go            API versions that the cluster doesn't serve
//	objects.go         immutable fields, conflicts and objects of other owners, as the planner has found them
//	simulation.go      what the hooks do to the objects with their names
//	obstacles.go       which of those objects stop Helm
//	hook_deletions.go  the rule that adds the deleted ones to the plan
//	failure.go         turns each [Failure] into a finding
//
// # Invariants
//
//   - Only the rule reads the cluster, through the planner.
//   - A failure is only a warning if it is certain. TestHelmJobOracle checks that with the program helm.
//   - Messages name objects, and quote none of their values.
package helmcheck
