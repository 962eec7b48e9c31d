// Package helmrecords reads the releases that Helm still owns as records and histories, in memory. It is the source
// of package inspect for --from helm.
//
// # Flow
//
//	Open ─► Source (the labels of all revisions) ─► Read            the newest revision, as a record
//	                                             ─► ReadHistory     all revisions
//	                                             ─► ReadRevisions   two revisions
//
// The address of a release has its name as the manifest, and the namespace that stores it as the qualifier.
//
// # Invariants
//
//   - The package only sends get and list requests.
//   - It reads the content of a revision only to show it. After a failed or pending upgrade, the live objects may
//     come from any revision since the last good one, so a record needs those too.
//   - Values with secret names, and the values of the Secrets of a release, are secret in all of its objects. Their
//     hashes have a key that only this process knows.
package helmrecords
