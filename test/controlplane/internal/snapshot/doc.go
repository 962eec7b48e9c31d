// Package snapshot saves the objects of a new control plane, and restores them later. That takes a
// tenth of the CPU time of another start.
//
// It works on the keys in etcd, so no finalizer, webhook or broken API can hold it up. The API
// server and the controllers see ordinary changes and deletions.
package snapshot
