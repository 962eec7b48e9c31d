// Package pki creates the certificates, keys and kubeconfigs of a control plane.
//
// Flow: Ensure writes one authority and the servers' certificates and keys into a directory, once.
// Open reads the authority, which then signs client certificates for any number of users.
//
// Invariants:
//   - One authority signs both servers and clients. That needs fewer files,
//     and nothing here has to distinguish them.
//   - Existing files are never replaced, so a restart keeps kubeconfigs valid.
package pki
