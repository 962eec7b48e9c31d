// Package deletion is the gate that every planned deletion and replacement passes, also those of hooks.
// Package prune has already decided that the object itself may be deleted. The gate looks at other objects:
//
//	walk.go, losses.go     what goes with it, by owner, Namespace, definition and Application
//	created_namespace.go   a created Namespace with objects of others stays, and leaves the record
//	preview_namespace.go   that of a preview ignores the objects of controllers, and stays recorded
//	claims.go              claims that go with it need --prune-protected, also if they can't be listed
//	data_deleters.go       so does an object whose controller deletes data, as those of Flux and Argo CD do
//	cascade.go             objects that must stay need --prune-dependents
//	users.go, pods.go      it stays if others need it, or need an object that goes with it
//	read_ahead.go          their lists share a round trip with those of the walk
//	volumes.go             a PVC or a volume isn't replaced while it is in use
//	finalizers.go          a CRD or a custom resource whose objects still need their controller
//	staying_claims.go      the bound PVCs that outlive their workloads
//	kept_secrets.go        the Secrets that stay with them, and return with the next installation
//	lost_values.go         the Secrets whose values a PVC in use would lose
//	advice.go              the command that keeps a refused object
//	unknown.go             what happens if one of these can't read something
//
// replace.go keeps the claims of a replaced StatefulSet, and applications.go finds the claims that a changed
// Application loses. [Gate.Check] runs the steps, and [Gate.CheckHook] those for a hook. [Recheck] looks at the Pods
// again just before a deletion, and before a PVC is replaced.
//
// # Invariants
//
//   - A plan without deletions, replacements and changed Applications causes no request, unless a desired Secret has
//     the mark of a kept one.
//   - The error of each read reaches check.reportUnknown. A missing right gives "not checked", or a refusal
//     if it hides claims. Any other error holds the deletions that depend on the read.
//   - Without --prune-protected, no operation of a rollback deletes a claim.
//   - The package only reads.
package deletion
