// Package objects reads Applications and their objects directly from the cluster, without a
// controller: Pods with their logs, events, and Secrets.
//
// Flow: Find returns the Applications of a cluster. Their methods read the objects of one of them.
// A ClaimFinder lists the PVCs that an instance of "packages dev" leaves behind.
//
// Invariants:
//
//   - Logs and events are masked with the Secrets and the secret settings of the application. If
//     the secrets can't be determined, no logs or events are returned.
//   - Only Retry and Scan write.
package objects
