// Package external runs the servers of Kubernetes as child processes. It finds the programs on the
// PATH, and their output goes to the log of the control plane.
//
// Flow:
//
//	client ─► front (request gate) ─► kube-apiserver ─► tunnel ─► stand-in nodes and their processes
//
// Invariants:
//   - The API server sees the user that the client has presented to the front.
//   - The tunnel connects to loopback addresses only.
package external
