// Package controlplane_test drives the built programs as their users do.
//
// Flow: build.sh builds the programs or takes them from the cache. Each test starts a control plane
// in its own directory, and stops it at the end.
package controlplane_test
