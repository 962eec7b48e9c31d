// Package podlog is the only reader of the logs of Pods. It returns masked lines, or withholds them.
//
// # Invariants
//
//   - A Reader opens a log only after it has read the Secrets of its Pod.
//   - A line is never cut, because a part of a secret can't be masked.
//   - A message of the kubelet is an error, and never a line.
package podlog
