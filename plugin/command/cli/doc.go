// Package cli is the process that all commands run in: its streams, global flags, terminal,
// signals and exit codes.
//
// # Invariants
//
//   - [Env] knows the secrets of the run. Warnings, notes, errors, the log of the libraries and
//     traces all pass its masker.
//   - Data goes to stdout, everything else to stderr.
package cli
