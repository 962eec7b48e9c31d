// Package hooks runs the hooks of Helm charts: objects that exist only for an event,
// such as a Job that prepares a database before an upgrade.
//
// # Flow
//
//	helm.Hook, an event ─ Runner.Run ─→ for each hook, ordered by weight:
//	    create it, replace it or update it → a Job or a Pod: wait until it has succeeded
//	  └ after the last one: delete those whose policy requires it, in reverse order unless a hook has failed
//
// Each step is a plan of one object, which package apply executes. So a hook is
// written, waited for and explained like any other object. rules.go has the rules that announce those steps in a plan.
//
// # Invariants
//
//   - Only the hooks of the event run, one after the other, in Helm's order. The
//     first that fails ends the sequence.
//   - The record doesn't list hooks, so that they are neither drift nor pruned.
//   - Only hooks and objects of the release are replaced or updated. Any other object
//     that has the name of a hook is an error.
//   - A Secret or a ConfigMap is only replaced if the server refuses its update.
//   - A CustomResourceDefinition is never deleted. Other objects that may hold data pass the gate of package
//     deletion while the run is planned (plan_deletion.go).
//   - Nothing is written once the lock of the manifest may be lost.
package hooks
