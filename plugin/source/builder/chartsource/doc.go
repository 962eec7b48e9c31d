// Package chartsource finds Helm charts in a directory, an archive, a chart repository
// or an OCI registry. It returns a chart.Chart and renders nothing.
//
// # Flow
//
//	Source ─ Fetcher.Fetch ─┬─ Path:       a directory or a .tgz file
//	                        ├─ Repository: index.yaml → best version → archive
//	                        ├─ https://…:  an archive
//	                        └─ oci://…:    tags → best version → layer
//	                                            ▼
//	                                       chart.Chart
//
// # Invariants
//
//   - An archive must have the digest that index.yaml names. Otherwise Fetch fails.
//   - Credentials only go to the host of the repository, even if its index or a
//     redirect names another host, unless the user passes them on. Error texts contain
//     neither them nor the query of a URL.
//   - A version constraint is resolved on every run, with one download of each index
//     (Repositories). Only offline runs use the index that was cached last.
//   - A download can be cancelled, has a size limit, and fails if it stalls. Helm's getter
//     has no context and no size limit, so this package sends its own requests.
//   - Sizes are checked before anything is unpacked.
//   - The package only writes below CacheDir. The names of cached indexes derive from
//     their address, and the names of cached archives from their digest.
package chartsource
