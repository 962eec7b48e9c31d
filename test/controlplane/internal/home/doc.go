// Package home owns the directory of one control plane: its paths, its stored settings and the lock
// that shows whether it runs.
//
// Flow: Open creates the directory. The first run chooses the ports and the control token, and
// later runs read them from the State. The running process holds the Lock until it exits.
//
// Invariants:
//   - Ports never change once written, so kubeconfigs outlive a restart.
//   - The pid in the lock file was written by the process that holds the lock.
//     So a pid that is read while the lock is held belongs to the control plane.
package home
