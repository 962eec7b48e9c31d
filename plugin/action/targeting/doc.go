// Package targeting decides which record a command means. It only works on values.
//
//	Request (flags, file, context), headers of records ─ Resolve ─► Targets, or the candidates
//
// A record belongs to an environment, which -e selects, or to an installation, which a namespace selects.
// The first installation of a manifest has no qualifier. The qualifier of a further one is its namespace, and
// that of an environment is its name.
//
// # Invariants
//
//   - A command that writes gets exactly one target for each manifest.
//   - With the same name and -n, a command that reads gets the same installation, or none.
//   - A namespace never selects an environment for a command that writes.
//   - A target doesn't change. Every printed command for a record comes from Target.Command.
//   - Only -n starts a further installation, and only if the files leave the namespace to it.
package targeting
