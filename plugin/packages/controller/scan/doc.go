// Package scan compares the contents of a repository with the versions that the cluster
// knows. It finds new and deleted versions and errors.
//
// # Flow
//
//	Look(catalog) ──► Found ─┐
//	                         ├─ Decide(known, found, full) ──► Result
//	state of cluster: Known ─┘
//
//	Metadata(bundle.Metadata) ──► the status of an ApplicationPackageVersion
//
// Look queries the registry. Decide and Metadata depend only on their arguments. Package
// controller creates and changes objects according to the Result.
//
// # Full and incremental scans
//
// Both list all packages and their versions. A full scan also reports known versions that
// are missing (Gone), and a package without versions is an error. An incremental scan only
// adds versions, so an incomplete list from the registry does no harm.
//
// # Invariants
//
//   - A package that can't be read is listed in Failed with the reason. It doesn't affect
//     other packages.
//   - A version is in Gone only if the versions of its package could be listed, or the package
//     is missing in the list of packages.
//   - Ignored tags are reported with the reason and don't make the scan fail.
//   - Lists are sorted: names alphabetically, versions by semantic version.
package scan
