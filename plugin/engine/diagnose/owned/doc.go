// Package owned finds the trouble among the objects that an object owns, such as the request of a Certificate. The
// causes, the warnings of status and the last check of a run all use it.
//
//	search.go    which kinds to list
//	trouble.go   which owned objects are in trouble, and which of them tells most
//	past.go      which trouble is over: earlier attempts and finished work
//
// # Invariants
//
//   - Only the search for the cause of a trouble lists all kinds.
//   - The search stops at an owned workload, and never starts at one. Its Pods have the rules of package readiness.
//   - The package only reads. Its texts aren't masked.
package owned
