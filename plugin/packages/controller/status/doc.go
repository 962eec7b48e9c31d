// Package status stores what the runtime reports about each application, and derives the
// conditions and the summary of Application.status.
//
// # Flow
//
//	runtime ──Store.Set, Track, Commit──► Internal ──Judge──► conditions and summary
//	                     │ Changed(name)                        of Application.status
//	                     ▼
//	              the controller calls Get
//
// There are two kinds of conditions. Internal conditions (Type…) are the steps of the
// runtime: downloaded, loaded, configured, hooks, manifests, workloads. External conditions
// (External…) answer the questions of users: is it installed, are its settings applied, is
// it ready. Judge maps the internal ones to the external ones and depends only on its
// arguments. Only the Store has state.
//
// # Invariants
//
//   - Only Commit changes the applied version, settings and endpoints. It also sets
//     ManifestsApplied to True. So the status never shows a version that isn't applied.
//     Only the endpoints can be updated separately.
//   - ManifestsApplied False with the reason ApplyingManifests means that an apply is in
//     progress. It isn't a failure.
//   - The summary is Ready only if HooksProcessed, ManifestsApplied and Scaled are True for
//     the desired version. After a restart, the conditions keep their values until the
//     runtime has reported.
//   - The error of an apply stays until an apply succeeds, even across a restart.
//   - The transition time of a condition changes only with its status.
//   - Every summary except Ready has a message and a tip, even for unknown reasons.
//   - Judge changes nothing and uses only the time that it is given.
//   - The Store copies all values, so callers and the Store don't see each other's changes.
package status
