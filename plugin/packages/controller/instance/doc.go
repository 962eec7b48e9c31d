// Package instance holds a package that is loaded for one application: its current settings
// and values, and its hooks.
//
// # Flow
//
//	directory of a bundle ──BundleCache.Take──► Shared (files, schemas, templates)
//	                                         │ Load: runs hooks to get their configuration
//	                                         ▼
//	settings ──Configure──► Instance ──Stage, Synchronizations, Reserve──► values changed by hooks
//	                           └──Render──► objects
//
// The caller provides access to the cluster as a hook.Source and a hook.Sink (Cluster).
//
// # What it writes
//
// Only hooks write anything, within the limits that package hook describes.
//
// # Invariants
//
//   - Instances of the same directory share its files, schemas and templates. The last
//     instance to close releases them. Each instance has its own settings, values and
//     hooks.
//   - The values always result from the settings, the defaults and the patches so far, and
//     match the schema. A change that would violate the schema is rejected completely.
//   - A patch is applied to the values at the end of its hook, so hooks that run at the
//     same time don't overwrite each other's changes. The effects of two runs are applied
//     one after the other.
//   - One binding never runs twice at once. If runs of one hook overlap, the run that started
//     later has the newer snapshots. Its values stay, regardless of which run ends last.
//   - Values are returned as copies, or never modified afterwards.
//   - Output of hooks and templates is scrubbed of values that the schemas mark as secret.
//     Scrub does the same for any other text.
package instance
