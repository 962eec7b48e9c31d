// Package linked runs the servers of Kubernetes inside this process. The request gate of package
// traffic wraps the API server's handler chain, so it sees every request without a proxy.
//
// The cobra commands of the components are never used. They install signal handlers, which panics
// for the second component in one process.
package linked
