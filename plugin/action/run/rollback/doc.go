// Package rollback decides what objects return to, for the command rollback and for --atomic. Package run plans and
// applies the result. This package doesn't access the cluster.
//
// # Flow
//
// Both ways have a Destination, and only differ in its fields.
//
//	revisions ─ Timeline.ListDestinations, FindRevision ─► Destination    timeline.go, destination.go
//	Histories ─ NewSeries ─► Series: revisions before failed runs, Advice runs.go, series.go, series_advice.go
//	the same for a failed run and for status: ReadSeries, Formatter       adviser.go
//	those of several manifests ─ Join ─► Destination                      join.go
//	FailedRun ─ FindStart, Start.NewDestination ─► Destination            start.go, taken_over.go, interrupted.go
//
//	live objects ─ Destination.Restore ─► Restoration: desired objects    restore.go, restore_values.go
//	                                      fields that follow a Secret     certificates.go, checksums.go
//	                                      objects that follow their CRD   definitions.go
//	                                      Jobs, objects of hooks          jobs.go, hooks.go
//
//	the rules: KeepPasswords, LeaveUnwritable, CheckNeededSecrets         rotations_keep.go, restore.go, needed_secrets.go
//	           MarkJobs, Annotate, Start.Confine                          jobs.go, review.go, start_review.go
//	destinations, plan ─ NewObjects ─► the later objects that stay        new_objects.go
//	plan ─ Describe, Check ─► notes and refusals of the command           review.go
//	plan ─ ListUnrestored ─► the selected objects that can't return       unrestored.go
//	plan ─ Start.Review, Start.Report ─► the changes that --atomic keeps  start_review.go
//	applied plan ─ ListRemaining ─► the objects that still differ         remaining.go
//
// # Invariants
//
//   - No desired object contains a hash. A secret value is only used if it has the recorded hash.
//   - Earlier secret values need Destination.RestoresSecrets. Without it, a Secret with other values isn't written.
//   - An existing CustomResourceDefinition gets at most an earlier caBundle.
//   - No Job is written unless the user selects it. Only --prune deletes one that runs.
//   - A recorded object returns to its recorded state, except in the fields that only others have changed.
//   - An object that a run took over returns to its live values from before that run, and isn't deleted.
//     That includes an object that the run applies in a new version of its definition.
//   - Without --prune, a later object stays if its deletion could lose data, or would stop the rollback.
//   - Consent to a replacement covers undoing it, except for the kinds that --prune-protected guards.
//   - The start of a run only covers the objects that it has written, or interrupted runs just before it.
//     The target of a new autoscaler counts as written, and returns to its live count from before the run.
package rollback
