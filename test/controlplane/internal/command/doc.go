// Package command is the command line of the control plane.
//
// Flow: start executes this program again with run in the background, and waits until the control
// endpoint reports that it is up. The other commands read the directory or call the endpoint.
//
// Invariants:
//   - Results are printed to standard output, and progress to standard error.
//   - A process is signalled only when it holds the lock of the directory.
package command
