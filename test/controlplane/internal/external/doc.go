// Package external runs the servers of Kubernetes as child processes. It finds the programs on the
// PATH, and their output goes to the log of the control plane.
//
// The API server has no request gate, and can't reach webhooks behind a Service.
package external
