// Package held explains a run that can't go on: an object is in trouble, and the default order holds back the
// remaining steps. One of those steps may be the cure.
//
//	held.go       names the steps, and the annotation that changes their order
//	obstacles.go  finds the departing object that a message blames, and the command that deletes it
//
// # Invariants
//
//   - The package only returns text. It sends no request, and no run deletes an object because of it.
//   - It prints no command for a workload, a Service, a protected kind, or an object that a guard keeps. The one
//     exception is a Secret in use that a SealedSecret replaces.
//   - Its texts have names of objects, and no other values.
package held
