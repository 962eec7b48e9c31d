// Package view shows the cluster before and after a plan. Effects, handovers, deletion guards and the warnings of
// status all ask it, so they agree. status has an empty plan.
//
//	pods.Reader + plan.Plan ─ New ─→ View
//
//	objects.go   which objects exist, before and after, and known.go: those that need no request
//	changes.go   what the plan writes, and workloads.go: what that does to Pods
//	pods.go      which Pods count, which of them use an object, and which a Service selects
//	backends.go  the Pods that selectors find after all rollouts
//	routes.go    who serves a host and a path
//	owners.go    what an object owns
//
// # Invariants
//
//   - A View reads nothing until it is asked, and it has no cache of requests besides the Reader. So a new View is
//     cheap, and a guard that changes the plan takes a new one.
//   - An absent object is nil, without an error. A forbidden or failed read returns its error together with the
//     objects that the plan knows. Gaps tells the two apart, and each caller decides what they mean.
//   - Callers that count Pods differently say so with Counted.
//   - The package changes neither the plan nor the cluster. Callers must not change its results.
package view
