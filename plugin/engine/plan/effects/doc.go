// Package effects predicts what a plan will do to the running cluster (docs/reference/warnings.md). Each type
// of effect is one line in effects.go, with files of its own.
//
//	plan.Plan ─ newClusterView ─→ a view.View, and what only effects need ─ each check ─→ []plan.Finding
//
// # Invariants
//
//   - A check judges live objects, or older files in their place. If it can't know that something
//     breaks, it reports nothing.
//   - A question without an answer is reported as "not checked", unless the Finder has no cluster.
//     A check that joins a released type doesn't report a missing right, since --fail-on TYPE would then need
//     more rights. runCheck reports a failed list for every check.
//   - A plan without changes causes no request. Each kind is listed at most once in a namespace, and
//     each changed Pod template gets one dry run, and a second one after a refusal. Secrets and ConfigMaps are read by name.
//   - No check searches the plan or the Pods for each object. It uses an index of the clusterView.
//   - The package doesn't change the plan or the cluster. Messages are unmasked.
package effects
