// Package readiness decides whether a live object is ready.
//
// Flow:
//
//	live object ─→ Of ─→ Verdict: Ready, Waiting or Failed, and why
//	               ├ an object that is being deleted isn't ready, except a complete Job after its TTL
//	               ├ the rules of the user, passed to Of; the first match decides
//	               ├ the table of operators, also passed to Of (ByRow)
//	               ├ the built-in rule of the kind (rules.go)
//	               └ kstatus, and for custom resources the general rules (operator*.go)
//
// A new built-in rule is a function in a file of its own and one line in rules.go.
//
// JudgePods is the only judge of a workload's Pods. It explains why the workload isn't ready, for
// apply, --fail-fast, status and applications. The files judge_*.go have its three levels: workload,
// Pod and container.
//
// Invariants:
//
//   - Everything here is a pure function of the objects: no clock, no cluster, no memory of
//     earlier states.
//   - Failed means that waiting can't help. A problem that may resolve itself, such as a Pod
//     without a node, is Waiting.
//   - Every caller checks readiness with rules.Judge, which calls Of. So diff, apply, status and
//     applications agree. Verdict.Source tells a run how far it may act on a verdict.
package readiness
