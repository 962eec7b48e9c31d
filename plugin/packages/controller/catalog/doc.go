// Package catalog gives access to the packages of a PackageRepository: a registry, an OCI
// layout or a directory.
//
// # Flow
//
//	api.RegistrySpec ──Open──► Catalog ── Packages, Versions, Channels: what is available
//	                                   ── Metadata: requirements and schemas of a version
//	                                   ── Bundle: the files of a version
//
// spec.registry.repo is one of
//
//	HOST/PATH        a registry with the layout that package repository describes
//	oci:DIRECTORY    an OCI layout with one package
//	DIRECTORY        an absolute path to the sources of one package, or to a directory
//	                 whose subdirectories are sources or OCI layouts
//
// Directories are for trials. They are on the machine of the controller. Sources without a
// version get the version "dev".
//
// # Invariants
//
//   - Only the credentials and certificates of the RegistrySpec are used. The docker
//     configuration of the user who runs the process is ignored, and no credential helper
//     is run.
//   - Listing a directory changes nothing in it and runs nothing from it.
//   - All three forms follow the rules of package repository: a package without versions is
//     ErrNoVersions.
//   - Errors never contain credentials.
package catalog
