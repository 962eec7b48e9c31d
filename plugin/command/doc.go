// Package command is the command line. Each command has its own file, with its flags,
// its options, and one call of package run or inspect. The command prints the result. Its constructor
// declares what it needs, and conventions.go adds what all commands share.
//
// # Flow
//
//	flags ─→ run.Options ─→ run.PlanApply, PlanDestroy, … ─→ question ─→ run.Run.Execute
//	                                       └─ display: shows the plan and the progress ─┘
//
// Package cli below has the process that the commands run in, package flags declares their flags, and
// package packages has the commands for application packages. Package startup has
// settings that must apply before other packages are initialized.
//
// # Invariants
//
//   - Nothing is written to a cluster without a confirmation or --yes.
//   - A command returns a *cli.ExitError or a *host.Error if the exit code isn't 0
//     (success) or 1 (failure). See docs/reference/exit-codes.md#exit-codes.
//   - Only cmd imports this package.
package command
