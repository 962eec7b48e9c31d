// Package engine groups the steps from desired objects to a changed cluster. It knows neither files nor flags, so
// manifests and application packages share it.
//
// # Packages below
//
//	plan      compares desired, last-applied and live objects, and decides what to change
//	apply     writes the objects of a plan in order, and records them
//	wait      decides when the wait for an object is over
//	diagnose  finds out what is wrong with live objects
package engine
