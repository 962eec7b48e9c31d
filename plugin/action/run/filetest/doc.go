// Package filetest runs the tests of a tazuna.yaml. A test waits until an object in the cluster
// exists, is missing, or meets a condition.
//
// # Flow
//
//	config.Test ─ Compile ─► Test ─ Run ─► nil, or the reason why it failed
//
// Run watches the object. It checks the object after each change, and otherwise once per interval.
//
// # Invariants
//
//   - Compile reports an invalid expression before anything is applied.
//   - The test ends after the configured number of equal results in a row. An object that can't be
//     read counts as a failed check.
//   - The package never writes. Errors contain no value of the object, since a condition may be
//     about a Secret.
package filetest
