// Package repository lists the packages in a registry, and finds their images:
//
//	REPO:PACKAGE                           an empty image that lists the package
//	REPO/PACKAGE:vX.Y.Z                    the bundle
//	REPO/PACKAGE@sha256:…                  images of its workloads
//	REPO/PACKAGE/version:vX.Y.Z            metadata of the version
//	REPO/PACKAGE/release-channel:CHANNEL   metadata of the version in a channel
//
// An OCI layout directory has only one repository, and so contains only one package. Its tag
// vX.Y.Z is the bundle, and version/vX.Y.Z is the metadata.
//
// # Invariants
//
//   - A package without any version is an error (ErrNoVersions), not an empty list.
//   - Listings return ignored tags with the reason. Only the six release channels are valid
//     channels, and only vMAJOR.MINOR.PATCH and its pre-releases are valid versions.
//   - After an incremental listing, packages that it didn't find stay known (Merge).
//   - Versions are sorted as versions, and names as text.
package repository
