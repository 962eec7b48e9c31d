// Package deletion is the gate that every planned deletion and replacement passes. Package prune
// has already decided that the object itself may be deleted. The gate asks two questions about other
// objects:
//
//	Who still needs it?   users.go, pods.go         the object stays in the cluster and the record
//	What goes with it?    cascade.go, contents.go,  the plan names these objects, and needs a flag
//	                      claims.go                 for some of them
//
// replace.go keeps the claims of a replaced StatefulSet, and names the fields that a replacement
// loses. [Gate.Check] runs the steps. [Recheck] looks at the Pods again just before a deletion.
//
// # Invariants
//
//   - A plan without deletions, replacements and downgrades causes no request.
//   - A list that the user may not read is reported as "not checked". It never causes a deletion.
//   - The package only reads.
package deletion
